// Generates recipes, fails each, corrects a file, a value or a parameter, and runs every printed command.
// Each must repeat exactly the steps that it names.
// A recommended one must end like a first run with the correction, except for the steps that it keeps. CASES sets their number.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import test from 'node:test';

import { Random, seed } from '../../../support/random.mjs';
import { TerminalRun } from '../../../support/terminal_run.mjs';
import { checkout, COMMIT } from './checkout.mjs';
import { advice } from './project.mjs';
import { assertRepeatsAsNamed, workIn } from './repeated_steps.mjs';

const CASES = Number(process.env.CASES ?? 40);
const FILES = { conf: 'old', list: 'a 1\nb 1\nc 1\n', 'out/live': 'original', 'out/replicas': '3' };
const CORRECTIONS = [
  { conf: 'new' }, { conf: 'new' }, { conf: 'new' },
  { list: 'a 2\nb 2\nc 2\n' }, { list: 'a 1\nb 1\nc 1\nd 1\n' }, { list: 'A 1\nb 1\nc 1\n' },
];

// `@` becomes a unique name, and one `?` the failure. A step writes to out/, under its own path.
const read = (call) => `local @ = step('read @', function() return ${call} end)`;
const hosts = (body) => `each('@', { 'a', 'b', 'c' }, function(key) ${body} if key == 'b' then ? end if key == 'c' then ? end end)`;
const FUND = `each('@', @, { key = function(row) return row[1] end }, function(row, key)
  if key == 'b' then ? end if key == 'c' then ? end
  process.sh('echo paid ' .. row[2] .. ' >>out/@.' .. key:lower())
end)`;
const CAT = "process.sh { 'cat conf', reads = true }.text";
const ROWS = `process.sh { [[sed -E 's/(.*) (.*)/["\\1", "\\2"]/' list | paste -sd , | sed 's/.*/[&]/']], decode = 'json', reads = true }.value`;
const USERS = {
  conf: [
    hosts("change('cat >out/@.' .. key, 'conf')"),
    hosts("step('copy', function() fs.copy('conf', 'out/@.' .. key) end)"),
    `${read("fs.read 'conf'")} ${hosts("fs.write('out/@.' .. key, @)")}`,
    `${read("fs.read 'conf'")} gate('gate @', { show = { @ } }) step('@', function() ? change('cat >out/@', 'conf') end)`,
    "step('@', function() change('cat >out/live', 'conf') end)",
    "step('@', function() change 'cp out/live out/@' change('cat >out/live', 'conf') end)",
    "step('@', function() local text = fs.read 'conf' fs.copy('out/live', 'out/@') fs.write('out/live', text) end)",
    "step('upload @', function() fs.copy('conf', '@') end) step('@', function() ? change 'cp @ out/live' end)",
    "step('@', function() process.sh { 'echo paid $(cat) >>out/@', stdin_file = 'conf' } end)",
    hosts("change('cat conf >out/@.' .. key)"),
    hosts("step('copy', function() change('cat conf >out/@.' .. key) end)"),
    `${read(CAT)} ${hosts("change('printf ' .. @ .. ' >out/@.' .. key)")}`,
    `${read(CAT)} gate('gate @', { show = { @ } }) step('@', function() ? change('printf ' .. @ .. ' >out/@') end)`,
    "step('@', function() change 'cat conf >out/live' end)",
    "step('@', function() change 'cp out/live out/@' change 'cat conf >out/live' end)",
    "step('back up @', function() change 'cat conf; cp out/live out/@' end) step('@', function() change 'cat conf >out/live' ? end)",
    "step('@', function() change 'cp out/live out/@' step('install', function() change 'cat conf >out/live' end) ? end)",
    "step('upload @', function() change 'cp conf @' end) step('@', function() ? change 'cp @ out/live' end)",
    "step('@', function() process.sh 'echo paid $(cat conf) >>out/@' end)",
  ],
  list: [
    `${read("fs.rows 'list'")} ${FUND}`,
    `${read("fs.rows 'list'")} gate 'gate @' ${FUND}`,
    `${read("fs.rows 'list'")} @ = step('filter @', function() return @ end) ${FUND}`,
    `${read(ROWS)} ${FUND}`,
    `${read(ROWS)} gate 'gate @' ${FUND}`,
    `${read(ROWS)} @ = step('filter @', function() return @ end) ${FUND}`,
  ],
};
const OTHERS = [
  "gate 'gate @'",
  "step('@', function() ? change 'cp out/live out/@' end)",
  "step('@', function() ? process.sh 'echo paid >>out/@' end)",
  `${read("process.sh { 'cat out/replicas', reads = true }.text")} step('stop @', function() change 'echo 0 >out/replicas' end)
    step('@', function() ? change('echo ' .. @ .. ' >out/replicas') end)`,
];

