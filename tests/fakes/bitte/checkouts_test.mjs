// The repositories, without the tools that evaluate them: what make and the scripts of their projects do.
import { strict as assert } from 'node:assert';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { environment } from '../../support/processes.mjs';
import { Started } from '../started.mjs';

const here = dirname(fileURLToPath(import.meta.url));

/// A new folder with what a program of this folder makes there.
function make(t, program, ...settings) {
  const folder = mkdtempSync(join(tmpdir(), 'bitte-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const made = spawnSync(process.execPath, [join(here, program), join(folder, 'it'), ...settings], {
    env: environment(),
    encoding: 'utf8',
  });
  assert.equal(made.status, 0, made.stderr);
  return join(folder, 'it');
}

test('make replaces the key pair once another file has come into secrets/, and names it after nothing without BITTE_CLUSTER', (t) => {
  const folder = make(t, 'repository.mjs');
  const nix = '#!/bin/sh\necho "$2 $$" >"$3"\necho "$2" >"$4"\n';
  writeFileSync(join(folder, '../nix-store'), nix, { mode: 0o755 });
  const run = (variables) => {
    const env = environment({ PATH: `${dirname(folder)}:${process.env.PATH}`, ...variables });
    const { status, stderr } = spawnSync('make', ['secrets/nix-public-key-file'], {
      cwd: folder,
      env,
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    return readFileSync(join(folder, 'secrets/nix-secret-key-file'), 'utf8');
  };
  const first = run({ BITTE_CLUSTER: 'infra-production' });
  assert.match(first, /^infra-production-0 /);
  writeFileSync(join(folder, 'secrets/ca.pem'), '');
  utimesSync(join(folder, 'secrets/nix-secret-key-file'), 1, 1);
  assert.notEqual(run({ BITTE_CLUSTER: 'infra-production' }), first);
  utimesSync(join(folder, 'secrets/nix-secret-key-file'), 1, 1);
  assert.match(run({}), /^-0 /);
  const { stdout } = spawnSync('git', ['-C', folder, 'status', '--porcelain', '--untracked-files=all'], {
    env: environment(),
    encoding: 'utf8',
  });
  assert.equal(stdout, '', 'secrets are ignored');
});

/// GitHub with the repository plutus-ops. `show(words)` is what git says of its files and commits.
async function beginGitHub(t) {
  const github = await Started.begin(t, 'github/github.mjs');
  const ops = join(github.folder, 'repositories/input-output-hk/plutus-ops.git');
  const git = (words) => execFileSync('git', words, { env: environment(), encoding: 'utf8' });
  git(['clone', '--quiet', '--bare', make(t, 'plutus.mjs'), ops]);
  return Object.assign(github, { show: (...words) => git(['-C', ops, ...words]) });
}

/// What the script of a project does in a workflow for a push to `slug`: { code, out, error }.
const deploy = (github, cwd, slug, revision) =>
  github.run('./scripts/deploy-bitte', { cwd, env: { GITHUB_SHA: revision, GITHUB_REF_SLUG: slug } });

test('a push is looked up by its slug, by another rule in each project', async (t) => {
  const github = await beginGitHub(t);
  const revision = 'a'.repeat(40);
  for (const [variant, slug, environment, name] of [
    ['marlowe', 'main', 'staging', 'marlowe'],
    ['marlowe', 'deploy-hernan2', 'hernan', 'marlowe'],
    ['plutus', 'v2021-12-01', 'plutusProduction', 'plutus'],
    ['website', 'production', 'production', 'marloweWebsite'],
  ]) {
    const { code, error } = await deploy(github, make(t, 'upstream.mjs', `variant=${variant}`), slug, revision);
    assert.deepEqual([code, error], [0, '']);
    assert.equal(
      github.show('show', `master:revisions/${environment}/${name}.cue`),
      `package ${environment}\n\n${name}: "${revision}"\n`,
    );
    assert.equal(github.show('log', '-1', '--format=%s'), `${environment}: Bump ${name} to ${revision}\n`);
  }
});

test('an unknown branch fails, and nothing is written when nothing changes', async (t) => {
  const github = await beginGitHub(t);
  const folder = make(t, 'upstream.mjs');
  const { code, error } = await deploy(github, folder, 'feature-x', 'b'.repeat(40));
  assert.deepEqual([code, error], [1, 'no environment is mapped to feature-x\n']);
  for (let i = 0; i < 2; i++) assert.equal((await deploy(github, folder, 'main', 'b'.repeat(40))).code, 0);
  assert.deepEqual([github.count('GET contents'), github.count('PUT contents')], [2, 1]);
});
