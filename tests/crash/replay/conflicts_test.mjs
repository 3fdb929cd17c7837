// Steps whose new attempt has a conflict. The resume stops, and --reuse leaves the files `reused`.
// With --repeat, it ends with `repeatedExit` (default: 0), and leaves the files `repeated`.

import { sampledTest as test } from '../../support/share.mjs';
import { asks, assertFiles, create, exits, failAndRepair, reuseAll } from './session.mjs';

const INVOICES = { 'due/jan': '', 'due/mar': '' };

const CHANGED_READS = {
  'scale down, migrate, scale back': {
    files: { replicas: '3' },
    body: `local n = query 'cat replicas' idempotent 'echo 0 >replicas' finish() idempotent('echo ' .. n .. ' >replicas')`,
    reused: { replicas: '3' }, repeated: { replicas: '0' },
  },
  'a counter in the state': {
    body: `state.put('n', (state.get 'n' or 0) + 1) verify() fs.write('out', tostring(state.get 'n'))`,
    reused: { out: '1' }, repeated: { out: '2' },
  },
  'a backup, a changelog entry and a reload': {
    files: { crt: 'old', log: 'v1' },
    body: `fs.copy('crt', 'bak') fs.write('log', 'v2 ' .. fs.read 'log')
      if fs.write('crt', 'new').changed then once 'test -e online; echo x >>reloads' end`,
    reused: { bak: 'old', log: 'v2 v1', reloads: 'x' }, repeated: { bak: 'old', log: 'v2 v2 v1', reloads: 'x' },
  },
  'a changelog that was edited between the attempts': {
    files: { log: 'v1\n' }, body: `fs.write('log', 'v2 ' .. fs.read 'log') verify()`, repair: 'echo edit >>log',
    reused: { log: 'v2 v1 edit' }, repeated: { log: 'v2 v2 v1 edit' },
  },
  'removing the oldest file': {
    files: INVOICES, body: `fs.remove('due/' .. fs.list('due')[1]) verify()`, reused: { 'due/mar': '' }, repeated: { 'due/mar': null },
  },
  'a blue/green switch': {
    files: { live: 'blue' }, body: `fs.write('live', fs.read 'live' == 'blue' and 'green' or 'blue') verify()`,
    reused: { live: 'green' }, repeated: { live: 'blue' },
  },
  'returning the old version': {
    files: { version: '1' },
    recipe: `local old = step('s', function() local v = fs.read 'version' fs.write('version', '2') verify() return v end)
      step('note', function() fs.write('old', old) end)`,
    reused: { old: '1' }, repeated: { old: '2' },
  },
  'fail if it exists, then create it': {
    body: `if fs.exists 'lock' then fail 'exists' end fs.write('lock', '') verify() fs.write('out', 'x')`,
    reused: { out: 'x' }, repeated: { out: null }, repeatedExit: 1,
  },
  'create and fill if missing': {
    body: `if not fs.exists 'db' then once 'mkdir db' once 'test -e online; echo x >db/schema' end`,
    reused: { 'db/schema': 'x' }, repeated: { 'db/schema': null },
  },
  'a read that has stopped failing': {
    body: `if not pcall(fs.read, 'key') then fs.write('key', 'x') verify() fs.write('out', 'x') end`,
    reused: { out: 'x' }, repeated: { out: null },
  },
  'a read that fails now': {
    files: { job: 'x' }, body: `local job = fs.read 'job' fs.remove 'job' verify() fs.write('out', job)`,
    reused: { out: 'x' }, repeated: { out: null }, repeatedExit: 1,
  },
  'a file that only a failed call has changed': {
    files: { n: '3' }, body: `local n = fs.read 'n' once 'echo 0 >n; test -e online' fs.write('n', n)`,
    reused: { n: '3' }, repeated: { n: '0' },
  },
  'a file that a killed call has changed': {
    files: { n: '3' }, body: `local n = fs.read 'n' idempotent 'echo 0 >n; test -e online || kill -9 $PPID' fs.write('n', n)`,
    exit: null, reused: { n: '3' }, repeated: { n: '0' },
  },
  'a file that a failed nested step has changed': {
    files: { n: '3' }, body: `local n = fs.read 'n' step('inner', function() fs.write('n', '0') verify() end) fs.write('n', n)`,
    reused: { n: '3' }, repeated: { n: '0' },
  },
  'a safety check whose result has changed outside': {
    files: { lag: '0' }, body: `if query 'cat lag' ~= '0' then fail 'lagging' end idempotent ': >paused' verify() once ': >promoted'`,
    repair: 'echo 9 >lag', reused: { promoted: '' }, repeated: { promoted: null }, repeatedExit: 1,
  },
  'a backup whose source was edited between the attempts': {
    files: { crt: 'old' }, body: `fs.copy('crt', 'bak') fs.write('crt', 'new') verify()`, repair: 'echo edited >crt',
    reused: { bak: 'old' }, repeated: { bak: 'edited' },
  },
  'equal payments from a shrinking list': {
    files: INVOICES,
    body: `for _, name in ipairs(fs.list 'due') do
      if name == 'mar' then verify() end once 'echo rent >>ledger' fs.remove('due/' .. name) end`,
    reused: { ledger: 'rent rent', 'due/mar': null }, repeated: { ledger: 'rent' },
  },
  'idempotency keys for a shrinking list': {
    files: INVOICES,
    body: `for _, name in ipairs(fs.list 'due') do
      if name == 'mar' then verify() end
      idempotent('if mkdir ' .. uuid() .. '; then echo ' .. name .. ' >>ledger; fi') fs.remove('due/' .. name) end`,
    reused: { ledger: 'jan mar' }, repeated: { ledger: 'jan' },
  },
  'a failed item that has left the list': {
    files: INVOICES,
    body: `each('pay', fs.list 'due', function(name) fs.remove('due/' .. name) verify() once('echo ' .. name .. ' >>ledger') end)`,
    reused: { ledger: 'jan mar' }, repeated: { ledger: 'mar' }, repeatedExit: 12,
  },
  'a timestamp in the arguments of a finished command': {
    body: `once('echo x >>ledger # ' .. query 'date +%s%N') verify()`, reused: { ledger: 'x' }, repeated: { ledger: 'x' }, repeatedExit: 11,
  },
  'random bytes in the arguments of a finished command': {
    body: `once('echo x >>ledger # ' .. require('crypto').random(16)) verify()`,
    reused: { ledger: 'x' }, repeated: { ledger: 'x' }, repeatedExit: 11,
  },
  '`changed`, after an idempotent command has finished': {
    body: `local written = fs.write('conf', 'x') idempotent 'true' verify() fs.write('out', tostring(written.changed))`,
    reused: { out: 'true' }, repeated: { out: 'false' },
  },
  '`changed`, after the attempt has ended with fail': {
    body: `local changed = fs.write('conf', 'x').changed
      if not fs.exists 'online' then fail 'offline' end fs.write('out', tostring(changed))`,
    reused: { out: 'true' }, repeated: { out: 'false' },
  },
};

