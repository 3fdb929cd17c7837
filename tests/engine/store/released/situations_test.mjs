// Resumes, cancels and undoes the unfinished runs that version 0.7.0 has left in situations/. situations.mjs has their recipes.
// A restored project counts as another working directory, so a resume with a corrected recipe needs --accept-changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { runbook } from '../../../support/paths.mjs';
import { TERRAFORM, commit, inProject } from './situations.mjs';
import { StoredProject } from './stored_project.mjs';

const RESUME = ['resume', '--approve', 'go'];
const CANCEL = ['cancel', '@last'];
const UNDO = ['undo', '@last', '--yes'];

async function restore(t, name) {
  const project = await StoredProject.create(t, runbook, 'sqlite');
  await project.restore(fileURLToPath(new URL(`situations/${name}`, import.meta.url)));
  return project;
}

const effects = (project) => project.lines('project/ledger');

/** Checks the state of the newest run, and all side effects since the old version started. */
async function assertEnd(project, state, expected) {
  assert.deepEqual(effects(project), expected, project.output);
  assert.equal((await project.json('status', '@last')).state, state);
}

/** Runs a command that must stop without a side effect. */
async function stops(project, code, pattern, ...args) {
  const before = effects(project);
  await project.exits(code, ...args);
  assert.match(project.output.replace(/\s+/g, ' '), pattern);
  assert.deepEqual(effects(project), before);
}

const BEGUN = ['network', 'web1', 'web2', 'back up'];
const FINALLY = ['close tunnel', 'unlock'];
const DEPLOYED = [...BEGUN, 'migrate', 'dns', ...FINALLY];
const DELETIONS = ['delete web2', 'delete web1', 'delete network'];

for (const edition of [1, 2, 3, 4]) {
  const name = `edition_${edition}`;

  test(`${name}: the resume and a later undo have the effects of an uninterrupted run`, async (t) => {
    const project = await restore(t, name);
    for (const start of [['resume'], ['run', 'r.lua']]) {
      await project.exits(0, ...start);
      await assertEnd(project, 'ok', DEPLOYED);
      await project.exits(0, ...UNDO);
      await assertEnd(project, 'undone', [...DEPLOYED, 'delete dns', 'restore', ...DELETIONS]);
      project.write('project/ledger', '');
    }
  });

  test(`${name}: the cancel runs each finally once, and a later undo does not repeat them`, async (t) => {
    const project = await restore(t, name);
    await project.exits(0, ...CANCEL);
    await assertEnd(project, 'cancelled', [...BEGUN, ...FINALLY]);
    await project.exits(0, ...UNDO, '--include-failed');
    await assertEnd(project, 'undone', [...BEGUN, ...FINALLY, 'restore', ...DELETIONS]);
  });

  test(`${name}: the undo reverts each finished step, and runs each finally`, async (t) => {
    const project = await restore(t, name);
    await project.exits(0, ...UNDO);
    await assertEnd(project, 'undone', [...BEGUN, ...DELETIONS, ...FINALLY]);
  });
}

test('an undo that has deleted the latest result of a step does not delete it again, and names the earlier one', async (t) => {
  const project = await restore(t, 'partial_undo');
  await project.exits(0, ...UNDO);
  assert.match(project.output, /vm1/);
  await assertEnd(project, 'undone', ['network', 'vm1', 'vm2', 'delete vm2', 'delete network']);
});

test('a killed cancel runs each finally once', async (t) => {
  const project = await restore(t, 'killed_cancel');
  await project.exits(0, ...CANCEL);
  await assertEnd(project, 'cancelled', ['close tunnel', 'drain', 'unlock']);
});

for (const name of ['null_setup', 'null_field']) {
  test(`${name}: the run keeps the branch that data.null has selected, but a new run reads nil`, async (t) => {
    const project = await restore(t, name);
    await project.exits(0, 'resume', '--dry-run');
    await project.exits(10, 'resume');
    await project.exits(0, ...RESUME);
    await assertEnd(project, 'ok', ['create']);
    if (name === 'null_field') {
      await project.exits(3, 'run', 'r.lua');
      project.write('project/r.lua', project.read('project/r.lua').replace(/data\.null.*/, '$& -- runbook: ignore'));
    }
    await project.exits(0, 'run', 'r.lua', '--approve', 'go');
    await assertEnd(project, 'ok', ['create', 'update']);
  });
}

test('a step whose input is unchanged is kept without a question, also after an edit that keeps the steps', async (t) => {
  const project = await restore(t, 'repeat_waiver');
  await commit(project, `echo "act 'last'" >>r.lua`);
  await project.exits(0, 'resume', '--accept-changes');
  await assertEnd(project, 'ok', ['check', 'wrong', 'last']);
});

test("a step that has finished under on_replay = 'repeat' is outdated by a corrected input", async (t) => {
  const project = await restore(t, 'repeat_waiver');
  await commit(project, 'echo right >app.conf');
  await stops(project, 11, /RB1227.*app\.conf/, 'resume', '--accept-changes');
  await project.follow(0, '--rerun copy');
  await assertEnd(project, 'ok', ['check', 'right']);
});

