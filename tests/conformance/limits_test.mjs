// Input beyond each limit of docs/limits.md is rejected with the documented error, in little time and memory.
import assert from 'node:assert/strict';
import { readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, runbook, top } from '../support/project.mjs';
import { sampled } from '../support/share.mjs';
import { listen } from '../support/traps.mjs';

const MIB = 1 << 20;
const ULIMIT = 'ulimit -v 1572864; ulimit -t 20'; // 1.5 GiB of address space, and CPU seconds

const inStep = (lua) => `step('a', function() ${lua} end)`;
const decode = (module, text) => inStep(`require('${module}').decode(${text})`);
const render = (options) => inStep(`require('template').render { ${options} }`);
const HUGE = `('a'):rep(64 * 2^20 + 1)`;

/** Creates a sparse file of 8 GiB. */
function hugeFile(project, name) {
  project.write(name, '');
  truncateSync(project.path(name), 8192 * MIB);
}

/** By the first column of the table: a recipe, or a function that prepares the project and returns { recipe, args }. */
const CASES = {
  'recipe file': (project) => hugeFile(project, 'recipe.lua'),
  'nesting of Lua source': `local a = ${'{'.repeat(100_000)}${'}'.repeat(100_000)}`,
  'Lua memory': inStep(`local t = {} for i = 1, 1e4 do t[i] = ('a'):rep(2^20) .. i end`),
  'data of one call while it is parsed': decode('json', `'[' .. ('{},'):rep(1e7) .. '1]'`),
  'Lua time without waiting': `recipe { limits = { lua_time = '100ms' } } ${inStep('while true do end')}`,
  'nesting of steps and groups': `local function again() step('a', again) end again()`,
  'step name, or key of a loop item': `step(('a'):rep(201), function() end)`,
  'step result, or `--result`': inStep(`local t, text = {}, ('a'):rep(2^20) for i = 1, 128 do t[i] = text end return t`),
  'nesting of a result or an argument': inStep('local t = {} for _ = 1, 1e5 do t = { t } end return t'),
  'file read by `fs`': (project) => {
    hugeFile(project, 'huge');
    return { recipe: inStep(`require('fs').read 'huge'`) };
  },
  'file passed to `attach`': (project) => {
    hugeFile(project, 'huge');
    return { recipe: inStep(`attach 'huge'`) };
  },
  'parameter file': (project) => {
    hugeFile(project, 'huge.json');
    return { recipe: 'recipe { params = { a = param.string {} } }', args: ['-P', 'huge.json'] };
  },
  'HTTP response body': async (project) => {
    const url = await listen(project, (request, body, response) => {
      const send = () => response.destroyed || response.write(Buffer.alloc(MIB, 'a'), send);
      send();
    });
    return { recipe: inStep(`require('http').get '${url}'`) };
  },
  'error response to `http.download` (the download itself has no limit)': async (project) => {
    const url = await listen(project, (request, body, response) => {
      response.statusCode = 404;
      response.end(Buffer.alloc(5 * MIB, 'a'));
    });
    return { recipe: inStep(`require('http').download('${url}', 'file')`) };
  },
  '`--once-for` value': () => ({ recipe: inStep(''), args: ['--once-for', 'a'.repeat(201)] }),
  'one argument or environment variable of a command': inStep(`require('process').run { 'true', env = { A = ('a'):rep(2^21) } }`),
  'all arguments and environment variables of a command': inStep(
    `local env = {} for i = 1, 70 do env['A' .. i] = ('a'):rep(1e5) end require('process').run { 'true', env = env }`,
  ),
  'command output with `decode`': inStep(
    `require('process').run { 'head', '-c', '70000000', '/dev/zero', decode = 'json', reads = true, quiet = true }`,
  ),
  'nesting of JSON': decode('json', `('['):rep(1e6)`),
  'YAML text': decode('yaml', HUGE),
  'nesting of YAML': decode('yaml', `('['):rep(1e5)`),
  'YAML documents in one text': inStep(`require('yaml').decode_all(('---\\n'):rep(1e6))`),
  'expansion of YAML aliases': decode(
    'yaml',
    `[[a0: &a0 [x]\n${Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [${`*a${i}, `.repeat(9)}x]`).join('\n')}\n]]`,
  ),
  'TOML text': decode('toml', HUGE),
  'nesting of TOML': decode('toml', `('a.'):rep(1e5) .. 'b = 1'`),
  'template text': render(`text = ${HUGE}, values = {}`),
  'rendered template': render(
    `text = ('{{#a}}'):rep(40) .. ('x'):rep(2^16) .. ('{{/a}}'):rep(40), values = { a = { 1, 2 } }`,
  ),
  'nesting of template sections': render(`text = ('{{#a}}'):rep(1e5) .. ('{{/a}}'):rep(1e5), values = {}`),
  'nesting of template partials': render(`text = '{{>a}}', values = {}, partials = { a = '{{>a}}' }`),
};

const table = [...readFileSync(join(top, 'docs/limits.md'), 'utf8').matchAll(/^\| (.+?) \| .+? \| (RB\d{4}) \|/gm)];

function limited(project, ...args) {
  return project.start('sh', '-c', `${ULIMIT}; exec "$@"`, '-', runbook, ...args).ended;
}

test('each documented limit has a case', () => {
  assert.deepEqual(table.map(([, input]) => input), Object.keys(CASES));
});

test('limits', { concurrency: 2 }, async (t) => {
  const check = async (own, input, error) => {
    const project = new Project(own);
    const given = CASES[input];
    const { recipe, args = [] } = typeof given === 'string' ? { recipe: given } : ((await given(project)) ?? {});
    if (recipe) project.write('recipe.lua', recipe);
    const { code, output } = await limited(project, 'run', 'recipe.lua', '--output', 'quiet', ...args);
    assert.ok([1, 2, 3].includes(code) && output.includes(error), `exit ${code}\n${output.slice(0, 1000)}`);
  };
  await Promise.all(sampled(table).map(([, input, error]) => t.test(input, (own) => check(own, input, error))));
});

test('the last tag of a template counts towards the limit', async (t) => {
  const project = new Project(t);
  project.write('recipe.lua', render(`text = ('{{a}}'):rep(65), values = { a = ('x'):rep(2^20) }`));
  assert.match((await project.runbook('run', 'recipe.lua')).output, /larger than 64 MiB/);
});

test('check reports source that is nested too deeply', async (t) => {
  const project = new Project(t);
  for (const depth of [300, 3000, 100_000]) {
    project.write('recipe.lua', `return ${'{'.repeat(depth)}${'}'.repeat(depth)}`);
    const { code, output } = await limited(project, 'check', 'recipe.lua');
    assert.ok(code === 3 && output.includes('RB0202'), `${depth} levels: exit ${code}\n${output.slice(0, 1000)}`);
  }
});

test('the time limit names the primitive that exceeded it', async (t) => {
  const project = new Project(t);
  project.write('recipe.lua', `recipe { limits = { lua_time = '20ms' } } ${decode('yaml', `('- a: 1\\n'):rep(1e5)`)}`);
  const { code, output } = await limited(project, 'run', 'recipe.lua', '--output', 'quiet');
  assert.equal(code, 1, output);
  assert.match(output, /RB0304[^]*limits\.lua_time.*yaml\.decode/);
});

test('logs streams a log that is larger than its address space', async (t) => {
  const project = new Project(t);
  project.write('recipe.lua', inStep(`require('process').run { 'echo', 'first', reads = true }`));
  await project.runbook('run', 'recipe.lua');
  await project.sh(`yes "$(printf %079d 0)" | head -n 2500000 >>$(echo .runbook/runs/*/logs/*.log)`);
  assert.equal(await project.sh(`ulimit -v 163840; '${runbook}' logs @last a | wc -l`), '2500001');
});
