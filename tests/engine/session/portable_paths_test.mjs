// A run whose calls and results contain project paths is resumed at another path.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';

/** Runs runbook in a directory of the scratch project, and returns its output. */
async function exits(project, code, directory, ...args) {
  const ran = await project.start('sh', '-c', 'cd "$0" && "$@"', directory, runbook, ...args).ended;
  assert.equal(ran.code, code, `${args.join(' ')}\n${ran.output}`);
  return ran.output;
}

/** Writes a recipe. `did(text, options)` appends to the shared file `effects`; `need(file)` fails until that exists. */
function projectWith(t, body, directory = 'a') {
  const project = new Project(t);
  project.write(`${directory}/.git/HEAD`, '');
  project.write(`${directory}/sub/keep`, '');
  project.write(`${directory}/r.lua`, `local fs, process = require 'fs', require 'process'
    local p = recipe { params = { out = param.path { default = 'out' } } }
    local function did(text, options)
      local call = options or {}
      call[1], call[2], call[3], call[4] = 'sh', '-c', 'printf "%s\\\\n" "$0" >> "$HOME/effects"', text
      return process.run(call)
    end
    local function need(file) process.run { 'sh', '-c', 'test -e "$HOME/$0"', file, reads = true } end
    ${body.replaceAll('$TOP', project.root)}`);
  return project;
}

const effects = (project) => project.lines('effects').map((line) => line.replaceAll(project.root, '').replace(/runs\/.*/, 'runs'));

for (const [how, command, state] of [
  ['mv', 'mv FROM TO', []],
  ['cp -a', 'cp -a FROM TO', []],
  ['a fresh checkout with --state', 'cp -a FROM TO && rm -rf FROM TO/.runbook', ['--state', '../state']],
]) {
  test(`finished calls are not repeated after ${how}, twice`, async (t) => {
    const project = projectWith(t, `
      local temp = step('temp', function() return fs.temp() end)
      step('work', function()
        did('cwd', { cwd = 'sub', creates = 'never' })
        did('to=' .. p.out .. '.log') did('to=' .. p.out .. '.log')
        did(temp)
        need 'one'
        did('then ' .. p.out, { cwd = 'sub' })
        need 'two'
        fs.write(temp .. '/file', '')
        did('last ' .. p.out) did(temp .. '/file')
      end)`);
    await exits(project, 1, 'a', 'run', 'r.lua', ...state);
    await project.sh(`${command.replaceAll('FROM', 'a').replaceAll('TO', 'b')} && touch one`);
    await exits(project, 1, 'b', 'resume', '--accept-files', ...state);
    await project.sh(`${command.replaceAll('FROM', 'b').replaceAll('TO', 'c')} && touch two`);
    await exits(project, 0, 'c', 'resume', '--accept-files', ...state);
    const temp = (root) => (state.length > 0 ? '/state/runs' : `/${root}/.runbook/runs`);
    assert.deepEqual(effects(project), ['cwd', 'to=/a/out.log', 'to=/a/out.log', temp('a'), 'then /b/out', 'last /c/out', temp('c')]);
    for (const args of [['status', '@last', '-o', 'json'], ['show', '@last', 'work'], ['report', '@last']]) {
      await exits(project, 0, 'c', ...args, ...state);
    }
  });
}

test('the probe of an open call looks at the new location', async (t) => {
  const project = projectWith(t, `step('make', function()
    process.run { 'sh', '-c', 'echo made >> "$HOME/effects"; touch "$0"; kill -9 $PPID', p.out, creates = p.out }
    did('after ' .. p.out)
  end)`);
  await exits(project, 137, 'a', 'run', 'r.lua');
  await project.sh('mv a b');
  assert.match(await exits(project, 11, 'b', 'resume'), /\/b\/out exists/);
  await exits(project, 0, 'b', 'mark', '@last', 'make', 'call-done', '--reason', 'checked');
  await exits(project, 0, 'b', 'resume');
  assert.deepEqual(effects(project), ['made', 'after /b/out']);
});

test('a remote path that looks like the old or the new root is neither changed nor repeated', async (t) => {
  const project = projectWith(t, `step('work', function()
    for _, path in ipairs { p.out, '$TOP/a/out', '$TOP/b/out' } do did(path, { cwd = 'sub' }) end
    need 'one'
    did '$TOP/a/cache'
  end)`);
  await exits(project, 1, 'a', 'run', 'r.lua');
  await project.sh('mv a b && touch one');
  await exits(project, 0, 'b', 'resume');
  assert.deepEqual(effects(project), ['/a/out', '/a/out', '/b/out', '/a/cache']);
});

