// A resume resolves the parameters as the start did, and asks about a difference.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { CHECKOUTS, EVERYWHERE, test, testIn } from '../../support/resume_place.mjs';
import { advice, applying, InputProject } from '../files/inputs/project.mjs';

const DEPLOY = "step('check', verify) step('deploy', function() fs.write('live', tostring(p.tag)) end)";
const PROFILE = (tag) => `version: 1\nprofiles: { prod: { params: { tag: ${tag} } } }`;
const FROM_FILE = { files: { 'p.env': 'tag=v1' }, flags: ['-P', 'p.env'] };

/** Returns a project whose run has failed before it used `tag`. */
async function failed(t, { params = 'tag = param.string {}', steps = DEPLOY, files = {}, env = {}, flags = [] }) {
  const project = new InputProject(t, steps, files, `params = { ${params} }`);
  project.write('r.lua', `local p = ${project.read('r.lua')}`);
  Object.assign(project.env, env);
  assert.match(await project.exits(1, 'run', 'r.lua', ...flags), /offline/);
  return project;
}

async function change(project, { script = ':', env = {} }) {
  await project.sh(script);
  Object.assign(project.env, env);
}

// The start, the correction, the recorded value and the new one.
const CORRECTIONS = {
  'a file': [FROM_FILE, { script: 'echo tag=v2 >p.env' }],
  'an ignored file': [{ ...FROM_FILE, files: { ...FROM_FILE.files, '.gitignore': 'p.env' } }, { script: 'echo tag=v2 >p.env' }],
  'the later of two files': [{ files: { 'a.env': 'tag=v0', 'b.json': '{"tag": "v1"}' }, flags: ['-P', 'a.env', '-P', 'b.json'] }, { script: 'sed -i s/v1/v2/ b.json' }],
  'a line that has left its file': [{ ...FROM_FILE, params: "tag = param.string { default = 'v2' }" }, { script: 'echo "# none" >p.env' }],
  'an optional value that has left its file': [{ ...FROM_FILE, params: 'tag = param.string { required = false }' }, { script: 'echo "# none" >p.env' }, 'v1', 'nil'],
  'a profile': [{ files: { 'runbook.yaml': PROFILE('v1') }, flags: ['--profile', 'prod'] }, { script: 'sed -i s/v1/v2/ runbook.yaml' }],
  'a variable': [{ params: "tag = param.string { env = 'TAG' }", env: { TAG: 'v1' } }, { env: { TAG: 'v2' } }],
  'a forgotten variable': [{ params: "tag = param.string { env = 'TAG', default = 'v1' }" }, { env: { TAG: 'v2' } }],
  'a forgotten optional variable': [{ params: "tag = param.string { env = 'TAG', required = false }" }, { env: { TAG: 'v2' } }, 'nil'],
  'a default': [{ params: "tag = param.string { default = 'v1' }" }, { script: 'sed -i /params/s/v1/v2/ r.lua' }],
};

describe('a correction stops the resume, and each answer holds', { concurrency: 2 }, () => {
  for (const [name, [start, correction, before = 'v1', after = 'v2']] of Object.entries(CORRECTIONS)) {
    for (const [flag, live] of [['--may-change', after], ['--keep', before]]) {
      testIn(EVERYWHERE, `${name}: ${flag}`, async (t) => {
        const project = await failed(t, start);
        await change(project, correction);
        const report = await project.exits(12, 'resume');
        assert.match(report, /RB0108 +tag was /);
        await project.follow(1, advice(report).find((line) => line.includes(`${flag} tag`)));
        project.write('online', '');
        assert.doesNotMatch(await project.exits(0, 'resume'), /parameter tag/);
        assert.equal(project.read('live'), live);
      });
    }
  }
});

const VARIABLE = "tag = param.string { env = 'TAG', default = 'v0' }";
const HARMLESS = {
  'nothing has changed': [FROM_FILE, {}],
  'the file has a new comment and an unknown name': [{ files: { 'p.yaml': 'tag: v1' }, flags: ['-P', 'p.yaml'] }, { script: "printf '\n# why\nother: 1' >>p.yaml" }],
  'the later of two files overrides a change': [
    { files: { 'a.env': 'tag=v0', 'b.env': 'tag=v1' }, flags: ['-P', 'a.env', '-P', 'b.env'] }, { script: 'echo tag=v2 >a.env' },
  ],
  'the file is absent': [{ ...FROM_FILE, params: VARIABLE, env: { TAG: 'v2' } }, { script: 'rm p.env' }],
  'the variable is absent': [{ params: VARIABLE, env: { TAG: 'v1' } }, { env: { TAG: undefined } }],
  'the file overrides a changed variable': [{ ...FROM_FILE, params: VARIABLE }, { env: { TAG: 'v2' } }],
  '-p overrides a changed file and variable': [{ ...FROM_FILE, params: VARIABLE, flags: ['-P', 'p.env', '-p', 'tag=v1'] }, { script: 'echo tag=v2 >p.env', env: { TAG: 'v3' } }],
  'a step has edited the file': [{ ...FROM_FILE, steps: `step('bump', function() fs.write('p.env', 'tag=v2') end) ${DEPLOY}` }, {}],
  'the recipe has a new parameter with a default': [FROM_FILE, { script: `sed -i "s/params = {/params = { n = param.integer { default = 1 },/" r.lua` }],
};

