// The output of running commands, at a terminal and with a reader that does not read.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { Project, runbook, top } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { waitUntil } from '../../support/wait.mjs';

/** In the project's scripts, `hold NAME` waits for that file. */
function projectWith(t, steps, env = {}) {
  const project = new Project(t, { TOKEN: 'zq81-hidden-value', ...env });
  project.write('r.lua', `local sh = require('process').sh\n${steps}`);
  project.install('hold', 'until [ -e "$1" ]; do sleep 0.05; done');
  return project;
}

async function shows(terminal, pattern) {
  let screen;
  await waitUntil(() => pattern.test((screen = terminal.screen)), { describe: () => `${pattern}\n${screen.trimEnd()}` });
  return screen;
}

const inTree = (project, ...flags) => new TerminalRun(project, ['run', 'r.lua', ...flags], 'tree');

/** Starts a verbose run whose output is copied to `out` once the file `read` exists. */
const withStalledReader = (project) => project.start('sh', '-c', '"$0" run r.lua -v 2>&1 | { hold read; cat >out; }', runbook);

describe('live output', { concurrency: 4 }, () => {
  test('the window wraps a URL and replaces progress, and the last lines stay', async (t) => {
    const project = projectWith(t, String.raw`step('login', function()
      sh [[ seq -f n%g 30; printf 'https://x/%0200d\n10%%\r' 7; hold a; printf '50%%\r'; hold b; echo 100% ]] end)`);
    const terminal = inTree(project);
    await shows(terminal, /n30\n.*https:\/\/x\/0{199}7\n.*10%/);
    terminal.tmux('resize-window', '-x', '80');
    project.write('a', '');
    assert.doesNotMatch(await shows(terminal, /50%/), /10%/);
    project.write('b', '');
    const screen = await shows(terminal, /exit 0/);
    assert.match(screen, /login.*\n.*27 earlier lines omitted.*\n.*n28\n.*n29\n.*n30\n.*0{199}7\n.*100%\n.*is done/);
    assert.doesNotMatch(screen, /n27|50%/);
  });

  for (const flags of [['tree'], ['tree', '-v'], ['plain', '-v']]) {
    test(`no piece of a secret is written, with ${flags.join(' ')}`, async (t) => {
      const project = projectWith(t, String.raw`secret('token', { env = 'TOKEN' })
        step('a', function() sh [[ hold start
          printf 'plain=zq81-hid'; printf 'color=zq\033[1m81-hid' >&2; hold rest
          echo den-value; echo den-value >&2 ]] end)`);
      const terminal = new TerminalRun(project, ['run', 'r.lua', ...flags.slice(1)], flags[0]);
      terminal.tmux('pipe-pane', `cat >${project.path('bytes')}`);
      project.write('start', '');
      await shows(terminal, /plain=[^]*color=|color=[^]*plain=/);
      project.write('rest', '');
      await waitUntil(() => project.read('bytes').includes('exit 0'));
      assert.match(project.read('bytes'), /plain=\[secret token\]/);
      assert.match(project.read('bytes'), /color=\[secret token\]/);
      assert.doesNotMatch(project.read('bytes'), /zq|81-hid|den-value/);
    });
  }

  test('stdout that the recipe uses does not stay, even after a failure', async (t) => {
    const project = projectWith(t, `local git = require 'git'
      step('slow', function() local result = sh 'cat token; hold go' sh 'echo kept1' return #result.text end)
      step('stdout', function() return #sh('cat token; echo kept2 >&2').stdout end)
      step('returned', function() return { sh 'cat token' } end)
      step('decoded', function() sh { 'cat token', decode = 'lines' } end)
      step('saved', function() sh { 'cat token', stdout_file = 'copy' } end)
      step('copied', function() for _ in pairs(sh 'cat token') do end end)
      step('changed', function() local result = sh 'cat token' result.x = 1 return #result.text end)
      step('caught', function() pcall(sh, 'cat token; false') end)
      step('status', function() return sh('echo kept3').code end)
      step('module', function()
        git.run { '-c', 'alias.x=!echo kept4', 'x' }
        return #git.run { '-c', 'alias.x=!cat token', 'x' }.text
      end)
      step('fails', function() sh 'echo kept5' fail('length ' .. #sh('cat token').text) end)`);
    project.write('token', 'undeclared\n');
    const terminal = inTree(project);
    await shows(terminal, /undeclared/);
    project.write('go', '');
    const screen = await shows(terminal, /exit 1/);
    assert.doesNotMatch(screen, /undeclared/);
    assert.deepEqual(screen.match(/kept\d$/gm), ['kept1', 'kept2', 'kept3', 'kept4', 'kept5'], screen);
  });

  test('a command on another host follows the same rules', async (t) => {
    const project = projectWith(t, `local web = require('ssh').host 'web'
      step('own', function() web:sh 'echo kept1' web:sh 'printf Waiting; hold go; echo; echo kept2' end)
      step('read', function() return #web:sh('echo undeclared | tee file').text + #web:read 'file' end)
      step('decoded', function() web:run { 'cat', 'file', decode = 'lines', reads = true } end)`);
    project.write('bin/ssh', readFileSync(`${top}/tests/modules/ssh/stand_in/ssh`), 0o755);
    project.write('bin/recorded', project.root);
    const terminal = inTree(project);
    await shows(terminal, /Waiting/);
    project.write('bin/hosts/web/go', '');
    const screen = await shows(terminal, /exit 0/);
    assert.deepEqual(screen.match(/(?<=^ {2}[|│] ).*/gm), ['kept1', 'Waiting', 'kept2'], screen);
  });

  test('an item is shown as it was written, while it runs and afterwards', async (t) => {
    const project = projectWith(t, "each('load', { 'data/a.csv' }, function() sh 'echo loading; hold a' end)");
    const terminal = inTree(project);
    assert.match(await shows(terminal, /loading/), /data\/a\.csv/);
    project.write('a', '');
    assert.doesNotMatch(await shows(terminal, /exit 0/), /%2F/);
  });

  test('plain output names an item in the same way in every line', async (t) => {
    const project = projectWith(t, `step('50%2F', function() log 'literal' end)
      each('load', { 'data/a.csv' }, function() log 'loading' sh { 'test -e ready', reads = true } end)`);
    const first = await project.exits(1, 'run', 'r.lua');
    assert.match(first, /log +50%2F: literal/);
    assert.match(first, /log +load\/data\/a\.csv: loading/);
    project.write('ready', '');
    assert.match(await project.exits(0, 'resume'), /next +load\/data\/a\.csv/);
  });

  test('a long loop keeps the output of ten items, and CI keeps none', async (t) => {
    const loop = `each('item', { ${[...'abcdefghijkl'].map((name) => `'${name}'`)} }, function() sh 'echo printed' end)`;
    assert.equal((await shows(inTree(projectWith(t, loop)), /exit 0/)).match(/printed/g).length, 10);
    assert.doesNotMatch(await shows(inTree(projectWith(t, loop, { CI: '1' })), /exit 0/), /printed/);
  });

  for (const format of ['tree', 'plain']) {
    test(`a gate shows the previous step's log after a resume, and accepts y, with ${format}`, async (t) => {
      const project = projectWith(t, `step('first', function() sh 'echo other' end)
        step('diff', function() return sh 'seq -f n%g 40' end) gate 'apply'`);
      await project.exits(10, 'run', 'r.lua');
      const terminal = new TerminalRun(project, ['resume'], format);
      await terminal.answer(/\[o\]utput +show all output of "diff"/, 'o');
      await shows(terminal, /^n1\n(n\d+\n){39}[^]*your choice/m);
      terminal.press('y', 'Enter');
      await shows(terminal, /exit 0/);
    });
  }

  test('a stalled reader does not delay a timeout, and later gets every line in order', async (t) => {
    const project = projectWith(t, `step('a', function() sh 'seq -f %099.0f 80000' end)
      step('b', function() pcall(sh, { 'echo last; sleep 600', timeout = '50ms', reads = true }) sh 'touch read' end)`);
    await withStalledReader(project).ended;
    const lines = project.lines('out');
    const first = lines.findIndex((line) => line.startsWith('  |'));
    assert.ok(lines.slice(first, first + 80000).every((line, index) => Number(line.slice(4)) === index + 1));
    assert.match(lines[first + 80000], /ok +a/);
  });

  test('Ctrl-C ends the command despite a stalled reader, and the omitted output is reported', async (t) => {
    const project = projectWith(t, `step('a', function()
      sh { 'seq -f %099.0f 80000; kill -INT $PPID; hold never', reads = true } end)`);
    const session = withStalledReader(project);
    await waitUntil(async () => /interrupted/.test((await project.runbook('runs')).output));
    project.write('read', '');
    await session.ended;
    const output = project.read('out');
    assert.ok(output.includes('output omitted') || output.includes('0080000\n'));
    assert.match(output.slice(-2000), /runbook resume \S+ -v/);
  });
});