const RETURNS_PATH = `
  local built = step('build', { undo = function(result) did('undo ' .. result.file) end }, function()
    return { file = p.out .. '/x', text = 'see ' .. p.out, other = '$TOP/a2/x' }
  end)
  step('ship', function()
    did('first ' .. built.file)
    need 'one'
    did(table.concat({ built.file, built.text, built.other, p.out }, ' '))
  end)
  gate 'go'`;

for (const [choice, result, parameter] of [['new', 'b', 'b'], ['parameters', 'a', 'b'], ['old', 'a', 'a']]) {
  test(`a result in the old root needs a choice, which an undo remembers: --paths ${choice}`, async (t) => {
    const project = projectWith(t, RETURNS_PATH);
    await exits(project, 1, 'a', 'run', 'r.lua');
    await project.sh('cp -a a b && touch one');
    for (const command of [['resume'], ['undo', '@last', '--yes']]) {
      const asked = await exits(project, 12, 'b', ...command);
      assert.match(asked, /step "build": \S+\/a\/out\/x/);
      assert.ok(asked.includes(`--paths ${choice}`), asked);
    }
    await exits(project, 10, 'b', 'resume', '--paths', choice);
    await exits(project, 0, 'b', 'undo', '@last', '--yes');
    assert.deepEqual(effects(project),
      ['first /a/out/x', `/${result}/out/x see /a/out /a2/x /${parameter}/out`, `undo /${result}/out/x`]);
  });
}

test('paths that are table keys follow the project, and replace no other key', async (t) => {
  const project = projectWith(t, `
    local ids = step('create', function() return { [p.out] = 'id', ['$TOP/a/x'] = 'old', ['$TOP/b/x'] = 'new' } end)
    finally(function() did(('delete %s %s %s'):format(ids[p.out], ids['$TOP/a/x'], ids['$TOP/b/x'])) end)
    gate 'go'`);
  await exits(project, 10, 'a', 'run', 'r.lua');
  await project.sh('mv a b');
  assert.match(await exits(project, 12, 'b', 'resume', '--approve', 'go'), /step "create": \S+\/a\/out/);
  await exits(project, 0, 'b', 'resume', '--approve', 'go', '--paths', 'new');
  assert.deepEqual(effects(project), ['delete id old new']);
});

test('--paths new leaves later results alone, and --paths old reverts it', async (t) => {
  const project = projectWith(t, `local file = step('build', function() return p.out end)
    gate 'one'
    local remote = step('remote', function() return '$TOP/a/remote' end)
    gate 'two'
    step('use', function() did(file .. ' ' .. remote) need 'never' end)`);
  await exits(project, 10, 'a', 'run', 'r.lua');
  await project.sh('mv a b');
  await exits(project, 10, 'b', 'resume', '--paths', 'new', '--approve', 'one');
  await exits(project, 1, 'b', 'resume', '--paths', 'new', '--approve', 'two');
  await exits(project, 1, 'b', 'resume', '--paths', 'old', '--rerun', 'use');
  assert.deepEqual(effects(project), ['/b/out /a/remote', '/a/out /a/remote']);
});

test('items that are named after recorded paths do not run again, and a cancel is never blocked', async (t) => {
  const project = projectWith(t, `
    local paths = step('list', function() return { fs.temp(), p.out:gsub('out$', 'x') .. '' } end)
    each('visit', paths, function(path) did(path) end)
    gate 'go'`);
  await exits(project, 10, 'a', 'run', 'r.lua');
  await project.sh('cp -a a b && cp -a a c');
  assert.match(await exits(project, 12, 'b', 'resume', '--paths', 'new'), /would run again/);
  await exits(project, 0, 'b', 'resume', '--paths', 'old', '--approve', 'go');
  assert.match(await exits(project, 0, 'c', 'cancel', '@last'), /still refer to/);
  assert.deepEqual(effects(project), ['/a/.runbook/runs', '/a/x']);
});

test('a call that an edit has moved to another step is still recognised', async (t) => {
  const project = projectWith(t, `step('work', function() did(p.out) need 'one' end)`);
  await exits(project, 1, 'a', 'run', 'r.lua');
  await project.sh('mv a b');
  project.write('b/r.lua', project.read('b/r.lua').replace(`step('work', function() did(p.out)`,
    `step('first', function() did(p.out) end) step('work', function()`));
  assert.match(await exits(project, 12, 'b', 'resume', '--accept-changes'), /about to repeat a call/);
  assert.deepEqual(effects(project), ['/a/out']);
});

