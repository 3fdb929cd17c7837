// What a resume checks after calls that left a workload unchanged. kubectl is a fake.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { InputProject } from '../../engine/files/inputs/project.mjs';
import { top } from '../../support/project.mjs';

const KUBECTL = `exec sh '${join(top, 'tests/engine/stops/unchanged_kubectl.sh')}' "$@"`;

const kubectl = (name, options) => `require('kubectl').${name} { ${options}, context = 'test', namespace = 'shop' }`;
const step = (name, body, options = '') => `step('${name}', { ${options} }, function() ${body} end)\n`;
const APPLY = kubectl('apply', `text = 'kind: Deployment'`);
const PATCH = kubectl('patch', `'deployment/web', { spec = { template = { metadata = { labels = { a = 'b' } } } } }`);
const DEPLOY = step('deploy', APPLY);
const [DELETE, REVERT] = ['rm image', 'echo old >image'];
const REMOVED = /was removed after step "deploy"/;
const REVERTED = /was reverted to its state before step "deploy"/;

/** The image is `image` before the run. After its failure and the command `meanwhile`, a resume must exit with `code`. */
function scenario(name, { image = 'new', steps = DEPLOY, meanwhile, code, prints, then }) {
  test(name, async (t) => {
    const project = new InputProject(t, steps + step('verify', 'verify()'), { image: `${image}\n` });
    project.install('kubectl', KUBECTL);
    await project.failAndCorrect({});
    await project.sh(meanwhile);
    const output = (await project.exits(code, 'resume')).replace(/\s+/g, ' ');
    if (prints) assert.match(output, prints);
    else assert.doesNotMatch(output, /was removed|was reverted|has changed since|cannot check/);
    await then?.(project);
  });
}

scenario('a missing workload stops a resume, and a rerun deploys it', {
  meanwhile: DELETE, code: 11, prints: REMOVED,
  async then(project) {
    await project.exits(0, 'resume', '--rerun', 'deploy');
    assert.deepEqual(project.lines('image'), ['new']);
  },
});
scenario('a workload that still exists does not stop a resume', { meanwhile: ':', code: 0 });
for (const [answer, image] of [['--reuse', 'old'], ['--rerun', 'new']]) {
  scenario(`another template stops a resume until ${answer}`, {
    meanwhile: REVERT, code: 11, prints: /has changed since step "deploy".*--reuse deploy/,
    async then(project) {
      await project.exits(0, 'resume', answer, 'deploy');
      assert.deepEqual(project.lines('image'), [image]);
    },
  });
}
scenario('an apply that is repeated is not checked', { steps: step('deploy', `${APPLY} verify()`), meanwhile: DELETE, code: 0 });
scenario('the run may delete the workload', { steps: DEPLOY + step('remove', kubectl('delete', `'deployment/web'`)), meanwhile: ':', code: 0 });
scenario('a missing workload with a later patch needs a rewind', {
  steps: DEPLOY + step('patch', PATCH), meanwhile: DELETE, code: 11, prints: /runbook resume \S+ --from deploy/,
});
scenario('a rerun that changes nothing is checked', {
  image: 'old', meanwhile: 'rm online; runbook resume --rerun deploy || touch online; rm image', code: 11, prints: REMOVED,
});

for (const [call, body] of Object.entries({ apply: APPLY, patch: PATCH })) {
  for (const [where, steps] of Object.entries({
    'the same step': step('deploy', `${APPLY} ${body}`),
    'a finished step': DEPLOY + step('again', body),
    'the failed step': DEPLOY + step('again', `${body} verify()`),
    on_fail: `on_fail(function() ${body} end) ${DEPLOY}`,
  })) {
    scenario(`an unchanged ${call} in ${where} does not hide a revert`, { image: 'old', steps, meanwhile: REVERT, code: 11, prints: REVERTED });
  }
}

for (const policy of ['repeat', 'reuse']) {
  scenario(`a revert with on_replay = '${policy}' stops`, {
    image: 'old', steps: step('deploy', APPLY, `on_replay = '${policy}'`), meanwhile: REVERT, code: 11, prints: REVERTED,
  });
}
