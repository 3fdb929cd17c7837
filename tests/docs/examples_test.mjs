// Follows each page of the manual from top to bottom in a scratch directory. README.md has the conventions.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, test } from 'node:test';

import { Project, runbook, top } from '../support/project.mjs';
import { environment, start as startProcess } from '../support/processes.mjs';
import { waitUntil } from '../support/wait.mjs';
import { manualPages, parse, read, updating, write } from './pages.mjs';
import { completeLines, haveSameWords, missingLines } from './transcript.mjs';

const quoted = (text) => `'${text.replaceAll("'", "'\\''")}'`;
const IN_TERMINAL = '<!-- The tests run this page in a terminal. -->';
const IN_CHECKOUT = '<!-- The tests run this page in a checkout. -->';

/** Saves a Lua block under the name in its first line and checks it. A block without a name is also run. */
function luaCommands({ lines, start, notRun }) {
  const name = /^-- (\S+\.lua)$/.exec(lines[0])?.[1];
  const file = name ?? `snippet_${start}.lua`;
  const save = `mkdir -p ${dirname(file)} && printf '%s\\n' ${quoted(lines.join('\n'))} > ${file}`;
  if (file.startsWith('lib/')) return [{ text: save, line: start, exit: 0, shown: [] }]; // checked with its recipes
  const use = name || notRun ? '' : ` && runbook run ${file} --no-input`;
  return [{ text: `${save} && runbook check ${file}${use}`, line: start, exit: 0, shown: [] }];
}

