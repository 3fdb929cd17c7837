// Mocks that repeat a secret in their error, as real tools and servers do with a value that they reject.
// A mock that receives the secret appends the name of the current case (the file `case`) to the file `received`.
import { appendFileSync } from 'node:fs';

import { KUBECONFIG } from '../support/project.mjs';
import { listen } from '../support/traps.mjs';

/** A test secret repeats this marker every few characters, so a leaked part of the secret is found too. */
export const MARKER = 'Zq8kXv7w';

/** The marker as it appears in plain text, in hex, and in base64 at each of the three alignments. */
export const FORMS = [
  MARKER,
  Buffer.from(MARKER).toString('hex'),
  ...[0, 1, 2].map((shift) => Buffer.from(MARKER.slice(shift, shift + 6)).toString('base64')),
];

/** Responses to the commands that modules run before they send a secret, by a shell pattern of name and arguments. */
const PREAMBLES = {
  "kubectl*' config view '*": KUBECONFIG,
  "kubectl*' version '*": '{"clientVersion":{"gitVersion":"v1.34.0"}}',
  "kubectl*' get '*--output=json\\ *": '{"items":[]}',
  "git*' get-url '*": 'https://git.example.test/a.git',
  "helm*' version '*": 'v4.2.0',
  "terraform*' version '*": '{"terraform_version":"1.15.5"}',
  "devspace*'--version'*": 'devspace version 6.3.21',
};

/**
 * Installs the tools. Each records its command line in `command_lines`, and searches its environment, its standard
 * input, descriptor 3 and the files that its arguments name for the secret.
 */
export function installEchoingTools(project, names) {
  const preambles = Object.entries(PREAMBLES).map(([pattern, output]) => `${pattern}) echo '${output}' ;;`);
  const patterns = FORMS.map((form) => `-e '${form}'`).join(' ');
  const script = `echo "$0 $*" >>${project.path('command_lines')}
input() { # an ssh channel keeps its input open, so read one request
  case "$*" in *'/call serve') read -r _ count; head -n $((count + 1)) ;; *) cat ;; esac
}
given=$(env -u TEST_ECHO; input "$@"; cat /dev/fd/3 2>/dev/null
  for argument; do [ ! -f "\${argument#*=}" ] || cat "\${argument#*=}"; done)
if printf %s "$given" | grep -q ${patterns}; then
  cat ${project.path('case')} >>${project.path('received')}
  printf 'Error: invalid value "%s": rejected\\n' "$TEST_ECHO" | tee /dev/stderr
  exit 1
fi
case "\${0##*/} $* " in ${preambles.join(' ')} esac`;
  for (const name of names) project.install(name, script);
}

/** Responses to the requests that modules send before they send a secret, by a pattern of method and path. */
const RESPONSES = [
  [/^GET \/v1\/sys\/internal\/ui\/mounts/, 200, { data: { path: 'secret/', options: { version: '1' } } }],
  [/^\w+ \/v1\/jobs\/parse/, 200, { ID: 'a', Name: 'yes' }],
  [/^GET \/v1\/job\/a\/versions/, 200, { Versions: [{ ID: 'a', Version: 1, Priority: 2 }, { ID: 'a', Version: 0, Priority: 1 }] }],
  [/^GET \/v1\/job\/a\/(evaluations|deployments|allocations)/, 200, []],
  [/^GET \/v2\/jobs\//, 404, { errors: [{ detail: 'job not found' }] }],
  [/^GET \/v2\/jobs/, 200, { data: [], meta: { count: 0 } }],
  [/^GET \/v1\/(secret|kv|job)\//, 404, { errors: [] }],
];

/** Starts a server that rejects a request with the secret, in the error formats of several APIs at once. */
export function startEchoingServer(project) {
  return listen(project, (request, body, response) => {
    const given = `${request.url} ${JSON.stringify(request.headers)} ${body}`;
    let [, status, reply] = RESPONSES.find(([pattern]) => pattern.test(`${request.method} ${request.url}`)) ?? [0, 200, {}];
    if (FORMS.some((form) => given.includes(form))) {
      appendFileSync(project.path('received'), project.read('case'));
      const message = `invalid value "${project.env.TEST_ECHO}": rejected`;
      const errors = request.url.startsWith('/v1/') ? [message] : [{ detail: message }];
      [status, reply] = [400, { jsonrpc: '2.0', id: 1, error: { code: -32602, message }, errors }];
    }
    response.writeHead(status, { 'content-type': 'application/json', 'set-cookie': 'clsession=0123456789abcdef0123' });
    response.end(JSON.stringify(reply));
  });
}
