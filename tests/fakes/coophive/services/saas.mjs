// What `docker-compose up` of the saas layer brings: a page at once, and behind it an api that is started again and
// again.
import { spawn } from 'node:child_process';
import { createServer, request as ask } from 'node:http';
import { dirname, join } from 'node:path';

import { die, place, seconds, told } from './told.mjs';

const { port = 80, api_port: apiPort = port + 1 } = told();

let api;
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
process.on('exit', () => api.kill());

async function keepApi() {
  for (; ; await seconds(1)) {
    const env = { ...process.env, SERVER_PORT: apiPort };
    api = spawn('setpriv', ['--pdeathsig', 'KILL', join(dirname(place), 'coophive'), 'saas-api'], {
      env,
      stdio: 'inherit',
    });
    await new Promise((resolve) => api.on('close', resolve));
  }
}

createServer((request, response) => {
  if (!request.url.startsWith('/api/v1')) {
    response.end('<!doctype html><title>CoopHive</title>\n');
    return;
  }
  const { method, url } = request;
  const forwarded = ask({ host: '127.0.0.1', port: apiPort, method, path: url }, (its) => {
    response.writeHead(its.statusCode);
    its.pipe(response);
  });
  forwarded.on('error', () => response.writeHead(502).end());
  request.pipe(forwarded);
})
  .on('error', ({ message }) => die(message))
  .listen(port, '127.0.0.1');
keepApi();
