// bacalhau serve | create | get | describe | version. The server does the jobs; its port is told, or 1234.
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';

import { onLoopback } from './loopback.mjs';
import { begin, die, seconds, told, words } from './told.mjs';

const port = told().port ?? 1234;
const [command, ...rest] = words;

/// What a job prints: the cow says its last word, others print their variables.
function outputOf({ Image, Entrypoint = [], EnvironmentVariables = [] }) {
  if (!/cowsay/.test(Image)) return `${Image}\n${EnvironmentVariables.join('\n')}\n`;
  const text = Entrypoint.at(-1);
  const line = '-'.repeat(text.length + 2);
  return (
    ` ${line}\n< ${text} >\n ${line}\n        \\   ^__^\n         \\  (oo)\\_______\n            (__)\\       )\\/\\\n` +
    '                ||----w |\n                ||     ||\n'
  );
}

/// The files that a job leaves, by name. A model for pictures paints one pixel.
function filesOf(docker) {
  const { job_exit: code = 0, job_says: stderr = '' } = told();
  const files = { stdout: code ? '' : outputOf(docker), stderr, exitCode: String(code) };
  if (/sdxl/.test(docker.Image)) files['outputs/image-42.ppm'] = 'P3 1 1 255 255 128 0\n';
  return files;
}

const jobs = new Map();

/// As `describe --json` says it.
function describe(id, job, files, isDone) {
  const CID = `Qm${createHash('sha256').update(JSON.stringify(files)).digest('hex').slice(0, 44)}`;
  const state = isDone ? 'Completed' : 'Error';
  const executions = isDone ? [{ State: state, PublishedResults: { CID } }] : [{ State: 'Failed' }];
  return {
    Job: { ...job, Metadata: { ...job.Metadata, ID: id } },
    State: { JobID: id, State: state, Executions: executions },
  };
}

async function answer(request, response) {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'POST') {
    const { takes = 0, job_fails: fails = false } = told();
    const [id, job] = [randomUUID(), JSON.parse(body)];
    await seconds(takes);
    while (told().holds_jobs) await seconds(0.05);
    const files = fails ? {} : filesOf(job.Spec.Docker);
    jobs.set(id, { files, described: describe(id, job, files, !fails) });
    response.end(id);
    return;
  }
  if (request.url === '/node_info') {
    response.end(JSON.stringify({ ComputeNodeInfo: { ExecutionEngines: ['Docker', 'Wasm'] } }));
    return;
  }
  const job = jobs.get(decodeURIComponent(request.url.slice(1)));
  response.writeHead(job ? 200 : 404).end(JSON.stringify(job));
}

const known = ['--host', '--node-type', '--peer', '--private-internal-ipfs', '--job-selection-accept-networked'];

async function serve() {
  for (const flag of rest.filter((word) => word.startsWith('--'))) {
    if (!known.includes(flag.split('=')[0])) die(`Error: unknown flag: ${flag}`);
  }
  const { listens_after: late = 0 } = await begin('serve');
  await seconds(late);
  createServer(answer)
    .on('error', ({ message }) => die(message))
    .listen(port, '127.0.0.1');
}

async function ask(path, body) {
  const server = onLoopback(`http://${process.env.BACALHAU_API_HOST || 'localhost'}:${port}`);
  const response = await fetch(`${server}/${path}`, { method: body ? 'POST' : 'GET', body }).catch(() =>
    die(`Error: connection refused: ${server}`),
  );
  return response.ok ? response.text() : die(`Error: job not found: ${path}`);
}

const find = async (id) => JSON.parse(await ask(encodeURIComponent(id)));

/// Says an error beside the id, and still ends with 0, if it is told one.
async function create() {
  console.log(await ask('', readFileSync(rest.at(-1))));
  const { create_error: error } = told();
  if (error) console.log(error);
}

async function get() {
  const folder = rest[rest.indexOf('--output-dir') + 1];
  const { files } = await find(rest[0]);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

const commands = {
  serve,
  create,
  get,
  describe: async () => console.log(JSON.stringify((await find(rest.at(-1))).described)),
  version: async () => console.log('v1.0.3'),
};
if (!commands[command]) die(`Error: unknown command "${command}" for "bacalhau"`);
await commands[command]();
