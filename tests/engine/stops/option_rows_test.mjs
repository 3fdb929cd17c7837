// For each row of the table of options, a situation prints its command, which keeps exactly the options of that row.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { sampled } from '../../support/share.mjs';
import { StopProject } from './cases.mjs';
import { CLUSTER_FLAG, DECLARED_ROWS, KEPT } from './option_table.mjs';
import { runbookCommands, valuesOf } from './printed_commands.mjs';

const HEADER = `local p = recipe { params = { spare = param.string { default = '' }, region = param.string { default = 'us' }, token = param.secret { env = 'TOKEN' } } }`;
const STEPS = `finally(function() effect 'clean' end)
local list = step('read', function() return fs.read 'list' end)
step('build', { undo = function() process.sh { ': >log', idempotent = true } effect 'undo' fail 'no' end }, function()
  process.sh { 'echo ' .. p.region .. list .. ' >>effects', env = { T = p.token } }
end)
step('check', function() fail 'no' end)
each('last', { 'a' }, { limit = true }, function() end)`;

const UNTIL = ['--until last', '--allow-unknown-step'];
const LIMITS = ['--here', ...UNTIL, '--mocks', '--timeout 1h'];
const SESSION = ['--approve last', ...UNTIL, '--timeout 1h', '--grace 7s', '--cancel-on-failure', '--accept-new', '--same last',
  '--new last', '--reuse check', '--repeat check', '--paths new', '--retry-failed', '--host-gone', '--accept-files', '--restore-files',
  '--accept-changes', '--may-change PGPORT', '--keep spare', '--here'];
const START = ['--profile staging', '--limit a', ...UNTIL, '--once-for today', '-P values.json', '-p region=eu', '--mocks', '--timeout 1h'];

const edit = (project, old, text) => project.write('r.lua', project.read('r.lua').replace(old, text));
const withoutToken = (project) => { delete project.env.TOKEN; };
const withOtherToken = (project) => { project.env.TOKEN = 'second-token'; };

// A run fails, and `change` prepares the command `args`, which prints one that matches `printed`. Each of `typed` is added to `args`
// in turn, and each of `started` to the first run. Both get --mocks. `rows` are those that complete the command.
const SITUATIONS = [
  {
    rows: ['plain resume'], change: (project) => edit(project, 'recipe {', "$& needs = { 'absent-tool' },"),
    args: 'resume', typed: [...LIMITS, '--from check', '--yes --from check', '--dry-run'], printed: /^resume/,
  },
  { rows: ['plain cancel'], change: withoutToken, args: 'cancel @last', typed: ['--here', '--mocks', '--timeout 1h'], printed: /^cancel.*--force/ },
  {
    rows: ['plain rewind'],
    steps: `on_fail(function() effect 'react' end)\n${STEPS.replace('env = { T', 'idempotent = true, $&')}`,
    args: 'status -o json', started: ['--until last', '--mocks'], printed: /^rewind/,
  },
  { rows: ['plain'], args: 'resume --from last', typed: [...LIMITS, '--dry-run'], printed: /^skip/ },
  { rows: ['repeat cancel'], change: withOtherToken, args: 'cancel @last', typed: ['--may-change PGPORT', '--accept-changes', '--mocks', '--timeout 1h'], printed: /^cancel.*token/ },
  {
    rows: ['plain rewind'], change: (project) => edit(project, 'params = {', '$& zone = param.string {},'),
    args: 'resume -p zone=a', typed: LIMITS, printed: /^rewind/,
  },
  {
    rows: ['repeat'],
    async change(project) {
      project.write('other.lua', "step('report', function() end)");
      await project.exits(0, 'run', 'other.lua');
    },
    args: 'resume', printed: /^resume/,
    typed: [...SESSION, '--removed check', '--rerun read', '--from read', '--yes --from read', '--limit a', '-P values.json', '-p region=eu', '--update', '--mocks', '--answer last.a=b'],
  },
  { rows: ['repeat'], change: withOtherToken, args: 'resume', typed: ['--step', '--dry-run'], printed: /^resume.*token/ },
  {
    rows: ['repeat', 'plain undo'], change: withOtherToken, args: 'undo @last --yes', printed: /^undo.*token/,
    typed: ['--except read', '--include-failed', '--despite @last', '--here', '--mocks', '--dry-run'],
  },
  {
    rows: ['new_values'], atTerminal: true,
    args: 'run r.lua --restart -p token=first-token', typed: ['-P values.json', '-p region=eu', '--mocks', '--until last'], printed: /^resume/,
  },
  { // A plan may repeat finished work, which an earlier approval does not cover.
    rows: ['after_session'], change: (project) => project.write('list', 'b'),
    args: 'resume', typed: [...SESSION.filter((option) => option !== '--approve last'), '--step'], printed: /^resume.*--ANSWER read/,
  },
  {
    rows: ['after_session'], steps: `on_fail(function() effect 'react' end)\n${STEPS}`,
    args: 'resume @last', typed: ['--approve last'], printed: /^resume.*--reuse check/,
  },
  {
    rows: ['after_session'], change: (project) => project.exits(1, 'undo', '@last', '--yes'),
    args: 'undo @last --yes', typed: ['--include-failed'], printed: /^undo.*--repeat/,
  },
  {
    rows: ['start'], args: 'resume -p region=eu', printed: /^run/, started: ['--profile staging', '--limit a', '--once-for today'],
    typed: [...UNTIL, '-P values.json', '-p token=first-token', '--mocks', '--dry-run', '--timeout 1h'],
  },
  { rows: ['start_beside'], args: 'run r.lua', typed: START, printed: /^run.*--fresh/ },
  { rows: ['start_beside'], start: ['--once-for', 'today'], args: 'resume -p region=eu', typed: ['--dry-run'], printed: /^run.*--fresh/ },
  {
    rows: ['start_again'], change: (project, mocks) => project.exits(0, 'cancel', '@last', ...mocks),
    args: 'resume --from read', typed: ['--dry-run'], started: START.filter((option) => !option.startsWith('-P')), printed: /^run/,
  },
  { rows: ['start_record', 'replace'], args: 'status', started: START, printed: /^run/ },
];

