// Every kind of correction reaches the finished work, wherever the run continues.
// RUNBOOK_TEST_PLACES=docker or nomad selects the places that need that server.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { TerminalRun } from '../../support/terminal_run.mjs';
import { COMMIT } from './inputs/checkout.mjs';
import { Deployment, printedAnswer, startContainers, startNomad } from './places.mjs';

const SERVER = process.env.RUNBOOK_TEST_PLACES;
const PLACES = {
  'the same checkout': {},
  'another checkout': { isCloned: true },
  'a new container': { server: 'docker' },
  'a Nomad job': { server: 'nomad', run: '--on prod', resume: '--update' },
  'a Nomad job after a local session': { server: 'nomad', resume: '--on prod' },
  'a checkout after a Nomad job': { server: 'nomad', run: '--on prod', resume: '--here' },
};
const CHANGES = {
  'a command\'s file': { step: 'command', edit: 'printf new >app.conf', report: /RB1227/ },
  'a module\'s file': { step: 'file', edit: 'printf new >values.yaml', report: /RB1227/ },
  'a module\'s directory': { step: 'directory', edit: 'printf new >site/page', report: /RB1227/ },
  'a constant': { step: 'constant', edit: 'sed -i s/old/new/ r.lua', report: /RB1227 +VERSION/ },
  'nothing': {},
};

/** Types the command, and then the answer of each stop or closing warning. Returns all output. */
async function followAnswers(deployment, first) {
  let transcript = '';
  let ended;
  for (let line = first, count = 0; line; line = printedAnswer(ended.output.replace(/^\d\d:.*/gm, ''))) {
    assert.ok(++count <= 3, transcript);
    ended = await deployment.type(line);
    transcript += `$ ${line}\n${ended.output}`;
  }
  assert.equal(ended.code, 0, transcript);
  return transcript;
}

async function checkCell(deployment, { isCloned, run = '', resume = '', server }, { step, edit, report }) {
  await deployment.fail(run);
  if (isCloned) await deployment.clone();
  if (edit) await deployment.project.sh(isCloned ? `${edit}; ${COMMIT} -a` : edit);
  const transcript = await followAnswers(deployment, `runbook resume @last ${resume}`);
  assert.deepEqual(deployment.corrected(), step ? [step] : [], transcript);
  if (report) assert.match(transcript, report);
  else assert.doesNotMatch(transcript, /RB\d|warning|has changed|cannot check/);
  if (server === 'docker') assert.doesNotMatch(transcript, /--accept-changes/);
}

test('after the printed answers, the system has the corrected content', async (t) => {
  const prepare = await { docker: startContainers, nomad: startNomad }[SERVER]?.(t);
  const subtest = (name, body) => t.test(name, (inner) => {
    const deployment = new Deployment(inner);
    prepare?.(deployment);
    return body(deployment);
  });
  const places = Object.entries(PLACES).filter(([, { server }]) => server === SERVER);
  assert.notEqual(places.length, 0);
  for (const [where, place] of places) {
    for (const [what, change] of Object.entries(CHANGES)) await subtest(`${where}, ${what}`, (one) => checkCell(one, place, change));
  }
  if (SERVER !== 'nomad') return;

  for (const [where, place] of places) {
    await subtest(`${where}: filtered, excluded and ignored files are no change`, async (deployment) => {
      await deployment.project.sh(`echo 'app.conf eol=crlf' >.gitattributes; printf 'old\\r\\n' >app.conf; touch excluded site/a.tmp
        sed -i 's/cp app/ls; &/' r.lua`);
      await deployment.fail(place.run);
      assert.doesNotMatch(await deployment.exits(0, `runbook resume @last ${place.resume}`), /warning|cannot check/);
    });
  }
  await subtest('--update in a colleague\'s checkout asks, or warns', async (deployment) => {
    await deployment.fail('--on prod');
    await deployment.clone();
    await deployment.project.sh(`git switch -qc draft; echo >draft.tf; git add draft.tf; ${COMMIT}`);
    const terminal = new TerminalRun(deployment.project, ['resume', '@last', '--update']);
    assert.match(await terminal.expect('[y/N]'), /your draft\.tf/);
    terminal.press('Enter');
    await terminal.exits(12);
    assert.deepEqual(await deployment.warnings(), []);
    await deployment.exits(0, 'runbook resume @last --update');
    assert.match(JSON.stringify(await deployment.warnings()), /resumed at commit.*files of its own: draft\.tf/);
  });
  await subtest('--update with --from follows the new job', async (deployment) => {
    await deployment.fail('--on prod');
    await deployment.exits(0, 'printf new >app.conf; runbook resume @last --update --from command --yes');
    assert.deepEqual(deployment.corrected(), ['command']);
  });
  await subtest('--update in the submitter\'s checkout warns only of its commit', async (deployment) => {
    await deployment.fail('--on prod');
    await deployment.exits(0, `echo >notes; git add notes; ${COMMIT}; runbook resume @last --update`);
    assert.deepEqual((await deployment.warnings()).map(({ kind }) => kind), ['changed_commit']);
  });
});
