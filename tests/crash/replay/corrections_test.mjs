// Steps whose new attempt ends correctly without a question, even with on_replay = 'ask'.
import assert from 'node:assert/strict';

import { sampledTest as test } from '../../support/share.mjs';
import { assertFiles, create, exits, failAndRepair } from './session.mjs';

const BUILD = `fs.remove('dist', { recursive = true }) fs.make_directory 'dist' once 'echo app >dist/app; echo x >>builds'`;
const BUILT = { 'dist/app': 'app', builds: 'x' };
const EDIT = `fs.write('conf', 'host=unset') once 'sed -i s/unset/db1/ conf'`;
const BACKUP = `fs.remove('dumps', { recursive = true }) fs.make_directory 'dumps'
  each('dump', { 'a', 'b', 'c' }, { max_failures = 1 }, function(db) once('test ! -e ' .. db .. '.down; echo rows >dumps/' .. db) end)`;
const DUMPS = { 'dumps/a': 'rows', 'dumps/b': 'rows', 'dumps/c': 'rows' };
const PAYMENTS = (signal) => `for _, who in ipairs { 'ann', 'ben' } do
  local function paid() return fs.exists(who) and outcome.done() or outcome.not_done() end
  step('pay ' .. who, { probe = paid }, function() once('echo paid >>' .. who .. '; test -e online || { ${signal}; }') end)
end`;

