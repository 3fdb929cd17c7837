// Primitives that send a request of the recipe's own. The server counts the requests that it has carried out.
import { release } from '../interruptions.mjs';
import { listen, trapRequest } from '../../support/traps.mjs';
import { loseRunFiles } from './commands.mjs';

/** Responds to a JSON-RPC request or batch in kind, and to any other request with an empty object. */
function resultOf(body) {
  if (!body.includes('jsonrpc')) return {};
  const reply = (call) => ({ jsonrpc: '2.0', id: call.id, result: 1 });
  const calls = JSON.parse(body);
  return Array.isArray(calls) ? calls.map(reply) : reply(calls);
}

/** `call` has a variable `url`. */
function row(call) {
  return async (project) => {
    let count = 0;
    const server = await listen(project, (request, body, response) => {
      count += 1;
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(resultOf(body)));
    });
    return {
      setup: `local url = '${await trapRequest(project, server, /./)}'`,
      call,
      count: () => count,
      faults: {
        'a signal to the command': () => release(project, 'drop'), // a server that is killed closes the connection
        'a server fault': () => release(project, '500'),
        'loss of the evidence': (session) => loseRunFiles(project, session),
      },
    };
  };
}

export const rows = {
  'http.post': row(`http.post { url, body = 'x', timeout = limit }`),
  'http.put': row(`http.put { url, body = 'x', timeout = limit }`),
  'http.patch': row(`http.patch { url, body = 'x', timeout = limit }`),
  'http.delete': row(`http.delete { url, timeout = limit }`),
  'http.request': row(`http.request { method = 'POST', url = url, timeout = limit }`),
  'jsonrpc.call': row(`jsonrpc.call { url = url, method = 'pay', timeout = limit }`),
  'jsonrpc.batch': row(`jsonrpc.batch { url = url, calls = { { method = 'pay' } }, timeout = limit }`),
  'consul.run': row(`consul.run('PUT', '/v1/event/fire/deploy', { address = url, timeout = limit })`),
};
