// Programs that depend on a default of a module or of the configuration.
import { once } from 'node:events';
import { createServer } from 'node:http';

const step = (body, options = '') => `output { result = step('s', { ${options} }, function() ${body} end) }`;
const RPC_RESULTS = { eth_chainId: '0x7a69', eth_blockNumber: '0x1', eth_getLogs: [], eth_getBlockByNumber: { number: '0x0', hash: `0x${'1'.repeat(64)}` } };

/**
 * Serves JSON-RPC at the Lua variable `url`. With `retryAfter`, the first response is a 503 that overstates the outage.
 * With `isBroken`, an incomplete response precedes it.
 */
const served = (steps, retryAfter, isBroken = false) => ({
  script: 'start --timeout 50s',
  async prepare(project) {
    let count = isBroken ? -1 : 0;
    const server = createServer(async (request, response) => {
      let body = '';
      for await (const chunk of request) body += chunk;
      const index = count++;
      if (index < 0) return response.writeHead(200, { 'Content-Length': 9, Connection: 'close' }).end('part');
      if (retryAfter && index === 0) return response.writeHead(503, { 'Retry-After': retryAfter }).end();
      const sent = JSON.parse(body || '{}');
      const reply = ({ id, method }) => ({ jsonrpc: '2.0', id, result: RPC_RESULTS[method] ?? null });
      return response.writeHead(200, { 'Content-Type': 'Application/JSON' }).end(JSON.stringify(sent.map?.(reply) ?? reply(sent)));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    project.defer(() => server.close());
    return `local http, url = require 'http', 'http://127.0.0.1:${server.address().port}'\n${steps}`;
  },
});
const TOMORROW = new Date(Date.now() + 86_400_000).toUTCString();
const yamlSet = (text, path, value) => ({ steps: step(`return require('yaml').set(${JSON.stringify(text)}, ${path}, ${value})`) });

export default {
  'a retry before the time of Retry-After': served(step('return http.get(url).status', "retry = { attempts = 2, initial = '1ms' }"), '3600'),
  'a download before the time of Retry-After': served(step("http.download { url, 'file' } return fs.read 'file'"), '3600', true),
  'a JSON-RPC read before the date of Retry-After': served(
    step("return require('jsonrpc').call { url = url, method = 'eth_blockNumber', reads = true, retries = 1 }"), TOMORROW),
  'a read of a chain before the date of Retry-After': served(step("return #require('eth').logs { url = url, from_block = 0, to_block = 1 }"), TOMORROW),
  'the body of a response with a capitalized media type': served(step('return http.get(url).body')),
  'an empty list in a log filter': served(step(
    "return #require('eth').logs { url = url, address = require('json').decode '[]', from_block = 0, to_block = 1 }")),
  'concurrent items that write their status to one file': {
    steps: "each('s', { 'a', 'b' }, { jobs = 2 }, function(key) fs.read 'last' process.sh 'true' fs.write('last', key) end)",
    script: 'touch last; start',
  },
  'a standalone partial outside a step': {
    steps: "output { text_of_partial = require('template').render('a\\n  {{>p}}\\nb', {}, { partials = { p = 'x\\n' } }) }",
  },
  'yaml.set on a block scalar': yamlSet('a: | # note\n  old\nb: 1\n', "'a'", "'new\\n'"),
  'yaml.set of a map beside a comment': yamlSet('a: 1 # note\n', "'a'", '{ b = 1 }'),
  'yaml.set in a flow list with a comment': yamlSet('a: [\n  1 # note\n]\n', "{ 'a', 2 }", '2'),
  'yaml.set on a value with a standard tag': yamlSet('a: !!str 1\nb: !!map { c: 1 }\n', "'a'", '2'),
  'typed data with an unsigned domain field': {
    steps: step(`return require('eth').sign_typed_data { key = secret('key', { env = 'KEY' }), typed_data = {
      types = { EIP712Domain = { { name = 'name', type = 'string' } }, Mail = { { name = 'to', type = 'string' } } },
      primaryType = 'Mail', domain = { name = 'a', version = '1' }, message = { to = 'b' } } }`),
    script: `KEY=0x${'12'.repeat(32)} start`,
  },
  'a secret with an unknown option': { steps: `secret('token', { env = 'TOKEN', help = 'a' }) ${step('return 1')}`, script: 'TOKEN=abcdefghijk start' },
  'a library that reads its arguments': {
    steps: `local count = require 'own' ${step('return count')}`, script: `mkdir lib; echo "return select('#', ...) .. tostring((...))" >lib/own.lua; start`,
  },
  "another tool's runbook.yaml with an edition": {
    steps: step('return 1'), script: "printf 'version: 2\\nedition: community\\n' >runbook.yaml; start; runbook check r.lua",
  },
  'an ignored runbook.yaml with an edition in a subdirectory': {
    steps: step('return 1'), script: "git init -q; mkdir manual; mv r.lua manual; cd manual; printf 'version: 1\\nedition: 2\\n' >runbook.yaml; start",
  },
  "check of an alert under 'repeat'": {
    header: "on_replay = 'repeat'", script: 'touch online; start; runbook check r.lua',
    steps: `step('deploy', function() effect 'deploy' end) local ok, problem = pcall(step, 'verify', verify)
      if not ok then step('alert', function() effect 'alert' end) error(problem) end`,
  },
};
