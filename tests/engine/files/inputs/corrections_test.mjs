// Generates recipes, fails each, corrects a file, a value or a parameter, and answers the plan with --rerun and with --reuse.
// Each answer must repeat exactly the steps that it names. With --rerun, the run must end like a first run with the correction,
// except for what a repetition overwrites. A plan that asks nothing must end exactly like it. CASES sets the number of recipes.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import test from 'node:test';

import { Random, seed } from '../../../support/random.mjs';
import { checkout, COMMIT } from './checkout.mjs';
import { advice, applying, keeping } from './project.mjs';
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

function outputs(project) {
  return Object.fromEntries(readdirSync(project.path('out')).map((name) => [name, project.read(`out/${name}`)]));
}

/** Omits backups, saved values and all payments but the last, which differ once their steps have run twice. */
function latestOutputs(project, { steps }) {
  const saved = ['replicas', ...[...steps.matchAll(/out\/live(?: |', ')out\/(s\d)/g)].map(([, name]) => name)];
  const entries = Object.entries(outputs(project)).filter(([name]) => !saved.includes(name));
  return Object.fromEntries(entries.map(([name, content]) => [name, content.trimEnd().split('\n').at(-1)]));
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

/** Returns a corrected project, its work so far, and the result of its first resume. */
async function resumeCorrected(t, generated) {
  const project = await create(t, generated);
  const failed = await project.runbook('run', 'r.lua', '-o', 'json', ...generated.approvals);
  assert.equal(failed.code, 1, failed.output);
  const before = outputs(project);
  const first = await project.runbook('resume', ...await correct(project, generated));
  const asks = !first.output.includes('so this resume repeats');
  if (asks) {
    assert.equal(first.code, generated.edit === 'parameter' ? 12 : 11, first.output);
    if (first.code === 11) assert.equal(advice(first.output).length, 1, first.output);
    assert.deepEqual(outputs(project), before);
  }
  return { project, earlier: eventsIn(failed), first, asks };
}

/** Carries the plan out, with a command if it has asked, and checks what it repeats. Returns false if the run has rightly stopped again. */
async function follow({ project, earlier, first }, command, { correction, approvals }) {
  let last = command ? await project.type(command) : first;
  // A failed step whose backup precedes a kept nested step has a conflict of its own, also without a correction.
  const backup = /`cp out\/live out\/(s\d)` at \S+ is about to be repeated, but the later/.exec(last.output);
  if (backup && command.includes(`--reuse ${backup[1]}/install`)) last = await project.runbook('resume', '--reuse', backup[1]);
  if (last.code === 10) last = await project.runbook('resume', ...approvals);
  // Only the rerun of a list shows that a row has changed which was already paid. That is another decision.
  if (last.code === 11 && correction.list) {
    const FINDINGS = { 'a 2': /RB1227 (?!.*filter).* changed since "s\d\/a"/, 'a 1': /RB1227 +the recipe now has "s\d\/d" before/, 'A 1': /no longer has "s\d\/a"/ };
    assert.match(last.output, FINDINGS[correction.list.slice(0, 3)]);
    return false;
  }
  assert.equal(last.code, 0, `${first.output}\n${command}\n${last.output}`);
  const events = eventsIn(await project.runbook('show', '@last', '-o', 'json')).filter((event) => event.seq > earlier.findLast(({ seq }) => seq).seq)
    .map((event) => ({ ...event, step: event.step?.replace('/A', '/a') })); // a corrected key
  const named = command
    ? [...command.matchAll(/--rerun (?:'([^']+)'|(\S+))/g)].map(([, quoted, plain]) => quoted ?? plain)
    : [.../so this resume repeats (.*)/.exec(first.output)[1].matchAll(/"([^"]+)"/g)].map(([, name]) => name);
  assertRepeatsAsNamed(named, `${first.output}\n${command}`, workIn(earlier), workIn(events));
  return true;
}

/** Returns the kind of the outcome. */
async function correctAndFollow(t, generated) {
  const resumed = await resumeCorrected(t, generated);
  const { project, first, asks } = resumed;
  const isDecided = !first.output.includes('--ANSWER') || !asks;
  if (!isDecided) {
    const other = await resumeCorrected(t, generated);
    await follow(other, keeping(other.first.output), generated);
    for (const content of Object.values(outputs(other.project))) assert.doesNotMatch(content, /paid[^]*paid/);
  }
  if (!await follow(resumed, asks ? applying(first.output) : '', generated)) return 'stopped for a corrected list';

  const baseline = await create(t, generated);
  await baseline.exits(0, 'run', 'r.lua', ...generated.approvals, ...await correct(baseline, generated));
  if (isDecided) assert.deepEqual(outputs(project), outputs(baseline));
  else assert.deepEqual(latestOutputs(project, generated), latestOutputs(baseline, generated));
  return isDecided ? 'decided' : 'answered';
}

test(`each answer repeats what it names, and a rerun ends as a first run would (seed ${seed})`, async (suite) => {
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
  assert.ok(counts.answered > 0, 'no plan was answered');
});
