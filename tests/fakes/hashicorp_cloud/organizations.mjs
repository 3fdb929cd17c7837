// Organisations, their teams and members.
import { answer, invalid, newId, notFound, page, refusal } from './json_api.mjs';

const all = new Map(); // by name: { data, team, members }
const taken = 'hashicorp'; // somebody else's

export const find = (name) => all.get(name);

export function create({ value, isUser }) {
  const { name, email } = value.data?.attributes ?? {};
  if (!isUser) return notFound();
  if (!name) return invalid('name', "Name can't be blank");
  if (!/^[\w-]+$/.test(name)) return invalid('name', 'Name can only include letters, numbers, -, and _.');
  if (!email) return invalid('email', "Email can't be blank");
  if (all.has(name) || name === taken) return invalid('name', 'Name has already been taken');
  const data = { id: name, type: 'organizations', attributes: { name, email, 'created-at': new Date().toISOString() } };
  const team = { id: newId('team'), type: 'teams', attributes: { name: 'owners' } };
  all.set(name, { data, team, members: [], workspaces: [] });
  return answer(201, { data });
}

export const list = (asked) =>
  page(
    [...all.values()].map(({ data }) => data),
    asked,
  );

export const read = ({ organization }) => answer(200, { data: organization.data });

export function readEntitlements({ organization }) {
  const attributes = { operations: true, 'state-storage': true, teams: true };
  return answer(200, { data: { id: newId('org'), type: 'entitlement-sets', attributes } });
}

export const listTeams = (asked) => page([asked.organization.team], asked);

export function invite({ organization: { team, members }, value }) {
  const { attributes: { email } = {}, relationships } = value.data ?? {};
  const teams = relationships?.teams?.data ?? [];
  if (!email) return invalid('email', "Email can't be blank");
  if (teams.length === 0) return refusal(422, 'invalid relationship', 'Teams must have at least one team');
  if (teams.some(({ id }) => id !== team.id)) return notFound();
  if (members.some(({ attributes }) => attributes.email === email))
    return invalid('email', 'Email has already been taken');
  const attributes = { email, status: 'invited', 'created-at': new Date().toISOString() };
  const data = {
    id: newId('ou'),
    type: 'organization-memberships',
    attributes,
    relationships: { teams: { data: teams } },
  };
  members.push(data);
  return answer(201, { data });
}

export function listMembers(asked) {
  const wanted = asked.url.searchParams.get('filter[email]')?.split(',') ?? [];
  const { members } = asked.organization;
  return page(
    members.filter(({ attributes }) => !wanted[0] || wanted.includes(attributes.email)),
    asked,
  );
}
