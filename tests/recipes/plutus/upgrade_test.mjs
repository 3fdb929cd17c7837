// Runs that the released version started are restarted by the current build, which does only the missing work.
// Needs git, cue and nomad, as root in its own network and mount namespaces (README.md).
import { strict as assert } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { killCount } from '../../support/share.mjs';
import { Installation, killPoints } from '../upgrade.mjs';
import { Site } from './site.mjs';

const kills = killCount(2);
const built = { check_runs: [{ name: 'hydra', status: 'completed', conclusion: 'success' }] };

/// Runs the installed recipes in a site.
class Upgrades {
  constructor(t, site) {
    rmSync(join(site.folder, 'recipes'), { recursive: true }); // this copy would hide the installed recipes
    this.t = t;
    this.installation = new Installation(t);
    this.options = { cwd: site.folder, env: site.env };
  }

  static arguments(recipe, params, gates) {
    const given = Object.entries({ ops: 'plutus-ops', ...params }).flatMap((pair) => ['-p', pair.join('=')]);
    const approvals = gates.flatMap((gate) => ['--approve', gate]);
    return [`plutus/${recipe}`, ...given, ...approvals];
  }

  /// Runs a recipe to its end with the released version, and returns the events.
  released(recipe, params, gates = []) {
    this.installation.installReleased();
    return this.installation.succeeds(['run', ...Upgrades.arguments(recipe, params, gates)], this.options);
  }

  /// Kills the released version at an event, and finishes the work with the current build.
  restarted(killAt, recipe, params, gates = []) {
    const args = Upgrades.arguments(recipe, params, gates);
    return this.installation.restartsAfterUpgrade(args, { ...this.options, killAt });
  }

  /// Calls `round(run, number)` once with the released version alone, and then once for each kill point. `round`
  /// prepares a change, calls `run(params, gates)`, and checks the side effects.
  async check(recipe, round) {
    let whole;
    await round(async (...rest) => (whole = await this.released(recipe, ...rest)), 0);
    for (const [index, killAt] of killPoints(this.t, recipe, whole, kills).entries()) {
      await round((...rest) => this.restarted(killAt, recipe, ...rest), index + 1);
    }
  }
}

/// Pushes a new commit of marlowe-cardano to a branch, and returns its hash.
function pushCommit(site, branch) {
  site.must(['git', '-C', 'marlowe-cardano', 'commit', '--quiet', '--allow-empty', '-m', `For ${branch}`]);
  site.must(['git', '-C', 'marlowe-cardano', 'push', '--quiet', 'origin', `HEAD:refs/heads/${branch}`]);
  return site.must(['git', '-C', 'marlowe-cardano', 'rev-parse', 'HEAD']).trim();
}

const commitCount = (site, name, range = 'HEAD') => Number(site.must(['git', '-C', site.bare(name), 'rev-list', '--count', range]));

async function versions(site, namespace) {
  const jobs = await site.nomad(`/v1/jobs?namespace=${namespace}`);
  const full = await Promise.all(jobs.map(({ ID }) => site.nomad(`/v1/job/${ID}?namespace=${namespace}`)));
  return Object.fromEntries(full.map(({ ID, Version }) => [ID, Version]));
}

test('update_revisions and autodeploy are restarted, and commit once', async (t) => {
  const site = await Site.begin(t, { projects: { 'marlowe-cardano': 'marlowe' }, told: built });
  const upgrades = new Upgrades(t, site);
  await upgrades.check('update_revisions', async (run) => {
    const [commit, before] = [pushCommit(site, 'next'), commitCount(site, 'plutus-ops')];
    await run({ environment: 'hernan', revisions: '{"marlowe": "next"}' });
    assert.match(site.show('plutus-ops', 'revisions/hernan/marlowe.cue'), new RegExp(commit));
    assert.equal(commitCount(site, 'plutus-ops'), before + 1);
  });
  await upgrades.check('autodeploy', async (run, number) => {
    const branch = `deploy-${'x'.repeat(number + 1)}`; // the deploy script ignores digits
    const [commit, before] = [pushCommit(site, branch), commitCount(site, 'plutus-ops')];
    const gates = ['marlowe-cardano/approve the push', 'deploy these commits'];
    await run({ environment: 'hernan', branch, upstream: 'marlowe-cardano' }, gates);
    assert.match(site.show('plutus-ops', 'revisions/hernan/marlowe.cue'), new RegExp(commit));
    assert.equal(commitCount(site, 'plutus-ops'), before + 1);
    assert.equal(commitCount(site, 'marlowe-cardano', 'HEAD..autodeploy/hernan'), number + 1);
    assert.equal(site.github.count('POST pulls'), 1);
  });
});

test('adhoc_environment and remove_environment are restarted, and open one pull request each', async (t) => {
  const told = { merged_at_look: 1, merge: 'squash', delete_branch: true };
  const site = await Site.begin(t, { settings: { environments: 'plutus-staging' }, told });
  await site.startNomad();
  const environments = Array.from({ length: kills + 1 }, (_, number) => `erin${number}`);
  await site.startProxy(t, environments.flatMap((name) => [`web-ghc-${name}.plutus.test`, `plutus-playground-${name}.plutus.test`]));
  const upgrades = new Upgrades(t, site);
  const initial = site.show('plutus-ops', 'deploy.cue');
  await upgrades.check('adhoc_environment', async (run, number) => {
    const [environment, before] = [environments[number], commitCount(site, 'plutus-ops')];
    await run({ environment, variant: 'plutus' }, ['approve the push']);
    assert.deepEqual(await versions(site, environment), { 'plutus-playground': 0, 'web-ghc-server': 0 });
    assert.deepEqual([commitCount(site, 'plutus-ops'), site.github.count('POST pulls')], [before + 1, number + 1]);
  });
  await upgrades.check('remove_environment', async (run, number) => {
    const [environment, before] = [environments[number], commitCount(site, 'plutus-ops')];
    await run({ environment }, ['approve the push']);
    assert.ok(!(await site.nomad('/v1/namespaces')).some(({ Name }) => Name === environment));
    assert.deepEqual([commitCount(site, 'plutus-ops'), site.github.count('POST pulls')], [before + 1, kills + number + 2]);
  });
  assert.equal(site.show('plutus-ops', 'deploy.cue'), initial);
});

test('deploy_job and redeploy_changed are restarted, and register each job once', async (t) => {
  const site = await Site.begin(t, { settings: { environments: 'plutus-staging' } });
  await site.startNomad();
  await site.nomad('/v1/namespace/plutus-staging', { method: 'PUT', body: '{"Name": "plutus-staging"}' }).catch(() => {});
  const upgrades = new Upgrades(t, site);
  let version = 0;
  const redeploys = (params, gates) => async (run) => {
    const revision = String(version).padStart(40, '0');
    site.push('plutus-ops', 'revisions/plutusStaging/plutus.cue', (text) => text.replace(/"\w+"/, `"${revision}"`));
    await run(params, gates);
    assert.deepEqual(await versions(site, 'plutus-staging'), { 'plutus-playground': version, 'web-ghc-server': version });
    version++;
  };
  await upgrades.check('deploy_job', redeploys({ environment: 'plutus-staging' }, ['approve']));
  await upgrades.check('redeploy_changed', redeploys({}, []));
});
