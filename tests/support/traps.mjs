// A trap stops a call at the worst moment: its side effect has happened, and runbook has not yet learned the result.
// Each trap creates the project's file `held` at that moment, and lets the call continue once the file `release` exists.
// Only the first matching call is held.
import { createServer, request } from 'node:http';

import { waitUntil } from './wait.mjs';

/** Shell commands that hold the script in which they appear. `held` receives the pid of that script. */
export function hold(root) {
  const wait = `until [ -e ${root}/release ] || [ ! -d ${root} ]; do sleep 0.05; done`;
  return `if [ ! -e ${root}/held ]; then echo $$ >${root}/pid; mv ${root}/pid ${root}/held; ${wait}; fi`;
}

/** A shell command with a side effect: it appends a line to the file `ledger`, and is then held. */
export function effect(root) {
  return `echo done >>${root}/ledger; ${hold(root)}`;
}

/** Wraps the program `real` as `name`. A command whose arguments contain `args` is held after the program has exited. */
export function trapTool(project, name, real, args) {
  project.install(
    name,
    `case " $* " in *' ${args} '*) ;; *) exec '${real}' "$@" ;; esac\n'${real}' "$@"\nstatus=$?\n${hold(project.root)}\nexit $status`,
  );
}

/** Starts an HTTP server on loopback that ends with the project, and returns its URL. */
export async function listen(project, respond) {
  const server = createServer(async (incoming, response) => {
    const chunks = [];
    incoming.on('data', (chunk) => chunks.push(chunk));
    incoming.on('end', () => respond(incoming, Buffer.concat(chunks), response));
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  project.defer(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${server.address().port}`;
}

/**
 * Starts a proxy for `upstream`, and returns its URL. It holds the response to a request whose method, path, headers
 * and body match `pattern`. If `release` contains "drop" or a status code, that fault replaces the response.
 */
export function trapRequest(project, upstream, pattern) {
  return listen(project, (incoming, body, response) => {
    const { method, url, headers } = incoming;
    const forwarded = request(upstream + url, { method, headers, agent: false }, async (reply) => {
      let fault = '';
      if (pattern.test(`${method} ${url} ${JSON.stringify(headers)} ${body}`) && !project.exists('held')) {
        project.write('held', '');
        await waitUntil(() => project.exists('release') || !project.exists('held'));
        fault = project.read('release');
      }
      if (fault === '') {
        reply.pipe(response.writeHead(reply.statusCode, reply.headers));
        return;
      }
      reply.resume();
      if (fault === 'drop') response.destroy();
      else response.writeHead(Number(fault)).end('internal error');
    });
    forwarded.on('error', () => response.destroy()).end(body);
  });
}
