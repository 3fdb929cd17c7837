// Runs for the tests of `runbook report`, with and without a browser.
import assert from 'node:assert/strict';
import { Project } from '../../support/project.mjs';

export const TOKEN = 'hunter2-s3cr3t-value';
export const MARKUP = '<img src=x onerror=alert(1)> **bold** [link](x) @octocat | `a` ``` "q" &amp;';

/** Runs a command that must end with `code`, and returns its standard output. */
export async function exits(project, code, ...args) {
  const ran = await project.runbook(...args);
  assert.equal(ran.code, code, `${args.join(' ')}\n${ran.output}`);
  return ran.stdout;
}

/** A failed rollout of three sessions, with a retry, parallel items, an approval, a skip and a secret. */
export async function failedRollout(t) {
  const project = new Project(t, { API_TOKEN: TOKEN });
  project.write('plan.html', '<script>alert(1)</script>');
  project.write('rollout.lua', `local process = require 'process'
local p = recipe { name = 'rollout', params = { version = param.string { default = '1.4.0' }, token = param.secret { env = 'API_TOKEN' } } }
local plan = step('plan', function()
  process.run { 'sh', '-c', 'echo "using $TOKEN"', env = { TOKEN = p.token } }
  attach('plan.html', { caption = 'the plan' })
  return { version = p.version, hosts = { 'web1', 'web2', 'web3' }, header = 'Bearer ' .. p.token }
end)
step('download', { retry = { attempts = 3, initial = '80ms' } }, function()
  process.run { 'sh', '-c', 'sleep .1; test -e ready || { touch ready; echo mirror is down >&2; exit 75; }', idempotent = true }
end)
output { version = plan.version }
gate('go live', { text = 'Roll out to all hosts?', show = plan.hosts })
each('deploy', plan.hosts, { jobs = 2 }, function(host) process.run { 'sh', '-c', 'sleep .2; echo restarted ' .. host } end)
step('warm the cache', function() fail 'the cache is not reachable' end)
step('smoke test', function() process.run { 'sh', '-c', 'echo GET /health; echo 503 Service Unavailable >&2; exit 22' } end)`);
  await exits(project, 10, 'run', 'rollout.lua');
  await exits(project, 0, 'approve', '@last', 'go live', '--comment', 'change 4711');
  await exits(project, 1, 'resume');
  await exits(project, 0, 'skip', '@last', 'warm the cache', '--reason', 'the cache was retired');
  await exits(project, 1, 'resume');
  return project;
}

/** A failed run with MARKUP, control characters and invalid UTF-8 wherever text can appear. */
export async function untidyRun(t) {
  const project = new Project(t);
  project.write('<b>"file.txt', 'content');
  project.write('log.txt', Buffer.concat([
    Buffer.from(`</pre></script><h1>${MARKUP}\n\`\`\`\`\n# heading\n\x1b[31mred\x1b[0m\x07\0 \u202ereversed\r\n`),
    Buffer.from([0xff, 0xc3, 0x28, 0x0a]), Buffer.from(`${'w'.repeat(3000)}\n`)]));
  project.write('untidy.lua', `local text = [==[${MARKUP}]==]
recipe { params = { text = param.string { default = text } } }
step(text, function()
  attach('<b>"file.txt', { caption = text })
  note('# note\\n\\n' .. text)
  return { [text] = text }
end)
output { [text] = text, lines = text .. '\\n\\n# heading', empty = '', tick = '\`' }
gate('gate ' .. text, { text = text, show = { text } })
step('print ' .. text, function()
  require('process').run { 'cat', 'log.txt' }
  fail(text .. '\\n\\n# heading')
end)`);
  await exits(project, 10, 'run', 'untidy.lua');
  await exits(project, 0, 'approve', '@last', `gate ${MARKUP}`, '--comment', `${MARKUP}\n\n# heading`);
  await exits(project, 1, 'resume');
  return project;
}

/** A run of `count` steps that log a line each; the last one fails. */
export async function largeRun(t, count) {
  const project = new Project(t);
  project.write('large.lua', `local hosts = {}
for i = 1, ${count - 1} do hosts[i] = 'host-' .. i .. '.eu-west.example.internal' end
each('patch', hosts, { jobs = 50 }, function(host) log('patched ' .. host) return { kernel = '6.1.0' } end)
step('verify', function() fail 'one host is missing' end)`);
  await exits(project, 1, 'run', 'large.lua', '--output', 'quiet');
  return project;
}
