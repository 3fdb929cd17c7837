// What HashiCorp's tools find on the internet: Terraform Cloud, and the state backend that came after it, with vault's
// login. README.md says how to use it.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';

import { folder, replace, serve, told } from '../stand_in.mjs';
import { answer, notFound, refusal } from './json_api.mjs';
import * as organizations from './organizations.mjs';
import { answerBackend } from './state_backend.mjs';
import * as workspaces from './workspaces.mjs';

const newToken = () => randomBytes(12).toString('hex');
const tokens = { user: `${newToken()}.atlasv1.user`, team: `${newToken()}.atlasv1.team` };
const passwords = new Set([`s.${newToken()}`]); // vault's tokens, for the backend

const { withWorkspace } = workspaces;

/// Under /api/v2: the method, the path, and who answers. Faults name it by the method and the last word in the path.
const routes = [
  ['GET', 'ping', () => answer(204)],
  ['GET', 'organizations', organizations.list],
  ['POST', 'organizations', organizations.create],
  ['GET', 'organizations/ORG', organizations.read],
  ['GET', 'organizations/ORG/entitlement-set', organizations.readEntitlements],
  ['GET', 'organizations/ORG/teams', organizations.listTeams],
  ['GET', 'organizations/ORG/organization-memberships', organizations.listMembers],
  ['POST', 'organizations/ORG/organization-memberships', organizations.invite],
  ['GET', 'organizations/ORG/workspaces', workspaces.list],
  ['POST', 'organizations/ORG/workspaces', workspaces.create],
  ['GET', 'organizations/ORG/workspaces/ID', withWorkspace(workspaces.read)],
  ['PATCH', 'organizations/ORG/workspaces/ID', withWorkspace(workspaces.change)],
  ['DELETE', 'organizations/ORG/workspaces/ID', withWorkspace(workspaces.remove)],
  ['GET', 'workspaces/ID', withWorkspace(workspaces.read)],
  ['PATCH', 'workspaces/ID', withWorkspace(workspaces.change)],
  ['POST', 'workspaces/ID/actions/lock', withWorkspace(workspaces.lock)],
  ['POST', 'workspaces/ID/actions/unlock', withWorkspace(workspaces.unlock)],
  ['POST', 'workspaces/ID/actions/force-unlock', withWorkspace(workspaces.unlock)],
  ['POST', 'workspaces/ID/state-versions', withWorkspace(workspaces.createState)],
  ['GET', 'workspaces/ID/current-state-version', withWorkspace(workspaces.readCurrentState)],
  ['GET', 'state-versions/ID', workspaces.readState],
  ['GET', 'state-version-outputs/ID', workspaces.readOutput],
].map(([method, path, handle]) => {
  const pattern = path.replace('ORG', '(?<org>[^/]+)').replace('ID', '(?<id>[^/]+)');
  const name = `${method} ${path.split('/').findLast((word) => !['ORG', 'ID'].includes(word))}`;
  return { method, name, pattern: new RegExp(`^/api/v2/${pattern}$`), handle };
});

function prepare(asked) {
  const path = asked.url.pathname;
  asked.route = routes.find(({ method, pattern }) => method === asked.method && pattern.test(path));
  asked.name = asked.route?.name ?? `${asked.method} ${path.split('/')[1]}`;
  asked.more = path;
}

function answerCloud(asked) {
  const [, token] = (asked.headers.authorization ?? '').split(' ');
  if (!Object.values(tokens).includes(token)) return refusal(401, 'unauthorized');
  if (!asked.route) return notFound();
  const { org, id } = asked.route.pattern.exec(asked.url.pathname).groups ?? {};
  asked.organization = org && organizations.find(org);
  if (org && !asked.organization) return notFound();
  asked.isUser = token === tokens.user;
  asked.value = asked.body.length > 0 ? JSON.parse(asked.body) : {};
  return asked.route.handle(asked, id);
}

/// Vault gives a token for the backend to whoever has one of GitHub.
function login({ body }) {
  const json = { 'content-type': 'application/json' };
  const { github_tokens: known } = told();
  const { token } = JSON.parse(body);
  if (!token || (known && !known.includes(token))) {
    const errors = ['1 error occurred:\n\t* GET https://api.github.com/user: 401 Bad credentials []\n\n'];
    return { status: 500, headers: json, body: JSON.stringify({ errors }) };
  }
  const client_token = `s.${newToken()}`;
  passwords.add(client_token);
  return { status: 200, headers: json, body: JSON.stringify({ auth: { client_token, lease_duration: 2764800 } }) };
}

function answerAny(asked) {
  const path = asked.url.pathname;
  if (path.startsWith('/state/')) return answerBackend(asked, passwords);
  if (path.startsWith('/objects/')) return workspaces.answerObject(asked);
  if (path === '/v1/auth/github-terraform/login') return login(asked);
  return answerCloud(asked);
}

/// The environment in which terraform finds app.terraform.io here, and the password of the backend.
function environment(url) {
  const services = ['tfe.v2', 'tfe.v2.1', 'tfe.v2.2', 'state.v2'].map((name) => `    "${name}" = "${url}/api/v2/"\n`);
  const config =
    `host "app.terraform.io" {\n  services = {\n${services.join('')}  }\n}\n` +
    `credentials "app.terraform.io" {\n  token = "${tokens.user}"\n}\n`;
  const path = join(folder, 'terraform.rc');
  replace(path, config);
  replace(join(folder, 'access'), `username = "TOKEN"\npassword = "${[...passwords][0]}"\n`);
  const credentials = { credentials: { 'app.terraform.io': { token: tokens.user } } };
  replace(join(folder, 'credentials.tfrc.json'), JSON.stringify(credentials));
  return {
    CLOUD_URL: url,
    CLOUD_TOKEN: tokens.user,
    CLOUD_TEAM_TOKEN: tokens.team,
    TF_CLI_CONFIG_FILE: path,
    TF_HTTP_USERNAME: 'TOKEN',
    TF_HTTP_PASSWORD: [...passwords][0],
    CHECKPOINT_DISABLE: '1',
  };
}

const refuse = (_, { status = 500, error }) => refusal(status, error);

await serve({ prepare, answer: answerAny, refuse, environment });