// Nested roots, roots that contain each other, and characters that JSON escapes.
for (const [from, to] of [['app', 'app/in'], ['app/in', 'app'], ['a "b', 'a "b2'], ['é%2F', 'x/é%2F']]) {
  test(`random text is never changed or repeated: from ${from} to ${to}, seed ${seed}`, async (t) => {
    const random = new Random(seed, from, to);
    const pieces = [`$TOP/${from}`, `$TOP/${to}`, '/', '2', ':', '\\', '"', ' ', '$root', '/.runbook/runs'];
    const texts = Array.from({ length: 25 }, () => [0, 1, 2].map(() => random.pick(...pieces)).join(''));
    const project = projectWith(t, `local texts = { ${texts.map((text) => JSON.stringify(text)).join(', ')} }
      local marked = step('mark', function()
        local all = {}
        for i, text in ipairs(texts) do all[i] = '>' .. text end
        return all
      end)
      step('work', function()
        for i, text in ipairs(texts) do did(text, { cwd = i % 2 == 0 and 'sub' or nil }) end
        need 'one'
        for _, text in ipairs(marked) do did(text) end
      end)`, from);
    await exits(project, 1, from, 'run', 'r.lua');
    await project.sh(`mv '${from}' moving && mkdir -p '${to}' && mv -T moving '${to}' && touch one`);
    await exits(project, 0, to, 'resume', '--paths', 'new');
    const expected = texts.map((text) => text.replaceAll('$TOP', project.root));
    assert.deepEqual(project.lines('effects'), [...expected, ...expected.map((text) => `>${text}`)]);
  });
}

test('the partial file of a failed idempotent command does not count as created after a move', async (t) => {
  const project = projectWith(t, `step('build', function()
    process.run { 'sh', '-c', 'echo half > made; test -e "$HOME/ready" && echo whole > made', creates = 'made', idempotent = true }
  end)`);
  await exits(project, 1, 'a', 'run', 'r.lua');
  await project.sh('mv a b; touch ready');
  await exits(project, 0, 'b', 'resume');
  assert.deepEqual(project.lines('b/made'), ['whole']);
});

for (const [source, items] of [
  ['the run directory', "setup(function() return fs.glob(temp .. '/*') end)"],
  ['the working directory', "setup(function() return process.run { 'pwd', reads = true }.text end):gsub('.+', '%0/al')"],
]) {
  test(`a step that is named after ${source} stops a moved run, which continues at its old path`, async (t) => {
    const project = projectWith(t, `
      local temp = step('temp', function() local d = fs.temp() fs.write(d .. '/al', '') return d end)
      local items = ${items}
      each('pay', type(items) == 'table' and items or { items }, function() did 'pay' end)
      step('wait', function() need 'ready' end)`);
    await exits(project, 1, 'a', 'run', 'r.lua');
    await project.sh('mv a b; touch ready');
    for (const flags of [[], ['--paths', 'new']]) {
      assert.match(await exits(project, 12, 'b', 'resume', ...flags), /contains an old path[^]*Move the project back/);
    }
    await project.sh('mv b a');
    await exits(project, 0, 'a', 'resume');
    assert.deepEqual(effects(project), ['pay']);
  });
}

test('the commands that a rejection suggests keep --until', async (t) => {
  const project = projectWith(t, `step('conf', function() fs.write('app.conf', 'x') end)
    step('stage', function() need 'ready' end)`);
  await exits(project, 1, 'a', 'run', 'r.lua');
  await project.sh('cp -a a b; rm b/app.conf');
  const commands = (await exits(project, 12, 'b', 'resume', '--until', 'stage')).match(/ {4}runbook resume .*/g);
  assert.equal(commands.length, 3);
  for (const command of commands) assert.match(command, /--until stage/);
});

test('--once-for does not guess the project of a run in a shared state directory', async (t) => {
  const project = projectWith(t, `step('pay', function() did 'pay' end)`);
  const night = (code, directory, value = 'monday') =>
    exits(project, code, directory, 'run', 'r.lua', '--once-for', value, '--state', project.path('state'));
  await project.sh('cp -a a second; cp -a a other; echo "log [[other]]" >> other/r.lua');
  await night(0, 'a');
  assert.match(await night(12, 'second'), /cannot tell whether that is the same project/);
  await project.sh('rm -rf a; mkdir a');
  assert.match(await night(0, 'second'), /Nothing to do/);
  await night(12, 'other');
  assert.deepEqual(effects(project), ['pay']);
  await night(0, 'other', 'other-monday');
  assert.deepEqual(effects(project), ['pay', 'pay']);
});

