// Deploys a seeded sequence of single edits with a module and with its plain tool, and compares the results. See README.md.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';

import { Random, seed } from '../../support/random.mjs';
import { sampled } from '../../support/share.mjs';

const NOTHING_TO_DO = 0;

/** Runs the recipe, and cancels a failed run. `verdicts` are its outputs, as [name, 'true' or 'false']. */
async function runRecipe(project) {
  const { code, stdout, output } = await project.runbook('run', 'recipe.lua');
  if (code !== 0) await project.exits(0, 'cancel', '@last');
  const verdicts = [...stdout.matchAll(/^(\w+): +(true|false)$/gm)].map((match) => match.slice(1));
  assert.ok(code !== 0 || verdicts.length > 0, `the recipe has no boolean output\n${output}`);
  return { code, output, verdicts };
}

/** Deploys one input on both sides. Returns whether the tool accepted it, and whether the live state changed. */
async function deploy({ plain, module, write, direct, state }, input, name) {
  const stateOf = async (project) => JSON.parse(JSON.stringify((await state(project)) ?? null).replaceAll(project.id, 'ID'));
  const before = await stateOf(plain);
  for (const project of [plain, module]) await write(project, input);
  const reference = await plain.start('sh', '-ec', direct).ended;
  const expected = await stateOf(plain);
  const result = { accepted: reference.code === 0, changed: !isDeepStrictEqual(expected, before), output: reference.output };

  const plan = await module.runbook('plan', '--exit-code', 'recipe.lua');
  const run = await runRecipe(module);
  assert.equal(run.code === 0, result.accepted, `${name}: only one side failed\n${reference.output}\n${run.output}`);
  assert.deepEqual({ [name]: await stateOf(module) }, { [name]: expected });
  if (result.changed) {
    assert.notEqual(plan.code, NOTHING_TO_DO, `${name}: the plan denies the change\n${plan.output}`);
    for (const [output, value] of run.verdicts) assert.equal(value, 'true', `${name}: "${output}" denies the change`);
  }
  if (!result.accepted) return result;
  assert.notEqual(plan.code, 1, `${name}: only the plan failed\n${plan.output}`);

  const repeat = await runRecipe(module);
  assert.equal(repeat.code, 0, `${name}: the repeat failed\n${repeat.output}`);
  for (const [output, value] of repeat.verdicts) assert.equal(value, 'false', `${name}: "${output}" reports a change in the repeat`);
  assert.deepEqual({ [`${name}, repeated`]: await stateOf(module) }, { [`${name}, repeated`]: expected });
  return result;
}

/** Runs the sequence for one tool in test `t`. Accepted edits accumulate; a rejected or temporary edit is reverted. */
export async function compareEdits(t, subject) {
  const { module, recipe, edits, failure } = subject;
  const pattern = new RegExp(process.env.CONFORMANCE_CASES ?? '');
  const random = new Random(seed, t.name);
  const matching = random.sample(edits.filter((edit) => pattern.test(edit.name)));
  const chosen = [...matching.filter((edit) => edit.always), ...sampled(matching.filter((edit) => !edit.always))];

  module.write('recipe.lua', recipe);
  let { input } = subject;
  const first = await deploy(subject, input, 'the first deployment');
  assert.ok(first.accepted && first.changed, `the first deployment changed nothing\n${first.output}`);
  const counts = { changed: 0, unchanged: 0, rejected: 0 };
  for (const edit of random.sample([...chosen, failure])) {
    const edited = structuredClone(input);
    edit.apply(edited);
    const { accepted, changed } = await deploy(subject, edited, edit.name);
    assert.ok(!accepted || edit !== failure, `${edit.name}: the tool accepted it`);
    if (accepted) counts[changed ? 'changed' : 'unchanged'] += 1;
    else counts.rejected += 1;
    if (accepted && !edit.temporary) {
      input = edited;
    } else {
      const reverted = await deploy(subject, input, `${edit.name}, reverted`);
      assert.ok(reverted.accepted, `${edit.name}: the reversal failed\n${reverted.output}`);
    }
  }
  t.diagnostic(`seed ${seed}: ${JSON.stringify(counts)}`);
}
