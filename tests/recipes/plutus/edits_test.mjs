// What the recipes write, against who reads it: cue, GitHub, and the script that runs for each push.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';

import { Site } from './site.mjs';

const revision = (text) => /: "(\w+)"/.exec(text)[1];

test('a branch of marlowe-cardano deploys by the edited script, which GitHub runs', async (t) => {
  const site = await Site.begin(t, { projects: { 'marlowe-cardano': 'marlowe' }, told: { secrets: [] } });
  site.must(['git', '-C', 'marlowe-cardano', 'push', '--quiet', 'origin', 'HEAD:refs/heads/feature/Hernan2']);
  const params = { environment: 'hernan', branch: 'feature/Hernan2', upstream: 'marlowe-cardano' };
  const answers = ['--approve', 'marlowe-cardano/approve the push', '--approve', 'deploy these commits'];
  const { code, output } = await site.run('autodeploy', params, ...answers);
  assert.equal(code, 0, output);
  assert.match(output, /git merge origin\/\w+; git push/);
  const head = site.must(['git', '-C', 'marlowe-cardano', 'rev-parse', 'HEAD']).trim();
  assert.equal(revision(site.show('plutus-ops', 'revisions/hernan/marlowe.cue')), head);

  const clone = site.clone('marlowe-cardano');
  site.must(['git', '-C', clone, 'checkout', '--quiet', 'autodeploy/hernan']);
  const pushed = 'c'.repeat(40);
  Object.assign(site.env, { GITHUB_SHA: pushed, GITHUB_REF_SLUG: 'feature-hernan2' });
  site.must(['./scripts/deploy-bitte'], clone);
  assert.equal(revision(site.show('plutus-ops', 'revisions/hernan/marlowe.cue')), pushed);

  const again = await site.run('autodeploy', params, ...answers);
  assert.equal(again.code, 0, again.output);
  assert.equal(site.github.count('POST pulls'), 1);
});

test('a revision is written again when the file has changed, and by a pull request where that alone may', async (t) => {
  const site = await Site.begin(t, { projects: { 'marlowe-cardano': 'marlowe' } });
  const file = 'revisions/staging/marlowe.cue';
  for (const [said, branch] of [
    [`${file} does not match 0c1f`, 'HEAD'],
    ['is at 0c1f but expected 7a3e', 'HEAD'],
    ['Repository rule violations found: Changes must be made through a pull request.', 'revisions/staging'],
  ]) {
    site.must(['git', '-C', 'marlowe-cardano', 'commit', '--quiet', '--allow-empty', '-m', said]);
    site.must(['git', '-C', 'marlowe-cardano', 'push', '--quiet', 'origin', 'HEAD']);
    const head = site.must(['git', '-C', 'marlowe-cardano', 'rev-parse', 'HEAD']).trim();
    site.github.tell({
      check_runs: [{ name: 'hydra', status: 'completed', conclusion: 'success' }],
      faults: [{ request: 'PUT contents', status: 409, error: said }],
    });
    const { code, output } = await site.run('update_revisions', {
      environment: 'staging',
      revisions: `{"marlowe": "${head}"}`,
    });
    assert.equal(code, 0, output);
    assert.equal(site.show('plutus-ops', file, branch), `package staging\n\nmarlowe: "${head}"\n`);
  }
  assert.equal(site.github.count('POST pulls'), 1);
});

test('the gates name the environments that share the revisions, and every check that has not passed', async (t) => {
  const checks = Array.from({ length: 40 }, (_, index) => ({ name: `hydra-build-${index + 1}`, status: 'queued' }));
  const site = await Site.begin(t, { projects: { 'marlowe-cardano': 'marlowe' }, told: { check_runs: checks } });
  site.push('plutus-ops', 'deploy.cue', (text) => text.replace('revisions["hernan"]', 'revisions["staging"]'));
  const head = site.must(['git', '-C', 'marlowe-cardano', 'rev-parse', 'HEAD']).trim();
  const shared = await site.run('update_revisions', { environment: 'hernan', revisions: `{"marlowe": "${head}"}` });
  assert.equal(shared.code, 10, shared.output);
  assert.match(shared.output, /revisions\/staging is also used by staging/);

  const unbuilt = site.runbook('resume', '--approve', 'change the shared revisions');
  assert.equal((await unbuilt.ended).code, 10, unbuilt.output);
  for (const { name } of checks) assert.match(unbuilt.output, new RegExp(`${name}: queued`));
  assert.equal(site.github.count('PUT contents'), 0);
});
