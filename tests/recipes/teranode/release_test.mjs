// recipes/teranode/release with real git, go, ssh, a real registry, and the release page of tests/fakes/github. A host builds for
// amd64, a cross-compiler of this machine for arm64.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { Started } from '../../fakes/started.mjs';
import { cache, runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { killCount } from '../../support/share.mjs';
import { waitForServer } from '../../support/wait.mjs';

/// A whole proof kills it at every event, which takes twenty minutes.
const kills = process.env.RUNBOOK_SHARE === '100' ? 'all' : String(killCount(2));

/// Starts a server of tests/real, and returns its folder.
async function serve(t, folder, name) {
  const place = join(folder, name);
  const env = environment({ HOME: folder });
  const server = start(['sh', join(top, 'tests/real', `${name}.sh`), place], { env, stdio: 'ignore' });
  t.after(() => server.child.kill() && server.ended);
  await waitForServer(server, () => existsSync(join(place, 'ready')), { seconds: 600 });
  return place;
}

test('a tag becomes one release with the same files, wherever it is cut off', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'release-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const github = await Started.begin(t, 'github/github.mjs');
  const [registry, host] = [await serve(t, folder, 'registry'), await serve(t, folder, 'ssh_server')];
  const { HOME, XDG_CACHE_HOME, GOCACHE } = process.env; // to find the user's build cache
  const goEnv = environment({ HOME, XDG_CACHE_HOME, GOCACHE });
  const go = spawnSync('go', ['env', 'GOROOT', 'GOCACHE'], { env: goEnv, encoding: 'utf8' }).stdout.split('\n');

  // The host's go has the cache of this machine's: what is built there for the first time takes minutes.
  mkdirSync(join(folder, 'bin'));
  const program = (path, text) => writeFileSync(path, `#!/bin/sh\n${text} "$@"\n`, { mode: 0o755 });
  program(join(folder, 'bin/ssh'), `exec /usr/bin/ssh -F '${host}/config'`);
  program(join(host, 'bin/go'), `GOCACHE='${go[1]}' exec '${go[0]}/bin/go'`);
  const signer = join(folder, 'signer');
  spawnSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', signer]);

  const env = environment({
    ...github.environment,
    HOME: folder,
    PATH: `${folder}/bin:${cache}/bin:${process.env.PATH}`,
    GOCACHE: go[1],
    GITHUB_FOLDER: github.folder,
    WRITER: github.environment.GITHUB_TOKEN,
    REGISTRY: readFileSync(join(registry, 'address'), 'utf8').trim(),
    SIGNER: signer,
    SOURCE: join(top, 'tests/recipes/teranode/release/source'),
  });
  const words = ['test', '--crash', '--cuts', kills, '--timeout', '2h', 'tests/recipes/teranode/release/real_test.lua'];
  const { code, stdout, output } = await start([runbook, ...words], { cwd: top, env }).ended;
  assert.equal(code, 0, output);
  t.diagnostic(stdout);
});