// The declaration of a value, and its expression. A correction replaces `old`.
const VALUES = {
  constant: ["local VALUE = 'old'", 'VALUE'],
  table: ["local settings = { app = { value = 'old', other = 1 } }", 'settings.app.value'],
  helper: ["local function value() return 'old' end", 'value()'],
  library: ["local library = require 'library'", 'library.value()'],
  parameter: ['', 'p.value'],
};
const LIBRARY = { 'lib/library.lua': "local VALUE = 'old' return { value = function() return VALUE end }" };
const usersOf = (value) => [
  hosts(`change('printf ' .. ${value} .. ' >out/@.' .. key)`),
  `${read(value)} ${hosts("fs.write('out/@.' .. key, @)")}`,
  `${read(value)} gate('gate @', { show = { @ } }) step('@', function() ? fs.write('out/@', @) end)`,
  `step('@', function() fs.write('out/live', ${value}) end)`,
  `step('@', function() change 'cp out/live out/@' fs.write('out/live', ${value}) end)`,
  `step('upload @', function() fs.write('@', ${value}) end) step('@', function() ? change 'cp @ out/live' end)`,
  `step('@', function() process.sh('echo paid ' .. ${value} .. ' >>out/@') end)`,
];

/** `edit` is a key of VALUES, or undefined to correct a file. */
function generate(random, edit) {
  const correction = edit ? {} : random.pick(...CORRECTIONS);
  const users = edit ? usersOf(VALUES[edit][1]) : USERS[Object.keys(correction)[0]];
  const anyBlocks = () => random.sample([...OTHERS, ...OTHERS, ...USERS.conf, ...USERS.list], random.below(3));
  const before = anyBlocks().map((block) => block.replaceAll('?', ''));
  const blocks = [...before, random.pick(...users), ...anyBlocks(), "step('@', function() ? end)"];
  const parts = blocks.map((block, index) => block.replaceAll('@', `s${index}`)).join('\n').split('?');
  parts[random.below(parts.length - 1)] += 'verify()';
  const steps = `${VALUES[edit]?.[0] ?? ''}\n${parts.join('')}`;
  return { edit, steps, correction, approvals: (steps.match(/gate s\d/g) ?? []).flatMap((gate) => ['--approve', gate]) };
}

function outputs(project, kept = []) {
  const names = readdirSync(project.path('out')).filter((name) => !kept.includes(name.replace('.', '/')));
  return Object.fromEntries(names.map((name) => [name, project.read(`out/${name}`)]));
}

const eventsIn = ({ stdout }) => stdout.split('\n').filter(Boolean).map((line) => JSON.parse(line));

async function create(t, { steps }) {
  const project = await checkout(t, steps, { ...FILES, ...LIBRARY }, 'params = { value = param.string { default = "old" } }');
  await project.sh(`sed -i '1s/^/local p = /' r.lua; ${COMMIT} -a`);
  return project;
}

/** Makes the correction, and returns the options that it needs. */
async function correct(project, { edit, correction }) {
  project.writeAll({ online: '', ...correction });
  if (edit === 'parameter') return ['-p', 'value=new'];
  if (edit) await project.sh(`sed -i "s/'old'/'new'/" r.lua lib/library.lua`);
  return [];
}

/** Returns the answers as advice() does. An edited value is answered at a terminal. */
async function answersOfResume(project, { edit }, options) {
  if (!edit) return advice(await project.exits(11, 'resume'));
  if (edit === 'parameter') return advice(await project.exits(12, 'resume', ...options));
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/has changed since/, 'x');
  return advice(await terminal.expect('exit 11.'));
}