function shellCommands({ language, lines, start, complete }) {
  const commands = [];
  lines.forEach((line, index) => {
    if (language === 'console' && !line.startsWith('$ ')) {
      commands.at(-1).shown.push(line);
    } else {
      const exit = Number(/# .*exit code (\d+)/.exec(line)?.[1] ?? 0);
      commands.push({ text: line.replace(/^\$ /, ''), line: start + index, exit, shown: [], complete });
    }
  });
  return commands;
}

/** The commands of a block: { text, line (its index in the page), exit (the expected code), shown (its output) }. */
function commandsOf(block) {
  if (block.language === 'lua') return luaCommands(block);
  if (block.notRun) {
    if (block.language === 'sh') assert.equal(spawnSync('sh', ['-n'], { env: environment(), input: block.lines.join('\n') }).status, 0);
    return [];
  }
  if (block.language === 'bash') {
    const [, file] = /^# (\S+\.sh)$/m.exec(block.lines.join('\n'));
    return [{ text: `printf '%s\\n' ${quoted(block.lines.join('\n'))} > ${file}`, line: block.start, exit: 0, shown: [] }];
  }
  assert.match(block.language, /^(sh|console)$/, `line ${block.start}: this block needs a "not run" comment`);
  return shellCommands(block);
}

/** Creates an empty project. Its environment has no variable of the caller except PATH. */
function scratch(t) {
  const home = new Project(t, { LC_ALL: 'C.UTF-8' });
  fs.mkdirSync(home.path('project/.git'), { recursive: true });
  fs.mkdirSync(home.path('bin'));
  fs.symlinkSync(runbook, home.path('bin/runbook'));
  return { cwd: home.path('project'), env: home.env };
}

/** Runs a command that must succeed, and returns its standard output. */
async function run(argv, place) {
  const command = startProcess(argv, place);
  try {
    await waitUntil(() => command.hasEnded, { seconds: 240, process: command });
  } finally {
    command.child.kill();
  }
  assert.equal((await command.ended).code, 0, String(command));
  return command.stdout;
}

/** Runs a script in tmux and returns the contents of the screen. */
async function screenOf(script, place) {
  const tmux = (...args) => run(['tmux', '-S', join(place.env.HOME, 'tmux'), '-f', '/dev/null', ...args], place);
  await tmux('new-session', '-d', '-x', '100', '-y', '300', 'sh', '-c', `sh ${quoted(script)}; echo @@end; exec sleep 600`);
  try {
    let screen = '';
    await waitUntil(async () => (screen = await tmux('capture-pane', '-p')).includes('@@end'), { describe: () => screen.trimEnd() });
    return screen;
  } finally {
    await tmux('kill-server');
  }
}

/** Runs the commands in one shell, and returns { exit, printed } for each. */
async function execute(commands, place, inTerminal) {
  const script = join(place.env.HOME, 'page.sh');
  fs.writeFileSync(script, `exec 2>&1\n${commands.map(({ text }) => `${text}\necho "@@exit $?"\n`).join('')}`);
  const output = inTerminal ? await screenOf(script, place) : await run(['sh', script], place);
  const results = [...output.matchAll(/([^]*?)@@exit (\d+)\n/g)];
  assert.equal(results.length, commands.length, output);
  return results.map(([, printed, exit]) => ({ exit: Number(exit), printed: printed.split('\n') }));
}

async function followPage(t, path) {
  const text = read(path);
  const commands = parse(text).blocks.flatMap(commandsOf);
  assert.ok(commands.length > 0, 'the page has no example that runs');
  const place = scratch(t);
  if (text.includes(IN_CHECKOUT)) {
    const filter = (source) => !source.endsWith('node_modules');
    for (const name of ['examples', 'recipes']) fs.cpSync(join(top, name), join(place.cwd, name), { recursive: true, filter });
  }
  const results = await execute(commands, place, text.includes(IN_TERMINAL));

  const lines = text.split('\n');
  const problems = [];
  commands.forEach(({ line, exit, shown, complete }, number) => {
    const result = results[number];
    const report = (problem) => problems.push(`${path}:${line + 1}: ${problem}. The output was:\n${result.printed.join('\n')}`);
    if (result.exit !== exit) report(`exit code ${result.exit}, expected ${exit}`);
    if (complete && shown.length > 0) {
      const expected = completeLines(result.printed, complete);
      if (haveSameWords(shown, expected)) return;
      if (!updating) report(`the page does not show the complete ${complete} (UPDATE_DOCS=1 replaces it)`);
      // Nested lists keep the indexes of the later lines.
      lines.fill([], line + 1, line + 1 + shown.length);
      lines[line + 1] = expected;
      return;
    }
    for (const { index, closest } of missingLines(shown, result.printed)) {
      if (updating && closest !== undefined) lines[line + 1 + index] = closest;
      else report(`"${shown[index]}" was not printed (UPDATE_DOCS=1 replaces it with the closest line)`);
    }
  });
  assert.ok(problems.length === 0, problems.join('\n'));
  if (updating) write(path, lines.flat().join('\n'));
}

describe('the examples of the manual run as shown', { concurrency: 4 }, () => {
  // The examples of the language need files and servers, which tests/engine/cli/test_explained.cc provides.
  // The workflow for GitHub Actions is in examples/github, and has its own tests.
  const pages = manualPages().filter((path) => !['docs/language.md', 'docs/github-actions.md'].includes(path));
  for (const path of ['README.md', ...pages]) test(path, (t) => followPage(t, path));
});

test('shown output may omit lines and differ in times, but not in words or order', () => {
  const printed = ['10:00:01 running copy', '10:00:02 ok copy 15ms', 'run 7f3a-lucky-heron failed'];
  assert.deepEqual(missingLines(['09:30:00 ok   copy 1.2s', 'run 0000-quick-snail failed'], printed), []);
  assert.deepEqual(missingLines(['ok copied'], printed), [{ index: 0, closest: printed[1] }]);
  assert.deepEqual(missingLines(['ok copy', 'running copy'], printed), [{ index: 1, closest: undefined }]);
});

test('a complete report may differ in run IDs and times, but may not omit or add a line', () => {
  const printed = ['10:00:01 FAIL copy RB0612', '', 'RB0612  failed at 2031-01-02T10:00:01.123Z', 'Next:', '  resume 0000-quick-snail', ''];
  const report = completeLines(printed, 'report');
  assert.deepEqual(report, ['RB0612  failed at 2025-03-01T10:15:02.000Z', 'Next:', '  resume 7f3a-lucky-heron']);
  assert.ok(haveSameWords(report, printed.slice(2)));
  assert.ok(!haveSameWords(report.slice(0, -1), report));
  assert.ok(!haveSameWords([...report, 'cancel'], report));
});