const flagOf = (option) => option.split(' ')[0];
const optionsOf = ({ typed = [], started = [] }) => [...typed, ...started];

test('every row, and every option of a row, has a situation', () => {
  assert.equal(KEPT.size, DECLARED_ROWS);
  assert.deepEqual(new Set(SITUATIONS.flatMap(({ rows }) => rows)), new Set(KEPT.keys()));
  for (const [row, flags] of KEPT) {
    const tried = SITUATIONS.filter(({ rows }) => rows.includes(row)).flatMap(optionsOf).map(flagOf);
    assert.deepEqual(flags.filter((flag) => flag !== CLUSTER_FLAG && !tried.includes(flag)), [], row);
  }
});

async function serveMocks(t, project) {
  const server = new Project(t);
  await project.sh('mkdir .runbook');
  server.write('mocks_test.lua', `local test = require 'test'
    local calls = { ['process.sh'] = { code = 0, stdout = '', stderr = '', text = '', value = {}, ms = 0 } }
    test('mocks', function() test.serve('${project.root}', calls) end)`);
  await server.serve([runbook, 'test', 'mocks_test.lua'], () => project.exists('.runbook/mocks'));
}

/** Returns the output of the situation's command with this option. */
async function outputWith(t, { steps = STEPS, start = [], change, args, started = [], atTerminal }, option) {
  const project = new StopProject(t, HEADER);
  project.env.TOKEN = 'first-token';
  project.write('runbook.yaml', 'version: 1\nprofiles: { staging: {} }\n');
  project.write('values.json', '{ "region": "asia" }');
  project.write('list', 'a');
  project.recipe(steps);
  const mocks = option === '--mocks' ? [option] : [];
  if (mocks.length > 0) await serveMocks(t, project);
  const isStarted = started.includes(option);
  await project.exits(1, 'run', 'r.lua', ...start, ...isStarted ? option.split(' ') : mocks);
  await change?.(project, mocks);
  const words = `${args} ${isStarted ? '' : option}`.trim().split(' ');
  return (await (atTerminal || option === '--step' ? project.declines(words) : project.runbook(...words))).output;
}

function keeps(words, option) {
  const [flag, value] = option.split(' ');
  return [undefined, '@last', '--from'].includes(value) ? words.includes(flag) : valuesOf(words, flag).some((found) => found.split('=')[0].endsWith(value.split('=')[0]));
}

describe('the rows of the table', { concurrency: 2 }, () => {
  for (const situation of sampled(SITUATIONS)) {
    test(`${situation.rows.join(' and ')}: ${situation.args}`, async (t) => {
      const kept = situation.rows.flatMap((row) => KEPT.get(row));
      const wrong = [];
      for (const option of optionsOf(situation)) {
        const output = await outputWith(t, situation, option);
        const line = output.match(/(?<=runbook )(?:(?! && )[^\n"#(])*/g)?.find((command) => situation.printed.test(command));
        if (!line) wrong.push(`no command with ${option}:\n${output}`);
        else if (keeps(runbookCommands(`runbook ${line}`)[0], option) !== kept.includes(flagOf(option))) wrong.push(`${option}: ${line}`);
      }
      assert.equal(wrong.join('\n'), '');
    });
  }
});