/** Returns a project whose resume has stopped for the correction, its work so far, and the printed commands. */
async function stopForCorrection(t, generated) {
  const { approvals } = generated;
  const project = await create(t, generated);
  const failed = await project.runbook('run', 'r.lua', '-o', 'json', ...approvals);
  assert.equal(failed.code, 1, failed.output);
  const before = outputs(project);
  const commands = await answersOfResume(project, generated, await correct(project, generated));
  assert.ok(commands.length <= 5, commands.join('\n'));
  assert.deepEqual(outputs(project), before);
  return { project, work: workIn(eventsIn(failed)), commands };
}

/** Runs a printed command, and checks what it repeats. Returns false if the run has rightly stopped again. */
async function follow({ project, work }, command, { edit, correction, approvals }) {
  const isAtTerminal = edit !== undefined && edit !== 'parameter';
  // At a terminal, a command asks for its confirmation.
  const confirmation = isAtTerminal && /--(from|restart).* {2}# /.test(command) ? ' --yes' : '';
  const sessions = [await project.type(command.replace('  # ', `${confirmation} -o json  # `))];
  // A failed step whose backup precedes a kept nested step has a conflict of its own, also without a correction.
  const backup = /`cp out\/live out\/(s\d)` at \S+ is about to be repeated, but the later/.exec(sessions[0].output);
  if (backup && command.includes(`--reuse ${backup[1]}/install`)) sessions.push(await project.runbook('resume', '-o', 'json', '--reuse', backup[1]));
  if (sessions.at(-1).code === 10) sessions.push(await project.runbook('resume', '-o', 'json', ...approvals));
  const { code, output } = sessions.at(-1);
  // Only the rerun shows that a row has changed which was already paid. That is another decision.
  if (code === 11 && correction.list?.startsWith('a 2')) {
    assert.match(command, /--rerun 'read s\d'/);
    assert.match(output, /RB1227 .* changed since "s\d\/a"/);
    assert.doesNotMatch(/RB1227 .*/.exec(output)[0], /filter/);
    return false;
  }
  if (code === 11 && correction.list?.endsWith('d 1\n')) {
    assert.match(command, /asks again if the new list affects that work/);
    assert.match(output, /RB1227 +the recipe now has "s\d\/d" before/);
    return false;
  }
  if (code === 11 && correction.list?.startsWith('A')) {
    assert.match(output, /no longer has "s\d\/a"/);
    return false;
  }
  assert.equal(code, 0, `${command}\n${output}`);
  if (command.includes('# recommended')) assert.doesNotMatch(output, /ran again|may have the old/);
  const events = sessions.flatMap(eventsIn).map((event) => ({ ...event, step: event.step?.replace('/A', '/a') })); // a corrected key
  assertRepeatsAsNamed(command, work, workIn(events));
  return true;
}

/** Returns the kind of the first command's outcome. */
async function correctAndFollow(t, generated) {
  const { approvals } = generated;
  const first = await stopForCorrection(t, generated);
  const { project, commands } = first;
  for (let index = 1; index < commands.length; index++) {
    const stop = await stopForCorrection(t, generated);
    await follow(stop, stop.commands[index], generated);
  }
  if (!commands[0].includes('# recommended')) {
    assert.match(commands.join('\n'), /# applies the change/);
    await follow(first, commands[0], generated);
    return 'needs a confirmation';
  }
  const hasFinished = await follow(first, commands[0], generated);
  for (const content of Object.values(outputs(project))) assert.doesNotMatch(content, /paid[^]*paid/);
  if (!hasFinished) return 'stopped for a corrected list';

  const baseline = await create(t, generated);
  await baseline.exits(0, 'run', 'r.lua', ...approvals, ...await correct(baseline, generated));
  const kept = /keeps (.*)/.exec(commands[0])?.[1].match(/s\d\/\w/g) ?? [];
  assert.deepEqual(outputs(project, kept), outputs(baseline, kept));
  return 'rerun';
}

test(`each command repeats what it names, and a recommended one ends as a first run would (seed ${seed})`, async (suite) => {
  const counts = {};
  for (let index = 0; index < CASES; index++) {
    const generated = generate(new Random(seed, 'corrections', index), Object.keys(VALUES)[index % 12]);
    await suite.test(`recipe ${index}`, async (t) => {
      const kind = await correctAndFollow(t, generated).catch((error) => {
        t.diagnostic(JSON.stringify(generated));
        throw error;
      });
      counts[kind] = (counts[kind] ?? 0) + 1;
    });
  }
  suite.diagnostic(JSON.stringify(counts));
  assert.ok(counts.rerun > 0, 'nothing was recommended');
});
