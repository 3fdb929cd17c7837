// What the stand-ins for services on the internet share: aws/, github/ and hashicorp_cloud/. Each is
// `node PROGRAM FOLDER [PORT]`, answers on 127.0.0.1 alone, and is told and tells everything through files in FOLDER:
//   ready      made once it answers: the environment for its clients, a line for each variable
//   requests   a line for each request: its name, the status of the answer, and more
//   told.json  read again for each request: what a test wants of it
import { appendFileSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join, resolve } from 'node:path';

export const folder = resolve(process.argv[2] ?? die(`usage: node ${process.argv[1]} FOLDER [PORT]`));
mkdirSync(folder, { recursive: true });
rmSync(join(folder, 'ready'), { force: true });

function die(text) {
  console.error(text);
  process.exit(2);
}

/// What told.json says now, or {}. Fails if it is not JSON.
export function told() {
  const text = readIfThere(join(folder, 'told.json'));
  return text === undefined ? {} : JSON.parse(text);
}

/// The text of a file, or undefined.
export function readIfThere(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  }
}

/// Writes a file whole or not at all.
export function replace(path, text) {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}

const met = { written: undefined, requests: [] };

/// The fault that told.json has for this request, if any. Requests count from when the file was written.
function faultOf(name) {
  const { faults = [] } = told();
  if (faults.length === 0) return undefined;
  const written = statSync(join(folder, 'told.json'), { bigint: true }).mtimeNs;
  if (met.written !== written) Object.assign(met, { written, requests: [] });
  met.requests.push(name);
  const count = met.requests.filter((one) => one === name).length;
  return faults.find(({ request, nth = 1, times = 1 }) => request === name && count >= nth && count < nth + times);
}

async function read(request) {
  const parts = [];
  for await (const part of request) parts.push(part);
  const url = new URL(request.url.replace(/^\/+/, '/'), `http://${request.headers.host}`); // vault asks for //
  return { method: request.method, path: request.url, url, headers: request.headers, body: Buffer.concat(parts) };
}

/// Starts to answer, and says so.
///   prepare(asked)  adds to a request { method, path, url, headers, body } its `name`, and what `more` to note of it
///   answer(asked)   returns { status, headers, body }
///   refuse(asked, fault)  returns the answer to a request that a test wants refused
///   environment(url)      returns the variables for clients, once the server answers
export async function serve({ prepare, answer, refuse, environment }) {
  async function respond(request, response) {
    const asked = await read(request);
    await prepare(asked);
    const fault = faultOf(asked.name);
    const note = (...words) =>
      appendFileSync(join(folder, 'requests'), `${[asked.name, ...words, asked.more].filter(Boolean).join(' ')}\n`);
    if (fault && !fault.after && !fault.error) {
      note('lost');
      response.destroy();
      return;
    }
    const { status, headers = {}, body = '' } = await (fault?.error ? refuse(asked, fault) : answer(asked));
    if (fault?.after) {
      note(status, 'lost');
      response.destroy();
      return;
    }
    note(status);
    response.writeHead(status, headers).end(request.method === 'HEAD' ? undefined : body);
  }
  const server = createServer((request, response) => {
    respond(request, response).catch((error) => {
      console.error(`${request.method} ${request.url}:`, error);
      if (response.headersSent) response.destroy();
      else response.writeHead(500).end(`stand-in: ${error.message}\n`);
    });
  });
  server.on('error', ({ message }) => die(message));
  await new Promise((listening) => server.listen(Number(process.argv[3] ?? 0), '127.0.0.1', listening));
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.on(signal, () => {
      rmSync(join(folder, 'ready'), { force: true });
      process.exit(0);
    });
  }
  const variables = await environment(`http://127.0.0.1:${server.address().port}`);
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
  replace(join(folder, 'ready'), lines.join(''));
  process.stdout.write(lines.join(''));
}
