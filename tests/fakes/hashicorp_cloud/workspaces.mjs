// Workspaces, with their locks and states.
import { createHash } from 'node:crypto';

import { answer, invalid, newId, notFound, page, refusal } from './json_api.mjs';

const all = new Map(); // by id: { data, organization, states }
const states = new Map(); // by id: { data, text, outputs }
const outputs = new Map(); // by id

/// What terraform and people set. `operations` is the old name of an execution mode that is not local.
function settingsOf({ name, operations, 'execution-mode': mode, ...rest }) {
  const its = mode ?? (operations === undefined ? undefined : operations ? 'remote' : 'local');
  return { ...rest, ...(name && { name }), ...(its && { 'execution-mode': its, operations: its !== 'local' }) };
}

export function create({ organization, value }) {
  const { name, ...rest } = value.data?.attributes ?? {};
  if (!/^[\w-]+$/.test(name ?? '')) return invalid('name', 'Name is invalid');
  if (organization.workspaces.some(({ data }) => data.attributes.name === name)) {
    return invalid('name', 'Name has already been taken');
  }
  const id = newId('ws');
  const can = ['update', 'destroy', 'lock', 'unlock', 'force-unlock', 'queue-run', 'queue-apply', 'queue-destroy'];
  const attributes = {
    ...settingsOf({ operations: true, ...rest, name }),
    locked: false,
    'created-at': new Date().toISOString(),
    permissions: Object.fromEntries(can.map((right) => [`can-${right}`, true])),
  };
  const links = { related: `/api/v2/workspaces/${id}/current-state-version` };
  const relationships = {
    organization: { data: { id: organization.data.id, type: 'organizations' } },
    'current-state-version': { data: null, links },
  };
  const workspace = { data: { id, type: 'workspaces', attributes, relationships }, states: [] };
  organization.workspaces.push(workspace);
  all.set(id, workspace);
  return answer(201, { data: workspace.data });
}

export function list(asked) {
  const search = asked.url.searchParams.get('search[name]') ?? '';
  const found = asked.organization.workspaces.map(({ data }) => data);
  return page(
    found.filter(({ attributes }) => attributes.name.includes(search)),
    asked,
  );
}

/// Lets `handle` answer about one workspace: of an organisation by name, or by its id.
export const withWorkspace = (handle) => (asked, name) => {
  const { organization } = asked;
  const workspace = organization
    ? organization.workspaces.find(({ data }) => data.attributes.name === name)
    : all.get(name);
  return workspace ? handle(asked, workspace) : notFound();
};

export const read = (_, { data }) => answer(200, { data });

export function change({ value }, { data }) {
  Object.assign(data.attributes, settingsOf(value.data?.attributes ?? {}));
  return answer(200, { data });
}

export function remove({ organization }, workspace) {
  const its = organization.workspaces;
  its.splice(its.indexOf(workspace), 1);
  all.delete(workspace.data.id);
  return answer(204);
}

const setLock =
  (locked, refused) =>
  (_, { data }) => {
    if (data.attributes.locked === locked) return refusal(409, 'conflict', refused);
    data.attributes.locked = locked;
    return answer(200, { data });
  };

export const lock = setLock(true, 'Unable to lock workspace. The workspace is already locked.');
export const unlock = setLock(false, 'Unable to unlock workspace. The workspace is already unlocked.');

const typeOf = (type) => (Array.isArray(type) ? type[0] : type);

/// What a state says it brings out, each with an id of its own.
function outputsOf(text) {
  const found = Object.entries(JSON.parse(text).outputs ?? {}).map(([name, { sensitive = false, type, value }]) => ({
    id: newId('wsout'),
    type: 'state-version-outputs',
    attributes: { name, sensitive, type: typeOf(type), value },
  }));
  for (const output of found) outputs.set(output.id, output);
  return found;
}

/// Takes the text of a new state, which becomes the workspace's.
function finish(version, text) {
  const { data, md5, workspace } = version;
  if (md5 !== createHash('md5').update(text).digest('hex')) return invalid('md5', 'MD5 does not match the state');
  Object.assign(data.attributes, { status: 'finalized', 'hosted-state-upload-url': null, 'resources-processed': true });
  data.relationships.outputs = { data: outputsOf(text).map(({ id, type }) => ({ id, type })) };
  version.text = text;
  workspace.states.push(version);
  workspace.data.relationships['current-state-version'].data = { id: data.id, type: data.type };
  return undefined;
}

/// With the state in it, or without: then the answer says where to put it, as newer terraforms want.
export function createState({ url, value }, workspace) {
  const { serial, md5, state, force } = value.data?.attributes ?? {};
  const last = workspace.states.at(-1);
  if (!workspace.data.attributes.locked) return refusal(409, 'conflict', 'The workspace must be locked');
  if (last && serial <= last.data.attributes.serial && !force && md5 !== last.md5) {
    return refusal(409, 'conflict', `There is a state version with the serial ${last.data.attributes.serial}`);
  }
  const id = newId('sv');
  const place = `${url.origin}/objects/${id}`;
  const attributes = {
    serial,
    status: 'pending',
    'created-at': new Date().toISOString(),
    'hosted-state-download-url': place,
    'hosted-state-upload-url': place,
    'resources-processed': false,
  };
  const version = { data: { id, type: 'state-versions', attributes, relationships: {} }, md5, workspace };
  const refused = state === undefined ? undefined : finish(version, Buffer.from(state, 'base64'));
  if (refused) return refused;
  states.set(id, version);
  return answer(201, { data: version.data });
}

/// The text of a state at its own address, which needs no token.
export function answerObject({ method, url, body }) {
  const version = states.get(url.pathname.split('/').at(-1));
  if (!version || (method === 'PUT') !== (version.text === undefined)) return notFound();
  return method === 'PUT' ? (finish(version, body) ?? { status: 200 }) : { status: 200, body: version.text };
}

export const readCurrentState = (_, { states: its }) =>
  its.length === 0 ? notFound() : answer(200, { data: its.at(-1).data });

export const readState = (_, id) => (states.has(id) ? answer(200, { data: states.get(id).data }) : notFound());

export const readOutput = (_, id) => (outputs.has(id) ? answer(200, { data: outputs.get(id) }) : notFound());