const REPEATED_CHANGES = {
  'truncate, then load': {
    body: `idempotent ': >table' once 'echo rows >>table' verify()`, reused: { table: 'rows' }, repeated: { table: '' },
  },
  'truncate, then load in a nested step': {
    body: `idempotent ': >table' step('load', function() fs.write('table', 'rows') end) verify()`,
    reused: { table: 'rows' }, repeated: { table: '' },
  },
  'truncate, then load in a nested step that fails later': {
    body: `idempotent ': >table' step('load', function() once 'echo rows >>table' verify() end)`,
    reused: { table: 'rows' }, repeated: { table: '' },
  },
  'truncate with other arguments': {
    body: `idempotent ': >table # first' once 'echo rows >>table' verify()`, repair: 'sed -i s/first/second/ a.lua',
    reused: { table: 'rows' }, repeated: { table: '' },
  },
  'stop a service, then start it': {
    recipe: `local service = require 'service'
      local function start() service.start { 'tail', '-f', '--pid=${process.pid}', '/dev/null', name = 'app' } end
      step('boot', start)
      step('s', function() service.stop 'app' start() verify() end)
      step('end', function() fs.write('was_running', tostring(service.stop('app').stopped)) end)`,
    reused: { was_running: 'true' }, repeated: { was_running: 'false' },
  },
  'a build directory that was changed between the attempts': {
    body: `fs.remove('dist', { recursive = true }) once 'mkdir -p dist/bin; echo app >dist/bin/app' verify()`,
    repair: 'echo patch >>dist/bin/app', reused: { 'dist/bin/app': 'app patch' }, repeated: { 'dist/bin/app': null },
  },
  'a directory that was changed after the last finished item': {
    body: `fs.remove('dumps', { recursive = true }) fs.make_directory 'dumps'
      each('dump', { 'a', 'b' }, function(db) if db == 'b' then verify() end once(': >dumps/' .. db) end)`,
    repair: ': >dumps/stray', reused: { 'dumps/a': '', 'dumps/b': '' }, repeated: { 'dumps/a': null, 'dumps/b': '' },
  },
  'a read between a write and the command that edits the file': {
    body: `fs.write('conf', 'one ') verify 'conf' once 'echo two >>conf' verify()`, reused: { conf: 'one two' }, repeated: { conf: 'one ' },
  },
  'a write with other content before the command that edits the file': {
    body: `fs.write('conf', 'first ') once 'echo two >>conf' verify()`, repair: 'sed -i s/first/second/ a.lua',
    reused: { conf: 'first two' }, repeated: { conf: 'second ' },
  },
  'a command that removes a backup that would be kept': {
    files: { crt: 'old' }, body: `idempotent 'rm -f bak' fs.copy('crt', 'bak') fs.write('crt', 'new') verify()`,
    reused: { bak: 'old' }, repeated: { bak: 'new' },
  },
  'removing a backup that would be kept': {
    files: { crt: 'old' }, body: `fs.remove 'bak' fs.copy('crt', 'bak') fs.write('crt', 'new') verify()`,
    reused: { bak: 'old' }, repeated: { bak: 'new' },
  },
};