test('a worktree with another version of the recipe stops for the unfinished run', async (t) => {
  const project = projectWith(t, "step('check', function() need 'online' end)");
  project.env.RUNBOOK_STATE = project.path('state');
  await project.sh(`cd a; rm -r .git; git init -q; git remote add origin ../origin; git add -A; git -c user.name=a -c user.email=a@b commit -qm a
    git worktree add -q ../b; echo ' -- edited' >>../b/r.lua`);
  await exits(project, 1, 'a', 'run', 'r.lua', '--continue');
  assert.match(await exits(project, 12, 'b', 'run', 'r.lua', '--continue'), /RB1209.*unfinished, and belongs to \S*\/a, another clone/);
});

test('a second clone neither repeats nor silently continues a run in a shared state directory', async (t) => {
  const project = projectWith(t, `step('pay', { undo = function() end }, function() did 'pay' end)
    step('check', function() need 'online' end)`);
  project.env.RUNBOOK_STATE = project.path('state');
  project.write('a/.git/HEAD', 'a'.repeat(40));
  await project.sh('cp -a a b');
  await exits(project, 1, 'a', 'run', 'r.lua', '--continue');
  assert.match(await exits(project, 12, 'b', 'run', 'r.lua', '--continue'), /unfinished, and belongs to \S*\/a, another clone/);
  assert.match(await exits(project, 1, 'b', 'resume'), /executes in \S*\/a,/);
  project.write('b/.git/HEAD', 'b'.repeat(40));
  project.write('online', '');
  assert.match(await exits(project, 12, 'b', 'resume'), /at commit aaaaaaa, and not in this clone, which is at bbbbbbb/);
  assert.match(await exits(project, 12, 'b', 'undo', '@last'), /&& runbook undo /);
  await project.sh('mv a renamed');
  assert.match(await exits(project, 12, 'b', 'resume'), /RB1235/);
  await exits(project, 0, 'b', 'resume', '--accept-changes');
  assert.deepEqual(effects(project), ['pay']);
});

for (const [move, flags] of [['mv a b', []], ['cp -a a b && rm b/sub/made', ['--paths', 'old']]]) {
  test(`a step's own probe receives the path options that the call would use after ${move}`, async (t) => {
    const project = projectWith(t, `local function probe(calls)
        if fs.exists(calls[1].arguments.cwd .. '/made') then return outcome.done() end
        return outcome.not_done()
      end
      step('make', { probe = probe }, function()
        process.sh { 'echo made >> "$HOME/effects"; touch made; kill -9 $PPID', cwd = p.out }
      end)`);
    await exits(project, 137, 'a', 'run', 'r.lua', '-p', 'out=sub');
    await project.sh(move);
    await exits(project, 0, 'b', 'resume', ...flags);
    assert.deepEqual(effects(project), ['made']);
  });
}

test("a step's probe cannot prove with an old path that a call did not happen", async (t) => {
  const project = projectWith(t, `step('make', { probe = function() return outcome.not_done() end }, function()
    process.run { 'sh', '-c', 'echo made >> "$HOME/effects"; touch "$0"; kill -9 $PPID', p.out }
  end)`);
  await exits(project, 137, 'a', 'run', 'r.lua');
  await project.sh('mv a b');
  assert.match(await exits(project, 11, 'b', 'resume'), /arguments contain the old location/);
  assert.deepEqual(effects(project), ['made']);
});

test('a target may change by the location of the project, and by nothing else', async (t) => {
  const project = projectWith(t, "target(p.out, function() return { p.out, fs.read 'sub/keep' } end) gate 'go'");
  await exits(project, 10, 'a', 'run', 'r.lua');
  await project.sh('cp -a a c && echo other > c/sub/keep && mv a b');
  assert.match(await exits(project, 12, 'c', 'resume', '--approve', 'go'), /RB1209/);
  await exits(project, 0, 'b', 'resume', '--approve', 'go');
});

/** Runs `parent`, which calls child.lua, up to a gate in a/. Then moves the project to b/. */
async function movedWithChild(t, parent, child) {
  const project = projectWith(t, child);
  project.write('a/child.lua', project.read('a/r.lua').replace('recipe {', 'recipe { lock = function(p) return p.out end,'));
  project.write('a/r.lua', `${parent} gate 'go'`);
  await exits(project, 10, 'a', 'run', 'r.lua');
  await project.sh('mv a b');
  return project;
}