describe('a resume continues with the recorded value', { concurrency: 2 }, () => {
  for (const [name, [start, edit]] of Object.entries(HARMLESS)) {
    testIn(EVERYWHERE, name, async (t) => {
      const project = await failed(t, start);
      await change(project, edit);
      await project.exits(1, 'resume');
      project.write('online', '');
      await project.exits(0, 'resume');
      assert.equal(project.read('live'), 'v1');
    });
  }
});

testIn(EVERYWHERE, 'a second correction asks again, and names the steps that used the first', async (t) => {
  const project = await failed(t, { ...FROM_FILE, steps: "step('build', function() fs.write('live', p.tag) end) step('check', verify)" });
  for (const tag of ['v2', 'v3']) {
    project.write('p.env', `tag=${tag}`);
    const report = await project.exits(12, 'resume');
    assert.match(report, /\(file \S*p\.env\)[^]*Finished with the old value: "build"/);
    await project.follow(1, applying(report));
    assert.equal(project.read('live'), tag);
  }
});

testIn(EVERYWHERE, 'a value from -p replaces a corrected file', async (t) => {
  const project = await failed(t, FROM_FILE);
  project.write('p.env', 'tag=v2');
  const report = await project.exits(12, 'resume');
  await project.follow(1, advice(report).find((line) => line.includes('--may-change tag')).replace(/ +#.*/, ' -p tag=v3'));
  project.write('online', '');
  await project.follow(0, /runbook resume [\w-]+/.exec(report)[0]);
  assert.equal(project.read('live'), 'v3');
});

test('the command that keeps a value has the other options of the rejected one', async (t) => {
  const project = await failed(t, { ...FROM_FILE, steps: `${DEPLOY} gate 'go'` });
  project.writeAll({ 'p.env': 'tag=v2', online: '' });
  const report = await project.exits(12, 'resume', '--approve', 'go');
  await project.follow(0, advice(report).find((line) => line.includes('--keep tag')));
});

testIn(EVERYWHERE, 'the command that starts over has the recorded file', async (t) => {
  const project = await failed(t, FROM_FILE);
  project.writeAll({ 'p.env': 'tag=v2', online: '' });
  const report = await project.exits(12, 'resume');
  const commands = report.slice(report.indexOf('Start over')).match(/(?<=^ +)runbook .*/gm);
  await project.follow(0, commands.join(' && '));
  assert.equal(project.read('live'), 'v2');
});

testIn(EVERYWHERE, '--keep gets past an invalid file', async (t) => {
  const project = await failed(t, { files: { 'p.json': '{"tag": "v1"}' }, flags: ['-P', 'p.json'] });
  project.writeAll({ 'p.json': '{"tag": ', online: '' });
  await project.follow(0, /runbook resume .*--keep tag.*/.exec(await project.exits(2, 'resume'))[0]);
  assert.equal(project.read('live'), 'v1');
});

test('--keep rejects an unknown name, and a parameter that -p sets', async (t) => {
  const project = await failed(t, FROM_FILE);
  assert.match(await project.exits(2, 'resume', '--keep', 'tga'), /--keep tga: the run has no such parameter/);
  assert.match(await project.exits(2, 'resume', '--keep', 'tag', '-p', 'tag=v2'), /both name the parameter tag/);
});

testIn(EVERYWHERE, '--keep restores a URL whose password has changed, and neither password is printed', async (t) => {
  const project = await failed(t, {
    params: "tag = param.url { env = 'URL' }",
    env: { URL: 'postgres://app:hunter21@db/shop' },
    steps: "step('check', verify) step('deploy', function() process.sh { 'printf %s $U >live', env = { U = p.tag } } end)",
  });
  await project.exits(1, 'resume');
  await change(project, { script: 'touch online', env: { URL: 'postgres://app:hunter22@other/shop' } });
  const report = await project.exits(12, 'resume');
  assert.doesNotMatch(report, /hunter/);
  await project.follow(0, advice(report).find((line) => line.includes('--keep tag')));
  assert.equal(project.read('live'), 'postgres://app:hunter21@db/shop');
});

for (const command of [['resume'], ['cancel', '@last']]) {
  test(`${command[0]} reads the secrets of a recorded file again`, async (t) => {
    const project = await failed(t, {
      ...FROM_FILE,
      params: 'tag = param.string {}, key = param.secret {}',
      files: { 'p.env': 'tag=v1\nkey=hunter22' },
      steps: "finally(function() process.sh { 'printf %s $K >live', env = { K = p.key } } end) step('check', verify)",
    });
    project.write('online', '');
    assert.doesNotMatch(await project.exits(0, ...command), /hunter/);
    assert.equal(project.read('live'), 'hunter22');
    assert.doesNotMatch(await project.sh('cat .runbook/*.db*'), /hunter/);
  });
}

test('a rotated token with may_change is read from its file without a question', async (t) => {
  const project = await failed(t, {
    ...FROM_FILE,
    params: 'key = param.secret { may_change = true }',
    files: { 'p.env': 'key=hunter21' },
    steps: "local function use() process.sh { 'printf %s $K >live', env = { K = p.key } } end step('a', use) step('check', verify) step('b', use)",
  });
  project.writeAll({ 'p.env': 'key=hunter22', online: '' });
  await project.exits(0, 'resume');
  assert.equal(project.read('live'), 'hunter22');
});

test('a changed secret() asks if a finished step with side effects has used it', async (t) => {
  for (const [effect, code] of [['idempotent', 12], ['reads', 0]]) {
    const project = await failed(t, {
      params: '',
      env: { TOKEN: 'hunter21' },
      steps: `local token = secret('token', { env = 'TOKEN' })
        step('store', function() process.sh { ':', env = { T = token }, ${effect} = true } end) step('check', verify)`,
    });
    await change(project, { script: 'touch online', env: { TOKEN: 'hunter22' } });
    const output = await project.exits(code, 'resume');
    if (code !== 0) await project.follow(0, /runbook resume .*--may-change token/.exec(output)[0]);
  }
});

testIn(EVERYWHERE, 'cancel and undo use the recorded values', async (t) => {
  const project = await failed(t, {
    ...FROM_FILE,
    steps: `local function note() process.sh('echo ' .. p.tag .. ' >>live') end
      finally(note) step('a', { undo = note }, function() end) step('check', verify)`,
  });
  project.write('p.env', 'tag=v2');
  await project.exits(0, 'cancel', '@last');
  await project.exits(0, 'undo', '@last', '--yes');
  assert.deepEqual(project.lines('live'), ['v1', 'v1']);
});

test('a copy of the project reads its own file, and its paths are no difference', async (t) => {
  const project = await failed(t, { ...FROM_FILE, params: "tag = param.string {}, out = param.path { default = 'out' }" });
  await project.follow(1, 'mkdir copy; mv .runbook r.lua copy; cp p.env copy; cd copy; runbook resume');
  assert.match(await project.follow(12, 'cd copy; echo tag=v2 >p.env; runbook resume'), /RB0108 +tag was [^;]*$/);
});

const LEDGER = "step('check', verify) step('pay', function() process.sh('echo ' .. p.tag .. env('BUILD', '') .. ' >>paid') end)";

testIn(EVERYWHERE, 'run --continue finishes the earlier run with its values before it starts the next date', async (t) => {
  const project = await failed(t, { ...FROM_FILE, steps: LEDGER });
  project.writeAll({ 'p.env': 'tag=v2', online: '' });
  await project.exits(0, 'run', 'r.lua', '--continue', '-P', 'p.env');
  assert.deepEqual(project.lines('paid'), ['v1', 'v2']);
});

testIn(CHECKOUTS, 'run --continue follows a corrected env(), and starts no second run for a changed variable', async (t) => {
  const project = await failed(t, { params: VARIABLE, env: { TAG: 'v1', BUILD: '-1' }, steps: `env('BUILD', '') ${LEDGER}` });
  await change(project, { env: { BUILD: '-2' } });
  await project.exits(1, 'run', 'r.lua', '--continue');
  await change(project, { script: 'touch online', env: { TAG: 'v2' } });
  assert.match(await project.exits(12, 'run', 'r.lua', '--continue'), /RB0108/);
  await project.exits(0, 'run', 'r.lua', '--continue', '--keep', 'tag');
  assert.deepEqual(project.lines('paid'), ['v1-2']);
});

test('--once-for of a successful run ignores a changed variable', async (t) => {
  const flags = ['--once-for', '1', '-p', 'n=1'];
  const project = await failed(t, { params: `${VARIABLE}, n = param.integer {}`, flags });
  project.write('online', '');
  await project.exits(0, 'run', 'r.lua', ...flags);
  project.env.TAG = 'v2';
  assert.match(await project.exits(0, 'run', 'r.lua', ...flags), /Nothing to do/);
});

test("a called recipe's changed variable asks, and --keep holds", async (t) => {
  const project = await failed(t, {
    params: '',
    env: { TAG: 'v1' },
    steps: "run_recipe './child.lua'",
    files: {
      'child.lua': `local p = recipe { params = { ${VARIABLE} } } local fs = require 'fs'
        local function verify() assert(fs.exists 'online', 'offline') end step('first', function() end) ${DEPLOY}`,
    },
  });
  project.env.TAG = 'v2';
  await project.follow(1, /runbook resume \S+ --keep child\/tag/.exec(await project.exits(12, 'resume'))[0]);
  project.write('online', '');
  await project.exits(0, 'resume');
  assert.equal(project.read('live'), 'v1');
});
