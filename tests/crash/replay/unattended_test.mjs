// Recipes that rely on a new attempt executing its calls again. Unless that is harmless, they stop with a question.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { assertFiles, create, exits, failAndRepair, session } from './session.mjs';

const RETRY = `retry = { attempts = 5, initial = '1ms' }`;

const rolledBack = (check) => ({
  body: `fs.write('conf', 'new') local ok, problem = pcall(${check}) if not ok then once 'echo old >conf' error(problem) end`,
  expected: { conf: 'new' },
});

const PAY = `once 'echo x >>ledger'`;
const ALERT = `fs.write('logs', query 'ls') once 'echo x >>alerts'`;
const PAID_ONCE = { ledger: 'x', alerts: 'x' };

const RESUMED = {
  'a step that collected logs, sent an alert and raised its error again continues': {
    body: `${PAY} local ok, problem = pcall(verify) if not ok then ${ALERT} error(problem, 0) end`, expected: PAID_ONCE,
  },
  'a run continues after an alert in a step of its own': {
    recipe: `step('pay', function() ${PAY} end) local ok, problem = pcall(step, 'check', function() verify() end)
      if not ok then step('alert', function() ${ALERT} end) error(problem, 0) end`,
    expected: PAID_ONCE,
  },
  'a run continues after an alert in on_fail': {
    recipe: `on_fail(function() ${ALERT} end) step('pay', function() ${PAY} verify() end)`, expected: PAID_ONCE,
  },
  'a change that was rolled back after a wait is made again': rolledBack(`wait_until, 'w', { timeout = '1ms' }, function() return fs.exists 'online' end`),
  'a change that was rolled back after a loop is made again': rolledBack(`each, 'e', { 'online' }, function(file) verify(file) end`),
  'a change that was rolled back after a failed copy is made again': rolledBack(`fs.copy, 'online', 'copy'`),
  'a change that was rolled back because of an earlier read is made again': {
    body: `local ok = fs.exists 'online' fs.write('conf', 'new') if not ok then once 'echo old >conf' fail 'offline' end`, expected: { conf: 'new' },
  },
  'an assertion that a file was up to date passes the second time': { body: `assert(not fs.write('f', 'x').changed)`, expected: { f: 'x' } },
  'a repeated swap of two files loses neither': {
    files: { a: 'A', b: 'B' }, body: `fs.copy('a', 't') fs.copy('b', 'a') fs.copy('t', 'b') fs.remove 't' verify()`, expected: { a: 'A', b: 'B' },
  },
  'a temporary directory that the step has removed is created again': {
    isHarmless: true,
    body: `local d = fs.temp() fs.write(d .. '/f', 'x') step('n', function() once('cd ' .. d .. '; cp f g') end)
      fs.remove(d, { recursive = true }) verify() fs.write('done', 'x')`,
    expected: { done: 'x' },
  },
  'an item does not get the temporary directory of a finished item': {
    body: `for _, n in ipairs { 'a', 'b' } do if not fs.exists(n) then local d = fs.temp()
      step(n, function() fs.write(d .. '/' .. n, '') if n == 'b' then verify() end fs.write(n, table.concat(fs.list(d))) end) end end`,
    expected: { a: 'a', b: 'b' },
  },
  'a precondition is checked again': {
    files: { lag: '0' },
    body: `if query 'cat lag' ~= '0' then return end idempotent ': >paused' verify() once ': >promoted'`,
    repair: 'echo 9 >lag', expected: { promoted: null },
  },
  'a corrected template is used': {
    files: { template: 'bad' }, body: `fs.write('conf', fs.read 'template') once 'echo x >>notices' once 'grep good conf'`,
    repair: 'echo good >template', expected: { conf: 'good', notices: 'x' },
  },
  'an expired token is replaced': {
    files: { token: 'first' },
    body: `local token = query 'cat token' idempotent('grep ' .. token .. ' token') verify() once('grep ' .. token .. ' token >out')`,
    repair: 'echo second >token', expected: { out: 'second' },
  },
  'writes are paused again': {
    body: `idempotent ': >paused' once 'echo x >>dumps' verify() once 'rm paused'`, repair: 'rm paused', expected: { dumps: 'x' },
  },
  'a file that is validated and then moved is written again': {
    body: `fs.write('new', 'x') verify 'new' once 'mv new conf' verify()`, expected: { conf: 'x' },
  },
  'a file that an idempotent command needs before it is moved is written again': {
    body: `fs.write('new', 'x') idempotent 'chmod 600 new' once 'mv new conf' verify()`, expected: { conf: 'x' },
  },
  'a file that was removed between the attempts is written again': {
    isHarmless: true,
    body: `fs.write('conf', 'x') once 'true' verify()`, repair: 'rm conf', expected: { conf: 'x' },
  },
  'a service is not restarted again for an unchanged file': {
    body: `if fs.write('conf', 'x').changed then idempotent 'echo x >>restarts' end verify()`, expected: { restarts: 'x' },
  },
  'a check for generated files passes the second time': {
    body: `if fs.write('generated', 'x').changed then fail 'it was out of date' end`, expected: { generated: 'x' },
  },
  'every host is tried again': {
    body: `for _, host in ipairs { 'a', 'b' } do pcall(idempotent, 'test ' .. host .. ' = b -o -e online; : >' .. host) end verify 'a'`,
    expected: { a: '', b: '' },
  },
  'a caught once call is tried again': {
    body: `pcall(once, 'echo x >>a') pcall(once, 'test -e online; echo x >>b') fs.write('tried', '') verify 'b'`,
    expected: { a: 'x', b: 'x' },
  },
  'something that is missing is created once': {
    body: `if not fs.exists 'db' then once 'mkdir db; echo x >>creations' end verify()`, expected: { creations: 'x' },
  },
  'a temporary directory starts empty': {
    isHarmless: true,
    body: `local dir = fs.temp() idempotent('mkdir ' .. dir .. '/work') verify() fs.write('out', 'x')`, expected: { out: 'x' },
  },
  'a backup that was restored and corrected is taken again': {
    files: { conf: 'old' }, body: `fs.copy('conf', 'bak') fs.write('conf', 'new') verify()`,
    repair: 'rm bak; echo corrected >conf', expected: { bak: 'corrected', conf: 'new' },
  },
  'a change that the step has rolled back is made again': {
    isHarmless: true,
    files: { conf: 'old' },
    body: `fs.copy('conf', 'bak') fs.write('conf', 'new')
      local ok, problem = pcall(verify) if not ok then fs.copy('bak', 'conf') error(problem) end`,
    expected: { bak: 'old', conf: 'new' },
  },
  'a change that a command has rolled back after a failure is made again': {
    body: `fs.write('conf', 'new') local ok, problem = pcall(finish) if not ok then process.sh 'echo old >conf' error(problem) end`,
    expected: { conf: 'new' },
  },
  'a host is drained and upgraded before a gate': {
    body: `idempotent ': >drained' once 'echo x >>upgrades' gate 'go' idempotent 'rm -f drained'`,
    exit: 10, resume: 'resume --approve s/go', expected: { upgrades: 'x', drained: null },
  },
};