const SITUATIONS = {
  'a directory that a finished command has filled is not removed again': { body: `${BUILD} finish()`, expected: BUILT },
  'the directory also survives if the step has added a file': { body: `${BUILD} fs.write('dist/version', '1') finish()`, expected: BUILT },
  'the directory also survives kill -9': { body: `${BUILD} idempotent 'test -e online || kill -9 $PPID'`, exit: null, expected: BUILT },
  'the directory also survives Ctrl-C': {
    body: `${BUILD} query 'test -e online || { kill -INT $PPID; exec sleep 600; }'`, exit: 130, expected: BUILT,
  },
  'a written file keeps the edit of a finished command': { body: `${EDIT} verify()`, expected: { conf: 'host=db1' } },
  'a written file keeps an edit in place that leaves its size': {
    body: `fs.write('./conf', 'aaa') once 'printf bbb >conf' verify()`, expected: { conf: 'bbb' },
  },
  'a copied file keeps the edit of a finished command': {
    files: { template: 'one\n' }, body: `fs.copy('template', 'conf') once 'echo two >>conf' verify()`, expected: { conf: 'one two' },
  },
  'a key keeps the value that a finished nested step has set': {
    body: `state.put('k', 'begun') step('inner', function() state.put('k', 'done') end) verify() fs.write('out', state.get 'k')`,
    expected: { out: 'done' },
  },
  'a backup is not overwritten with the new content': {
    files: { crt: 'old' }, body: `fs.copy('crt', 'bak') fs.write('crt', 'new') finish()`, expected: { crt: 'new', bak: 'old' },
  },
  'a copy is kept after its source was removed': {
    files: { from: 'x' }, body: `fs.copy('from', 'to') fs.remove 'from' finish()`, expected: { from: null, to: 'x' },
  },
  'a temporary directory keeps its path, and what a finished command put there': {
    body: `local dir = fs.temp() process.sh { 'echo app >>app', cwd = dir } process.run { 'cp', dir .. '/app', 'out/' }`,
    repair: 'mkdir out', expected: { 'out/app': 'app' },
  },
  'a temporary directory is emptied of what a failed command left': {
    body: `local dir = fs.temp() once('echo x >>' .. dir .. '/f; test -e online; cp ' .. dir .. '/f out')`, expected: { out: 'x' },
  },
  'a temporary directory keeps its path for a finished command that only read it': {
    body: `local dir = fs.temp() fs.write(dir .. '/f', 'x') once('cat ' .. dir .. '/f >>ledger') verify()`, expected: { ledger: 'x' },
  },
  'a temporary directory keeps the path that a finished nested step has returned': {
    body: `local dir = fs.temp() local file = step('name', function() return dir .. '/f' end)
      fs.write(dir .. '/f', fs.exists 'online' and 'new' or 'old') verify() fs.copy(file, 'out')`,
    expected: { out: 'new' },
  },
  'a copy from a temporary directory keeps what a finished command has added': {
    body: `local dir = fs.temp() fs.write(dir .. '/f', 'one\\n') fs.copy(dir .. '/f', 'conf') once 'echo two >>conf' verify()`,
    expected: { conf: 'one two' },
  },
  'two temporary directories stay apart': {
    body: `local a, b = fs.temp(), fs.temp() once('echo a >' .. a .. '/f; echo b >' .. b .. '/f')
      verify() fs.write('out', fs.read(a .. '/f') .. fs.read(b .. '/f'))`,
    expected: { out: 'a b' },
  },
  '`changed` stays true': {
    body: `if fs.write('conf', 'x').changed then once 'test -e online; echo x >>reloads' end`, expected: { reloads: 'x' },
  },
  '`changed` stays true after an adjacent file change': {
    body: `local a, b = fs.write('a', 'x'), fs.write('b', 'x') if a.changed and b.changed then once 'test -e online; echo x >>reloads' end`,
    expected: { reloads: 'x' },
  },
  '`removed` stays true': {
    files: { conf: '' }, body: `if fs.remove('conf').removed then once 'test -e online; echo x >>reloads' end`, expected: { reloads: 'x' },
  },
  'a `changed` that is not used is no conflict': {
    body: `local size = fs.write('conf', 'x').size idempotent 'true' verify() fs.write('out', tostring(size))`, expected: { out: '1' },
  },
  '--retry-failed keeps the work of the finished items': {
    files: { 'b.down': '' }, body: BACKUP, repair: 'rm b.down', resume: 'resume @last --retry-failed', expected: DUMPS,
  },
  '--rerun of one item keeps the work of the others': { body: BACKUP, exit: 0, resume: 'resume @last --rerun s/dump/a', expected: DUMPS },
  'an edit survives a gate': {
    recipe: `each('host', { 'a' }, function() ${EDIT} gate 'go' end)`,
    exit: 10, resume: 'resume --approve host/a/go', expected: { conf: 'host=db1' },
  },
  'a failure that was caught and raised again is retried': {
    body: `local ok, problem = pcall(process.sh, 'test -e online; echo card >>ledger')
      if not ok then once 'echo alert >>ledger' error(problem) end`,
    expected: { ledger: 'alert card' },
  },
  'a retried call is not taken for the call that handled its failure': {
    body: `local ok, problem = pcall(once, 'test -e online; echo card >>ledger')
      if not ok then once 'echo alert >>ledger' error(problem) end`,
    expected: { ledger: 'alert card' },
  },
  'a caught failure that no side effect followed is retried': {
    body: `pcall(once, 'test -e online; echo card >>ledger') verify()`, expected: { ledger: 'card' },
  },
  'an identical change to a file or key that only the step has changed is repeated': {
    body: `fs.write('conf', 'x') state.put('k', 1) fs.make_directory 'd' once 'echo x >>ledger' verify()`,
    expected: { conf: 'x', ledger: 'x' },
  },
  'an idempotent command is repeated if no finished once call followed it': {
    body: `once 'echo x >>ledger' idempotent 'echo x >>calls' finish()`, expected: { ledger: 'x', calls: 'x x' },
  },
  'a nested step writes a file again that its enclosing step has just rewritten': {
    body: `fs.write('conf', 'outer') step('inner', function() fs.write('conf', 'inner') verify() end)`, expected: { conf: 'inner' },
  },
  'a nested step that only reads causes no conflict': {
    body: `idempotent 'echo x >>calls' step('inner', function() query 'true' end) verify()`, expected: { calls: 'x x' },
  },
  'a read that no side effect followed returns the present result': {
    files: { lag: '9' }, body: `once 'true' local lag = query 'cat lag' verify() fs.write('out', lag)`,
    repair: 'echo 0 >lag', expected: { out: '0' },
  },
  'a corrected template is read again': {
    files: { template: 'bad' }, body: `fs.write('conf', fs.read 'template') once 'grep good conf'`,
    repair: 'echo good >template', expected: { conf: 'good' },
  },
  'a corrected source is copied again': {
    files: { template: 'bad' }, body: `fs.copy('template', 'conf') once 'grep good conf'`,
    repair: 'echo good >template', expected: { conf: 'good' },
  },
  'a file that this attempt has rewritten is read again': {
    files: { template: 'bad' }, body: `fs.write('conf', fs.read 'template') fs.write('conf', fs.read 'conf' .. '!') finish()`,
    repair: 'printf good >template', expected: { conf: 'good!' },
  },
  'a read that only takes longer has not changed': {
    body: `fs.write('out', query 'test ! -e online || sleep 0.02; echo same') finish()`, expected: { out: 'same' },
  },
  'a step with reads = true repeats its commands': {
    files: { health: 'bad' }, options: `reads = true, retry = { attempts = 3, initial = '1ms' }`,
    body: `if once('cat health; echo x >>calls').text ~= 'ok' then fail { 'unhealthy', transient = true } end`,
    repair: 'echo ok >health', expected: { calls: 'x x x x' },
  },
  'a step that its probe has settled after a kill is not taken for a renamed one': {
    recipe: PAYMENTS('kill -9 $PPID'), exit: null, expected: { ann: 'paid', ben: 'paid' },
  },
  'a step that its probe has settled after Ctrl-C is not taken for a renamed one': {
    recipe: PAYMENTS('kill -INT $PPID; exec sleep 600'), exit: 130, expected: { ann: 'paid', ben: 'paid' },
  },
};

