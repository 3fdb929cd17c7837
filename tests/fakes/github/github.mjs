// GitHub: its API for files, branches and pull requests, and git over http, on the same repositories. README.md says how
// to use it.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';

import { folder, replace, serve, told } from '../stand_in.mjs';
import { answer, notFound, refusal } from './answers.mjs';
import * as branches from './branches.mjs';
import * as commits from './commits.mjs';
import * as contents from './contents.mjs';
import { Repository } from './git.mjs';
import { answerGit, gitRequest } from './git_over_http.mjs';
import * as pulls from './pulls.mjs';
import * as releases from './releases.mjs';

/// What the owners of the tokens may do with every repository.
const tokens = { GITHUB_TOKEN: 'write', READING_TOKEN: 'read', STRANGERS_TOKEN: 'none' };
const rights = {};
for (const [name, right] of Object.entries(tokens)) {
  tokens[name] = `ghp_${randomBytes(18).toString('hex')}`;
  rights[tokens[name]] = right;
}

/// The token of a request, be it a bearer, a user or a password; undefined without one.
function tokenOf({ authorization }) {
  const [scheme, value = ''] = (authorization ?? '').split(' ');
  if (scheme.toLowerCase() !== 'basic') return value || undefined;
  const words = Buffer.from(value, 'base64').toString().split(':');
  return words.find((word) => word in rights) ?? words[1];
}

const uploads = /^releases\/(\d+)\/assets$/;
const routes = [
  ['GET', /^$/, branches.readRepository],
  ['GET', /^branches\/(.+)$/, branches.read],
  ['GET', /^git\/refs?\/heads\/(.+)$/, branches.readRef],
  ['POST', /^git\/refs$/, branches.create],
  ['DELETE', /^git\/refs\/heads\/(.+)$/, branches.remove],
  ['GET', /^git\/blobs\/(\w+)$/, contents.readBlob],
  ['GET', /^commits\/(.+)\/status$/, commits.readStatus],
  ['GET', /^commits\/(.+)\/check-runs$/, commits.listChecks],
  ['GET', /^commits\/(.+)$/, commits.read],
  ['GET', /^actions\/secrets\/(.+)$/, commits.readSecret],
  ['GET', /^actions\/organization-secrets$/, commits.listOrganizationSecrets],
  ['GET', /^contents\/?(.*)$/, contents.read],
  ['PUT', /^contents\/(.+)$/, contents.write],
  ['DELETE', /^contents\/(.+)$/, contents.write],
  ['GET', /^pulls$/, pulls.list],
  ['POST', /^pulls$/, pulls.create],
  ['GET', /^pulls\/(\d+)$/, pulls.read],
  ['PATCH', /^pulls\/(\d+)$/, pulls.change],
  ['PUT', /^pulls\/(\d+)\/merge$/, pulls.merge],
  ['GET', /^releases$/, releases.list],
  ['POST', /^releases$/, releases.create],
  ['GET', /^releases\/latest$/, releases.readLatest],
  ['GET', /^releases\/tags\/(.+)$/, releases.readByTag],
  ['GET', /^releases\/(\d+)$/, releases.read],
  ['PATCH', /^releases\/(\d+)$/, releases.update],
  ['DELETE', /^releases\/(\d+)$/, releases.remove],
  ['POST', uploads, releases.upload],
  ['DELETE', /^releases\/assets\/(\d+)$/, releases.removeAsset],
];

/// Names a request by what it is about: 'PUT contents', 'POST pulls', 'PUT merge', 'POST assets', 'POST git-receive-pack'.
function prepare(asked) {
  asked.git = gitRequest(asked);
  const byId = (_, id) => `/repos/${Object.values(told().renamed ?? {})[id - 1]}`;
  const path = asked.url.pathname.replace(/^\/repositories\/(\d+)/, byId);
  const [, name, rest = ''] = /^\/repos\/([^/]+\/[^/]+)\/?(.*)$/.exec(path) ?? [];
  Object.assign(asked, { repository: name, rest: decodeURIComponent(rest), more: asked.url.pathname });
  const [, inner] = /^(?:pulls|releases)\/(?:\d+\/)?(merge|assets)/.exec(rest) ?? [];
  const what = asked.git?.service ?? inner ?? rest.split('/')[0];
  asked.name = `${asked.method} ${what || asked.url.pathname.split('/')[1]}`;
}

/// Redirects a request that uses the old name of a repository to the repository's id; undefined for other requests.
function redirect({ repository, method, url }) {
  const id = Object.keys(told().renamed ?? {}).indexOf(repository) + 1;
  if (id === 0) return undefined;
  const location = url.href.replace(`/repos/${repository}`, `/repositories/${id}`);
  const moved = answer(method === 'GET' ? 301 : 307, { message: 'Moved Permanently', url: location });
  return { ...moved, headers: { ...moved.headers, location } };
}

async function answerApi(asked, token, right) {
  if (token && !right) return refusal(401, 'Bad credentials');
  const isRead = asked.method === 'GET';
  if (!token && !isRead) return refusal(401, 'Requires authentication');
  if (asked.url.pathname === '/user')
    return token ? answer(200, { login: 'operator' }) : refusal(401, 'Requires authentication');
  const moved = redirect(asked);
  if (moved) return moved;
  const repository = right && right !== 'none' && Repository.find(asked.repository ?? '');
  const [, pattern, handle] = routes.find(([method, its]) => method === asked.method && its.test(asked.rest)) ?? [];
  if (!repository || !handle) return notFound();
  if (right !== 'write' && (!isRead || asked.rest.startsWith('actions/')))
    return refusal(403, 'Resource not accessible by personal access token');
  asked.right = right;
  const isFile = pattern === uploads;
  try {
    asked.value = isRead || isFile || asked.body.length === 0 ? {} : JSON.parse(asked.body);
  } catch {
    return refusal(400, 'Problems parsing JSON');
  }
  return handle(repository, asked, pattern.exec(asked.rest)[1]);
}

function answerAny(asked) {
  const file = releases.download(asked.url.pathname);
  if (file) return file;
  const token = tokenOf(asked.headers);
  const right = rights[token];
  return asked.git ? answerGit(asked, Repository.find(asked.git.name), right) : answerApi(asked, token, right);
}

/// The environment in which https://github.com is here: for git, and for those who heed GITHUB_API_URL as in a workflow.
function environment(url) {
  const credentials = join(folder, 'git-credentials');
  replace(credentials, `${url.replace('//', `//operator:${tokens.GITHUB_TOKEN}@`)}\n`);
  const config =
    `[url "${url}/"]\n\tinsteadOf = https://github.com/\n\tinsteadOf = git@github.com:\n` +
    `[credential]\n\thelper = store --file=${credentials}\n[user]\n\tname = Operator\n\temail = operator@example.com\n`;
  replace(join(folder, 'gitconfig'), config);
  return {
    GITHUB_API_URL: url,
    GITHUB_SERVER_URL: url,
    ...tokens,
    GIT_CONFIG_GLOBAL: join(folder, 'gitconfig'),
    GIT_TERMINAL_PROMPT: '0',
  };
}

function refuse(asked, { status = 500, error }) {
  const [, id] = (asked.method === 'POST' && uploads.exec(asked.rest)) || [];
  if (id && status === 502) releases.failUpload(Repository.find(asked.repository), asked, id);
  return refusal(status, error);
}

await serve({ prepare, answer: answerAny, refuse, environment });