const RETRIED = {
  'compare-and-swap succeeds after another writer has won': {
    files: { version: '1' },
    body: `local seen = query 'cat version'
      local swap = 'if mkdir raced; then echo 5 >version; fi; grep ' .. seen .. ' version; echo ' .. (seen + 1) .. ' >version'
      if not pcall(once, swap) then fail { 'lost the race', transient = true } end`,
    expected: { version: '6' },
  },
  'attempts are counted in a file': {
    body: `local n = (fs.exists 'n' and tonumber(fs.read 'n') or 0) + 1 fs.write('n', tostring(n))
      if n < 3 then fail { 'again', transient = true } end`,
    expected: { n: '3' },
  },
  'attempts are counted in the state': {
    body: `local n = state.put('n', (state.get 'n' or 0) + 1) if n < 3 then fail { 'again', transient = true } end fs.write('n', tostring(n))`,
    expected: { n: '3' },
  },
};

/** Answers each question with --repeat, or with --reuse if it takes a reaction for a rollback. The run must then succeed. */
async function repeatAll(project, question) {
  let ended = question;
  for (let answers = 0; ended.conflict && answers < 10; answers++) {
    ended = await session(project, ['resume', ended.conflict === 'rollback' ? '--reuse' : '--repeat', ended.error.path]);
  }
  assert.equal(ended.code, 0, ended.report);
}

for (const [name, situation] of Object.entries(RESUMED)) {
  test(`${situation.isHarmless ? 'without' : 'after'} a question, ${name}`, async (t) => {
    const project = create(t, situation);
    await failAndRepair(project, situation);
    await repeatAll(project, await exits(project, situation.isHarmless ? 0 : 11, situation.resume ?? 'resume'));
    assertFiles(project, situation.expected);
  });
}

for (const [name, situation] of Object.entries(RETRIED)) {
  test(`after the question of a retry, ${name}`, async (t) => {
    const project = create(t, { ...situation, options: RETRY });
    await repeatAll(project, await exits(project, 11, 'run a.lua'));
    assertFiles(project, situation.expected);
  });
}
