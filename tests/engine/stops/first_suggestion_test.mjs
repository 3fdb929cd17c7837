// Generated recipes fail, the cause is repaired, and the operator follows the printed advice. No command may lead to a stop:
// nothing changes between the sessions except the repair, so every stop was knowable when the advice was printed.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { describe, test } from 'node:test';

import { advice as suggestions } from '../../support/advice.mjs';
import { Random, seed } from '../../support/random.mjs';
import { sampled } from '../../support/share.mjs';
import { StopProject } from './cases.mjs';

const CASES = 120;
const PRELUDE = `local function set(name, value) process.sh { 'echo ' .. value .. ' >state-' .. name, idempotent = true } end
local function check(name) process.sh { 'test ! -e down-' .. name, reads = true } end`;

/** Each block returns its code, and the checks in it that can fail. `effect` is a payment. */
const BLOCKS = {
  payment: (n) => [`step('${n}', function() effect '${n}' end)`],
  setting: (n) => [`step('${n}', function() set('${n}', 'new') end)`],
  gate: (n) => [`gate '${n}'`],
  check: (n) => [`step('${n}', function() check '${n}' end)`, n],
  checkedPayment: (n) => [`step('${n}', function() effect '${n}' check '${n}' end)`, n],
  changeThenPayment: (n) => [`step('${n}', function() set('${n}', 'new') effect '${n}' check '${n}' end)`, n],
  loop(n, random) {
    const options = random.pick('jobs = 1', 'jobs = 1, keep_going = true', 'jobs = 3, keep_going = true');
    const change = random.pick('', `set('${n}' .. x, 'new')`);
    return [`each('${n}', { 'a', 'b', 'c' }, { ${options} }, function(x) ${change} effect('${n}' .. x) check('${n}' .. x) end)`,
      `${n}a`, `${n}b`, `${n}c`];
  },
  rollbackInStep: (n) => [`step('${n}', function()
    effect '${n}'
    local ok, problem = pcall(check, '${n}')
    if not ok then process.sh 'echo ${n} >>refunds' error(problem) end
  end)`, n],
  rollbackStep: (n) => [`step('${n}', function() set('${n}', 'new') end)
  do
    local ok, problem = pcall(step, '${n} check', function() check '${n}' end)
    if not ok then step('${n} back', function() set('${n}', 'old') end) error(problem) end
  end`, n],
};

const HANDLERS = ['', '', "on_fail(function() process.sh 'echo old >version' end)",
  "on_fail({ reverts = false }, function() process.sh 'echo failed >>alerts' end)"];

function generate(random) {
  const kinds = [...Array.from({ length: 2 + random.below(4) }, () => random.pick(...Object.keys(BLOCKS))), 'check'];
  const blocks = kinds.map((kind, index) => BLOCKS[kind](`s${index}`, random));
  return {
    header: random.pick('recipe {}', 'recipe {}', "recipe { on_replay = 'reuse' }", ''),
    code: [PRELUDE, random.pick(...HANDLERS), ...blocks.map(([code]) => code)].join('\n'),
    faults: random.sample(blocks.flatMap(([, ...checks]) => checks), 1 + random.below(3)),
  };
}

/** Returns the commands after the last `Next:`, with their explanations. */
function printedAdvice(output) {
  return suggestions(output).map((line) => line.split('  # ')).map(([command, meaning = '']) => ({ command, meaning }));
}

/** Repairs each cause that the output shows. */
function repair(project, output) {
  for (const [file] of output.matchAll(/down-s\w+/g)) fs.rmSync(project.path(file), { force: true });
}

async function followAdvice(project, random, transcript) {
  let { code, output } = await project.runbook('run', 'r.lua');
  let mayRepeat = false;
  for (let turn = 0; ; turn += 1) {
    transcript.push(output);
    const { state, next, must_choose: mustChoose = false } = await project.json('status');
    if (state === 'ok' || state === 'cancelled') return mayRepeat;
    assert.ok([0, 1, 10].includes(code), `the advice has led to exit code ${code}`);
    assert.ok(turn < 25, 'the advice does not finish the run');
    const advice = printedAdvice(output);
    assert.doesNotMatch(advice[0].meaning, /; (repeats|may repeat) /, 'the first suggestion repeats a finished call');
    if (code !== 0) {
      assert.equal(advice[0].command, next[0].replace(/rewind (\S+) --to (.*?)( --yes)?$/, 'resume $1 --from $2'), 'the error report and status disagree');
      assert.equal(output.includes('Next: choose one'), mustChoose);
    }
    repair(project, output);
    // Where the operator must choose, every answer has to lead on.
    const { command, meaning } = output.includes('Next: choose one') ? random.pick(...advice) : advice[0];
    mayRepeat ||= /; (repeats|may repeat) /.test(meaning);
    const confirmed = command.startsWith('runbook rewind') && !command.includes('--yes') ? ' --yes' : '';
    transcript.push(`$ ${command}${confirmed}`);
    ({ code, output } = await project.start('sh', '-c', `'${project.program}'${command.slice('runbook'.length)}${confirmed}`).ended);
  }
}

describe(`seed ${seed}`, { concurrency: 2 }, () => {
  for (const number of sampled(Array.from({ length: CASES }, (_, index) => index))) {
    test(`recipe ${number} ends without an unannounced stop or payment`, async (t) => {
      const random = new Random(seed, 'advice', number);
      const { header, code, faults } = generate(random);
      const project = new StopProject(t, header);
      project.recipe(code);
      for (const fault of faults) project.write(`down-${fault}`, '');
      const transcript = [project.read('r.lua')];
      try {
        const mayRepeat = await followAdvice(project, random, transcript);
        const payments = project.lines('effects');
        if (!mayRepeat) assert.deepEqual(payments, [...new Set(payments)], 'a payment was repeated');
      } catch (error) {
        assert.fail(`${transcript.join('\n')}\n${error.message}`);
      }
    });
  }
});
