// What `git clone`, `fetch` and `push` speak, by git's own program for it.
import { run, root } from './git.mjs';

const plain = { 'content-type': 'text/plain' };

/// Whether a request is git's, and for which repository: { name, service }, or undefined.
export function gitRequest({ url }) {
  const [, name, rest] =
    /^\/([^/]+\/[^/]+?)(?:\.git)?\/(info\/refs|git-upload-pack|git-receive-pack)$/.exec(url.pathname) ?? [];
  return name && { name, rest, service: url.searchParams.get('service') ?? rest };
}

/// Lets git answer. `right` is 'write', 'read', 'none', or undefined for somebody without a token.
export async function answerGit({ method, url, headers, body, git }, repository, right) {
  const { name, rest, service } = git;
  if (!right) return { status: 401, headers: { ...plain, 'www-authenticate': 'Basic realm="GitHub"' } };
  if (!repository || right === 'none') return { status: 404, headers: plain, body: 'Repository not found.\n' };
  if (service === 'git-receive-pack' && right !== 'write') {
    return { status: 403, headers: plain, body: `Permission to ${name}.git denied to operator.\n` };
  }
  const env = {
    GIT_PROJECT_ROOT: root,
    GIT_HTTP_EXPORT_ALL: '1',
    REMOTE_USER: 'operator', // without a user git refuses pushes
    REQUEST_METHOD: method,
    PATH_INFO: `/${name}.git/${rest}`,
    QUERY_STRING: url.search.slice(1),
    CONTENT_TYPE: headers['content-type'] ?? '',
    CONTENT_LENGTH: String(body.length),
    HTTP_CONTENT_ENCODING: headers['content-encoding'] ?? '',
    GIT_PROTOCOL: headers['git-protocol'] ?? '',
  };
  const { out } = await run('git', ['http-backend'], { env, input: body });
  const end = out.indexOf('\r\n\r\n');
  const lines = String(out.subarray(0, end)).split('\r\n');
  const { Status = '200', ...its } = Object.fromEntries(lines.map((line) => line.split(': ')));
  return { status: parseInt(Status, 10), headers: its, body: out.subarray(end + 4) };
}
