// --verbose without a terminal, and commands that need a terminal.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

function projectWith(t, steps) {
  const project = new Project(t, { TOKEN: 'zq81-hidden-value' });
  project.write('r.lua', `local sh = require('process').sh\n${steps}`);
  return project;
}

test('only -v in plain and github prints output, once and between the lines of its step', async (t) => {
  const project = projectWith(t, `step('a', function() sh { 'seq -f n%g 300', reads = true } end) output { x = 1 }`);
  const lines = Array.from({ length: 300 }, (_, index) => `  \\| n${index + 1}\n`).join('');
  for (const format of ['plain', 'github']) {
    const { stdout, stderr } = await project.runbook('run', 'r.lua', '-v', '-o', format);
    assert.equal(stdout, 'x: 1\n');
    assert.match(stderr, new RegExp(`running +a.*\n${lines}\\S+ ok +a`));
    assert.equal(stderr.split('n300').length, 2);
  }
  for (const flags of [[], ['-v', '-o', 'quiet'], ['--verbose', '-o', 'json']]) {
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua', ...flags), /n300/);
  }
});

test('lines are sanitized and masked, and name their step if it is concurrent', async (t) => {
  const project = projectWith(t, `secret('token', { env = 'TOKEN' })
    each('host', { 'a', 'b' }, { jobs = 2 }, function() sh 'cat text' end)`);
  project.write('text', '10%\r100%\r\n\x1b[2Jzq81-\x1b[1mhidden-value\n##[error]x\n::add-mask::undeclared\nno newline');
  const output = await project.exits(0, 'run', 'r.lua', '-v', '-o', 'github');
  for (const host of ['a', 'b']) {
    const lines = [...output.matchAll(new RegExp(`^  host/${host} \\| (.*)`, 'gm'))].map((match) => match[1]);
    lines[1] = lines[1].replace(' (2)', '');  // the first result makes the colored form a secret of its own
    assert.deepEqual(lines, ['100%', '[secret token]', '## [error]x', '::add-mask::***', 'no newline']);
  }
});

test('each kind of control character is removed, also from long lines', async (t) => {
  const cases = [['\x1b[1;31m', ''], ['\x07', ''], ['\x7f', ''], ['\xc2\x9b', ''], ['\xff', '?'], ['\t\xc3\xa9', '\té']];
  const project = projectWith(t, `step('a', function() for i = 0, ${cases.length - 1} do sh('cat text' .. i) end end)`);
  const rest = 'x'.repeat(100);
  cases.forEach(([bytes], index) => project.write(`text${index}`, Buffer.from(`${bytes}${rest}\n`, 'latin1')));
  const output = await project.exits(0, 'run', 'r.lua', '-v');
  assert.deepEqual(output.match(/(?<=^ {2}\| ).*/gm), cases.map(([, shown]) => shown + rest));
});

test('an error about a result is the same with -v', async (t) => {
  for (const mistake of ['result.stder:len()', 'result.value.nme:len()']) {
    const project = projectWith(t, `local _, problem = pcall(step, 'a', function()
      local result = sh { [[echo '{"name": "x"}']], decode = 'json' }
      return ${mistake} end) -- runbook: ignore
    output { problem = problem.message .. (problem.hint or '') }`);
    const plain = await project.runbook('run', 'r.lua');
    assert.match(plain.stdout, /stderr|name/, plain.output);
    assert.equal((await project.runbook('run', 'r.lua', '-v')).stdout, plain.stdout);
  }
});

test('suggested commands keep -v, and run as printed', async (t) => {
  const project = projectWith(t, `finally(function() sh 'echo cleaned' end)
    step('a', function() sh { 'cat input', reads = true } end)`);
  const output = await project.exits(1, 'run', 'r.lua', '-v');
  assert.doesNotMatch(output, /runbook (logs|status|mark|skip) .* -v|-v -v/);
  const resume = /^Next[^]*?runbook (resume \S+ -v)\b/m.exec(output)[1].split(' ');
  assert.doesNotMatch(await project.exits(1, 'resume'), / -v\b/);
  assert.match(await project.exits(1, ...resume), /^ {2}\| cat: input/m);
  assert.match(await project.exits(0, 'cancel', '@last', '-v'), /^ {2}\| cleaned/m);
});

test('reading the output of an interactive command fails, but reading its status does not', async (t) => {
  for (const [field, code] of [['code', 0], ['text', 1], ['stderr', 1]]) {
    const project = projectWith(t, `step('a', function() return sh { 'echo 0', interactive = true }.${field} end)`);
    assert.equal(/RB0617.*interactive = true is not captured/.test(await project.exits(code, 'run', 'r.lua')), code === 1);
    assert.match(await project.exits(0, 'logs', '@last', 'a'), /output is not logged/);
  }
});

test('the result of an interactive command has no stdout_state', async (t) => {
  const project = projectWith(t, `local kept = step('a', function()
      local result = sh { 'true', interactive = true }
      assert(result.stdout_state == nil)
      for name in pairs(result) do assert(name ~= 'stdout_state') end
      return result
    end)
    assert(kept.stdout_state == nil)`);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  assert.doesNotMatch(await project.exits(0, 'status', '@last', '--output', 'json'), /uncaptured/);
});

test('a failed check is not told to ignore its failure', async (t) => {
  const project = projectWith(t, `step('verify', function() sh { 'test -e absent', reads = true } end)`);
  const output = await project.exits(1, 'run', 'r.lua');
  assert.match(output, /hint +the command reported false/);
  assert.doesNotMatch(output, /\|\| true/);
});

test('a command that lacks a terminal is told of interactive, even if its script hides the failure', async (t) => {
  for (const [script, code] of [['sudo id', 1], ['read </dev/tty', 1], ['gpg', 1], ['if sudo true; then :; fi', 0], ['false', 1]]) {
    const project = projectWith(t, `step('a', function() sh '${script}' end)`);
    project.install('gpg', `echo "gpg: cannot open '/dev/tty': No such device or address" >&2; exit 2`);
    project.install('sudo', 'echo "sudo: a terminal is required to read the password" >&2; exit 1');
    const output = await project.exits(code, 'run', 'r.lua');
    assert.equal(output.includes('interactive = true'), script !== 'false', output);
  }
});

test('color codes inside a secret do not reveal it in the log or an error', async (t) => {
  const project = projectWith(t, `secret('token', { env = 'TOKEN' }) step('a', function() sh 'cat text; false' end)`);
  project.write('text', 'zq81-\x1b[01;31m\x1b[Khidden\x1b[m\x1b[K-value\n\x1b[1mzq81-hidden-value\x1b[m other \x1b[3');
  const report = await project.exits(1, 'run', 'r.lua', '-o', 'json');
  const log = await project.exits(0, 'logs', '@last');
  assert.doesNotMatch(report + log, /zq81/);
  assert.ok(log.includes('\x1b[1m[secret token]\x1b[m other \x1b[3\n'), log);
});