const CAUGHT_FAILURES = {
  'pay by card, or else by transfer': {
    body: `if not pcall(process.sh, 'test -e online; echo card >>ledger') then once 'echo transfer >>ledger' end verify()`,
    reused: { ledger: 'transfer' }, repeated: { ledger: 'transfer card' },
  },
  'upgrade, or else install': {
    body: `if not pcall(idempotent, 'test -e app; echo upgraded >app') then idempotent 'echo installed >app' end verify()`,
    reused: { app: 'installed' }, repeated: { app: 'upgraded' },
  },
};

const KINDS = { changed_read: CHANGED_READS, repeated_change: REPEATED_CHANGES, caught_failure: CAUGHT_FAILURES };

for (const [kind, situations] of Object.entries(KINDS)) {
  for (const [name, situation] of Object.entries(situations)) {
    test(`${name}: asks, and --reuse continues the earlier attempt`, async (t) => {
      const project = create(t, situation);
      await failAndRepair(project, situation);
      await reuseAll(project, await asks(project, kind));
      assertFiles(project, situation.reused);
    });

    test(`${name}: --repeat executes the calls again`, async (t) => {
      const project = create(t, situation);
      await failAndRepair(project, situation);
      await exits(project, situation.repeatedExit ?? 0, 'resume --repeat s');
      assertFiles(project, situation.repeated);
    });
  }
}

test("'repeat' does not retry a caught once call whose fallback used the same primitive", async (t) => {
  const situation = { body: `if not pcall(once, 'test -e online && echo card >>ledger') then once 'echo transfer >>ledger' end verify()` };
  const project = create(t, situation, 'repeat');
  await failAndRepair(project, situation);
  await reuseAll(project, await exits(project, 11, 'resume'));
  assertFiles(project, { ledger: 'transfer' });
});

test('a repeated read does not lead past a failed call unasked', async (t) => {
  const project = create(t, { body: `if not fs.exists 'copy' then once 'echo half >copy; test -e online' end` });
  await failAndRepair(project);
  await asks(project, 'changed_read');
});
