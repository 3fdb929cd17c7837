// ~/ is the home directory in every local path that a user writes.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';

import { declarations, Project } from '../../support/project.mjs';

const LOCAL_PATH_IN_HELP = /relative to (the project root|the directory given by the cwd option|`folder`)|^CA bundle/;
const flat = (text) => text.replace(/\s+/g, ' ');

/** A project whose home directory is elsewhere, and has wildcards in its name. */
function withHome(t) {
  const user = new Project(t);
  const project = new Project(t, { HOME: user.path('h[o]me') });
  user.write('h[o]me/token', 'hunter22\n');
  return { project, home: project.env.HOME, write: (name, ...rest) => user.write(`h[o]me/${name}`, ...rest) };
}

const saving = (params, rest = '') => `local p = recipe { params = { ${params} } }
  step('save', function() require('fs').write('saved.json', require('json').encode(p)) end) ${rest}`;
const saved = (project) => JSON.parse(project.read('saved.json'));

// The directory named ~ makes each call fail where its path is resolved, so that no tool is needed.
test('every declared option with a local path resolves ~/', async (t) => {
  const calls = declarations().flatMap(({ primitive, options }) => options
    .filter(({ type, help }) => type === 'a path' || (/string/.test(type) && LOCAL_PATH_IN_HELP.test(help)))
    .map(({ name, type }) => ({ primitive, name, value: type === 'a list of strings' ? `{ 'a', '~/x' }` : `'~/x'` })));
  assert.ok(calls.length > 250, `${calls.length} options`);
  const { project } = withHome(t);
  project.write('~/x', '');
  project.write('r.lua', `recipe { allow = { write = { '.' } } }
    local failures = {}
    local function try(module, name, option, value)
      local _, problem = pcall(require(module)[name], { [option] = value })
      if not tostring(problem):find('~/x is ambiguous', 1, true) then
        table.insert(failures, ('%s.%s %s: %s'):format(module, name, option, tostring(problem)))
      end
    end
    step('calls', function()
      ${calls.map(({ primitive, name, value }) => `try('${primitive.replace('.', `', '`)}', '${name}', ${value})`).join('\n')}
      require('fs').write('failures', table.concat(failures, '\\n'))
    end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual(project.lines('failures'), []);
});

test('a path parameter resolves ~/ from every source', async (t) => {
  const sources = ['default', 'typed', 'variable', 'profile', 'json', 'yaml', 'toml', 'env'];
  const { project, home } = withHome(t);
  for (const [declared, text, data, lua, expected] of [
    ['path {', '~/a', '"~/a"', `'~/a'`, `${home}/a`],
    ['path {', './~/a', '"./~/a"', `'./~/a'`, project.path('~/a')],
    [`list { of = 'path',`, '~/a,b/~/c,./~/d', '"~/a,b/~/c,./~/d"', `{ '~/a', 'b/~/c', './~/d' }`,
      [`${home}/a`, project.path('b/~/c'), project.path('~/d')]],
  ]) {
    const options = { default: `default = ${lua}`, variable: `env = 'PLACE'` };
    project.write('r.lua', saving(sources.map((name) => `${name} = param.${declared} ${options[name] ?? ''} }`).join(', ')));
    project.env.PLACE = text;
    project.write('runbook.yaml', `version: 1\nprofiles:\n  a:\n    params:\n      profile: ${data}\n`);
    const files = { 'p.json': `{"json": ${data}}`, 'p.yaml': `yaml: ${data}`, 'p.toml': `toml = ${data}`, '.env': `env=${text}` };
    for (const [name, content] of Object.entries(files)) project.write(name, content);
    await project.exits(0, 'run', 'r.lua', '--profile', 'a', '-p', `typed=${text}`, ...Object.keys(files).flatMap((name) => ['-P', name]));
    assert.deepEqual(saved(project), Object.fromEntries(sources.map((name) => [name, expected])));
  }
});

test('the parameters of a called recipe and the fields of a question resolve ~/', async (t) => {
  const { project, home } = withHome(t);
  project.write('child.lua', `local p = recipe { params = {
      a = param.path {}, b = param.path { default = '~/b' }, key = param.secret { file = '~/token' } } }
    step('save', function() require('fs').write('child', p.a .. ' ' .. p.b .. ' ' .. p.key) end)`);
  project.write('r.lua', `run_recipe('child.lua', { a = '~/a' })
    local answer = ask('where', { place = param.path {} })
    step('save', function() require('fs').write('answer', answer.place) end)`);
  await project.exits(10, 'run', 'r.lua');
  assert.equal(project.read('child'), `${home}/a ${home}/b hunter22`);
  await project.exits(0, 'answer', '@last', 'where', 'place=~/c');
  await project.exits(0, 'resume');
  assert.equal(project.read('answer'), `${home}/c`);
});

test('secrets, patterns, attachments, programs, permissions and flags resolve ~/', async (t) => {
  const { project, home, write } = withHome(t);
  write('dumps/a.sql', '');
  write('bin/say', '#!/bin/sh\necho "$1"\n', 0o755);
  write('p.env', 'name=ada\n');
  project.write('r.lua', `local p = recipe { allow = { run = { 'say' }, write = { '~/out' } },
      params = { name = param.string {}, key = param.secret { file = '~/token', required = false } } }
    local fs, other = require 'fs', secret('other', { file = '~/token' })
    step('use', function()
      attach '~/dumps/a.sql'
      fs.write('~/out/first', '', { parents = true })
      local said = require('process').run { '~/bin/say', '~/argument', reads = true }.text
      local found = table.concat(fs.glob '~/*/*.sql')
      assert(#fs.glob '~/out/fir*' == 1)
      fs.write('~/out/all', table.concat({ p.name, p.key, other, said, found }, ' '))
    end)`);
  await project.exits(0, 'run', 'r.lua', '--params-file=~/p.env', '--dry-run');
  await project.exits(0, 'run', 'r.lua', '--params-file=~/p.env');
  assert.equal(await project.sh('cat ~/out/all'), `ada hunter22 hunter22 ~/argument ${home}/dumps/a.sql`);
  assert.ok(!project.exists('~'));
});

test('the path of an ABI resolves ~/', async (t) => {
  const node = createServer(async (request, response) => {
    const { id, method } = await json(request);
    response.end(JSON.stringify({ jsonrpc: '2.0', id, result: method === 'eth_call' ? `0x${'1'.padStart(64, '0')}` : '0x7a69' }));
  });
  await once(node.listen(0, '127.0.0.1'), 'listening');
  t.after(() => node.close());
  const { project, write } = withHome(t);
  write('abi.json', JSON.stringify([{ type: 'function', name: 'ok', inputs: [], outputs: [{ type: 'bool' }], stateMutability: 'view' }]));
  project.write('r.lua', `step('call', function()
    assert(true == require('eth').call {
      url = 'http://127.0.0.1:${node.address().port}', to = '0x${'1'.repeat(40)}', abi = '~/abi.json', signature = 'ok' })
  end)`);
  await project.exits(0, 'run', 'r.lua');
});

test('only a value that is used needs HOME, or is ambiguous', async (t) => {
  const { project } = withHome(t);
  project.write('r.lua', `recipe { params = { dir = param.path { default = '~/a' }, key = param.secret { file = '~/token', env = 'KEY' } } }`);
  const check = async (problem) => {
    const output = flat(await project.exits(2, 'run', 'r.lua'));
    assert.match(output, new RegExp(`dir is not usable: ~/a ${problem}.*key is not usable: ~/token ${problem}`));
    project.env.KEY = 'hunter22';
    await project.exits(0, 'run', 'r.lua', '-p', 'dir=./~/a');
    delete project.env.KEY;
  };
  project.write('~/a', '');
  await check('is ambiguous');
  delete project.env.HOME;
  await check('starts with ~/, but HOME is not an absolute path');
});

test('a resume keeps the recorded paths', async (t) => {
  const { project, home } = withHome(t);
  const recipe = (prefix) => `local p = recipe { params = {
      a = param.path { default = '${prefix}/a' }, b = param.path {}, c = param.path {}, d = param.path { default = '~/d' } } }
    step('write', function() require('fs').write(p.a, '', { parents = true }) end)
    step('save', function()
      require('fs').read 'ready'
      require('fs').write('saved.json', require('json').encode(p))
    end)`;
  // ./~ gives the values that 0.6.0 recorded for ~.
  project.write('r.lua', recipe('./~'));
  project.write('p.yaml', 'c: ./~/c\n');
  await project.exits(1, 'run', 'r.lua', '-p', 'b=./~/b', '-P', 'p.yaml');
  project.write('r.lua', recipe('~'));
  project.write('p.yaml', 'c: ~/c\n');
  project.write('ready', '');
  project.env.HOME = `${home}2`;
  await project.exits(0, 'resume', '-p', 'b=~/b', '-P', 'p.yaml');
  assert.deepEqual(saved(project), { a: project.path('~/a'), b: project.path('~/b'), c: project.path('~/c'), d: `${home}/d` });
  assert.ok(!existsSync(project.env.HOME));
});

test('a path parameter that is only ~ is the home directory', async (t) => {
  const { project, home } = withHome(t);
  project.write('r.lua', saving("a = param.path {}, b = param.path { default = '~' }, c = param.path {}"));
  await project.exits(0, 'run', 'r.lua', '-p', 'a=~', '-p', 'c=./~');
  assert.deepEqual(saved(project), { a: `${home}/`, b: `${home}/`, c: project.path('~') });
});

test('a secret that may be absent needs no HOME', async (t) => {
  const { project } = withHome(t);
  project.write('r.lua', saving(`a = param.secret { file = '~/token', required = false },
    b = param.secret { file = '~/token', unless = 'c' }, c = param.string {}`));
  delete project.env.HOME;
  await project.exits(0, 'run', 'r.lua', '-p', 'c=x');
  assert.deepEqual(saved(project), { c: 'x' });
});

test("a profile's file is in the home directory although the project has a directory named ~", async (t) => {
  const { project } = withHome(t);
  project.write('~/other', '');
  project.write('runbook.yaml', 'version: 1\nprofiles:\n  p:\n    secrets:\n      key: { file: ~/token }\n');
  project.write('r.lua', `recipe { params = { key = param.secret {} } } step('a', function() end)`);
  await project.exits(0, 'run', 'r.lua', '--profile', 'p');
});

test('a state directory resolves ~/, unless an earlier version has created it in the project', async (t) => {
  const { project, home } = withHome(t);
  project.write('r.lua', `gate 'go'`);
  await project.exits(10, 'run', 'r.lua', '--state=~/new');
  assert.deepEqual([existsSync(`${home}/new`), existsSync(project.path('~'))], [true, false]);
  await project.exits(10, 'run', 'r.lua', '--state=./~/old');
  project.env.RUNBOOK_STATE = '~/old';
  await project.exits(0, 'resume', '--approve', 'go');
  assert.ok(!existsSync(`${home}/old`));
});