for (const [command, state, expected] of [[RESUME, 'ok', ['deploy ip1', 'release ip1']], [CANCEL, 'cancelled', ['release ip1']]]) {
  test(`${command[0]} accepts the Terraform backend that was recorded without TF_DATA_DIR`, async (t) => {
    const project = await restore(t, 'terraform_data_dir');
    project.install('terraform', TERRAFORM);
    await project.exits(0, ...command);
    await assertEnd(project, state, ['create ip1', ...expected]);
  });
}

test('a finally with a call that is now rejected runs after a correction', async (t) => {
  const project = await restore(t, 'rejected_finally');
  await stops(project, 1, /RB0306.*--no-checkout/, ...CANCEL);
  await inProject(project, `sed -i "s/'--no-checkout'//" r.lua`);
  await project.follow(0, '--accept-changes');
  await assertEnd(project, 'cancelled', ['lock', 'unlock']);
});

test('a link that a copy has left is not written through, and the run continues once it is removed', async (t) => {
  const project = await restore(t, 'copied_link');
  const [{ run }] = await project.json('runs');
  await stops(project, 1, /RB0803.*live\.conf/, 'resume');
  await inProject(project, 'ln -sf v2.conf current.conf');
  await stops(project, 1, /RB0803.*live\.conf/, 'run', 'r.lua', '--fresh');
  assert.equal(project.read('project/v1.conf'), 'one\n');
  await project.exits(0, ...CANCEL);
  await inProject(project, 'ln -sf v1.conf current.conf; rm live.conf');
  await project.exits(0, 'resume', run);
  assert.deepEqual([effects(project), project.read('project/live.conf')], [['reload'], 'one\n']);
});

for (const [answer, expected] of [['cancel', ['deploy 2']], ['--accept-changes', ['deploy 2', 'deploy 1']]]) {
  test(`a resume that has passed a newer run without a question is no consent, and ${answer} answers the stop`, async (t) => {
    const project = await restore(t, 'newer_run');
    const { run } = (await project.json('runs')).find(({ state }) => state === 'waiting');
    await stops(project, 12, /is older than the successful run/, 'resume', run, '--approve', 'go');
    await project.follow(0, answer);
    assert.deepEqual(effects(project), expected);
  });
}

test('a new clone does not publish a file whose edit was not recorded', async (t) => {
  const project = await restore(t, 'unrecorded_edit');
  await inProject(project, 'git checkout -q .');
  await stops(project, 12, /RB1225.*app\.yaml/, ...RESUME);
  await inProject(project, 'echo shop:2 >app.yaml');
  await project.exits(0, ...RESUME);
  await assertEnd(project, 'ok', ['shop:2']);
});

test('a new clone gets the edits that a CI job has saved', async (t) => {
  const project = await restore(t, 'saved_edit');
  await inProject(project, 'git checkout -q .');
  await project.exits(0, ...RESUME);
  await assertEnd(project, 'ok', ['shop:2']);
});

for (const [answer, repeated] of [['--rerun configure', ['configure new-token']], ['--reuse configure', []]]) {
  test(`a changed secret stops a run that has not recorded its uses, and the step is ${repeated.length ? 'repeated' : 'kept'}`, async (t) => {
    const project = await restore(t, 'unrecorded_secret');
    project.env.TOKEN = 'new-token';
    await stops(project, 12, /RB1322.*may have been passed to "?configure/, ...RESUME);
    await project.follow(0, answer);
    await assertEnd(project, 'ok', ['configure given-token', ...repeated, 'log in new-token']);
  });
}

const CORRECTIONS = {
  removed_edition: "sed -i 's/handles.edition() >= 2/true/' lib/prompts.lua",
  removed_reworded: "sed -i 's/handles.reworded//' lib/prompts.lua",
  removed_inputs: "sed -i 's/{ inputs = { size = 1 } }, //' r.lua",
};
const CREATED = ['network', 'plan', 'vm'];

for (const [name, correction] of Object.entries(CORRECTIONS)) {
  for (const [command, state, expected] of [
    [['resume'], 'ok', ['deploy', ...FINALLY]],
    [CANCEL, 'cancelled', FINALLY],
    [UNDO, 'undone', ['delete vm', 'delete network', ...FINALLY]],
  ]) {
    test(`${name}: ${command[0]} stops, and continues after a correction`, async (t) => {
      const project = await restore(t, name);
      const { code, output } = await project.launch(command).ended;
      assert.notEqual(code, 0, output);
      assert.deepEqual(effects(project), CREATED, output);
      await inProject(project, correction);
      project.output = output;
      if (state !== 'ok') {
        await project.follow(0, '--accept-changes', ...command.slice(2));
      } else if (name === 'removed_inputs') {
        await project.exits(0, 'resume', '--accept-changes');
      } else { // the old library fails in this version, so nothing shows what the edit has changed
        await project.exits(11, 'resume', '--accept-changes');
        await project.follow(0, '--reuse');
      }
      await assertEnd(project, state, [...CREATED, ...expected]);
    });
  }
}