const CALL = "run_recipe 'child.lua'";
const CALL_WITH_PATH = "run_recipe('child.lua', { out = recipe { params = { out = param.path { default = 'out' } } }.out })";
const NAMED_ITEMS = "each('copy', { p.out }, function(path) did(path) end) finally(function() step('clean', function() did 'cleaned' end) end)";

for (const [command, expected] of [['cancel', ['made', 'cleaned']], ['undo', ['made', 'undone', 'cleaned']]]) {
  test(`${command} reaches a called recipe whose lock is a project path`, async (t) => {
    const project = await movedWithChild(t, CALL, `finally(function() step('clean', function() did 'cleaned' end) end)
      step('make', { undo = function() did 'undone' end }, function() did 'made' end)`);
    await exits(project, 0, 'b', command, '@last', ...(command === 'undo' ? ['--yes'] : []));
    assert.deepEqual(effects(project), expected);
  });
}

for (const [source, parent] of [['default', CALL], ['passed', CALL_WITH_PATH]]) {
  for (const command of [['resume', '--paths', 'old', '--approve', 'go'], ['cancel', '@last']]) {
    test(`${command.join(' ')} keeps the items that a called recipe names after a ${source} path`, async (t) => {
      const project = await movedWithChild(t, parent, NAMED_ITEMS);
      assert.match(await exits(project, 12, 'b', 'resume'), /--paths old/);
      await exits(project, 0, 'b', ...command);
      assert.deepEqual(effects(project), ['/a/out', 'cleaned']);
    });
  }
}

test('a renamed call of a recipe is recognized although its path argument has moved', async (t) => {
  const project = await movedWithChild(t, CALL_WITH_PATH, "step('make', function() did(p.out) end)");
  project.write('b/r.lua', project.read('b/r.lua').replace('.out })', ".out }, { name = 'renamed' })"));
  assert.match(await exits(project, 12, 'b', 'resume'), /--same renamed$/m);
  await exits(project, 0, 'b', 'resume', '--same', 'renamed', '--approve', 'go');
  assert.deepEqual(effects(project), ['/a/out']);
});

test("--paths parameters does not repeat a called recipe's items", async (t) => {
  const project = await movedWithChild(t, CALL, NAMED_ITEMS);
  assert.match(await exits(project, 0, 'b', 'resume', '--paths', 'parameters', '--approve', 'go'), /child\/out keeps its path/);
  assert.deepEqual(effects(project), ['/a/out', 'cleaned']);
});

test("a cancel cleans up at the new location although the caller's items are named after the old one", async (t) => {
  const items = "each('copy', { recipe { params = { file = param.path { default = 'r.lua' } } }.file }, function() end)";
  const project = await movedWithChild(t, `${items} ${CALL}`, "finally(function() step('clean', function() did(p.out) end) end)");
  assert.match(await exits(project, 0, 'b', 'cancel', '@last'), /warning: the name of step/);
  assert.deepEqual(effects(project), ['/b/out']);
});

test('a temporary directory that is passed to a called recipe has not changed by moving', async (t) => {
  const parent = "run_recipe('child.lua', { out = step('temp', function() return require('fs').temp() end) })";
  const project = await movedWithChild(t, parent, "step('make', function() did 'made' end)");
  await exits(project, 0, 'b', 'resume', '--paths', 'old', '--approve', 'go');
  assert.deepEqual(effects(project), ['made']);
});

for (const [from, to] of [['a', "bob's"], ["bob's", 'a']]) {
  test(`a quoted path is recognized after a move from ${from} to ${to}`, async (t) => {
    const project = projectWith(t, "step('work', function() did(process.quote(p.out)) need 'ready' end)", from);
    await exits(project, 1, from, 'run', 'r.lua');
    await project.sh(`mv "${from}" "${to}"; touch ready`);
    await exits(project, 0, to, 'resume');
    assert.equal(effects(project).length, 1);
  });
}

test('a resume in a second clone warns of its ignored recipe until the fix is copied', async (t) => {
  const project = projectWith(t, "step('check', function() need 'online' end)");
  const warning = /uses \S*\/a\/r.lua, and ignores the different \S*\/b\/r.lua/;
  project.env.RUNBOOK_STATE = project.path('state');
  await project.sh('cp -a a b');
  await exits(project, 1, 'a', 'run', 'r.lua');
  assert.doesNotMatch(await exits(project, 1, 'b', 'resume'), warning);
  await project.sh(`echo " step('added', function() end)" >>b/r.lua`);
  assert.match(await exits(project, 1, 'b', 'resume'), warning);
  await project.sh('cp b/r.lua a; touch online');
  assert.doesNotMatch(await exits(project, 0, 'b', 'resume'), warning);
});