for (const [name, situation] of Object.entries(SITUATIONS)) {
  test(name, async (t) => {
    const project = create(t, situation);
    await failAndRepair(project, situation);
    assert.deepEqual((await exits(project, 0, situation.resume ?? 'resume')).warnings, []);
    assertFiles(project, situation.expected);
  });
}

test('a retry is corrected without the option, and without a warning', async (t) => {
  const options = `retry = { initial = '1ms', on = { 'RB0612' } }`;
  const project = create(t, { options, body: `${BUILD} query 'test -e tried || { : >tried; false; }'` });
  assert.deepEqual((await exits(project, 0, 'run a.lua')).warnings, []);
  assertFiles(project, BUILT);
});

for (const onReplay of [undefined, 'repeat']) {
  test(`undo reaches nested steps without repeating the calls before them (on_replay: ${onReplay})`, async (t) => {
    const files = {
      name: 'app',
      'child.lua': `step('add', { undo = function() require('fs').remove 'added' end }, function() require('fs').write('added', '') end)`,
    };
    const recipe = `each('host', { 'a', 'b' }, function(host)
      fs.make_directory(host)
      idempotent 'echo x >>calls'
      local path = host .. '/' .. query 'cat name'
      step('install', { undo = function() fs.remove(path) end }, function() fs.write(path, 'x') end)
      run_recipe 'child.lua'
    end)`;
    const project = create(t, { files, recipe }, onReplay);
    await exits(project, 0, 'run a.lua');
    project.write('name', 'other');
    await exits(project, 0, 'undo @last --yes');
    assertFiles(project, { 'a/app': null, 'b/app': null, added: null, calls: 'x x' });
  });
}

test('undo gets the temporary directory of the last attempt', async (t) => {
  const situation = {
    files: { n: '1' },
    body: `fs.write('n', fs.read 'n' .. '1')
      local directory = fs.temp()
      verify()
      step('use', { undo = function() fs.write('undone', directory) end }, function() fs.write('used', directory) end)`,
  };
  const project = create(t, situation, 'repeat');
  await failAndRepair(project, situation);
  await exits(project, 0, 'resume');
  await exits(project, 0, 'undo @last --yes');
  assert.equal(project.read('undone'), project.read('used'));
});
