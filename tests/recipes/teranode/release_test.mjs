// recipes/teranode/release with real git, go, ssh, a real registry, and the release page of tests/fakes/github. A host builds for
// amd64, a cross-compiler of this machine for arm64.
import { strict as assert } from 'node:assert';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { eventually } from '../../fakes/coophive/programs.mjs';
import { Started } from '../../fakes/started.mjs';
import { top } from './machine.mjs';

const cache = process.env.RUNBOOK_REAL_CACHE ?? join(homedir(), '.cache/runbook-real');
/// A whole proof kills it at every event, which takes twenty minutes.
const kills = process.env.RUNBOOK_SHARE === '100' ? 'all' : (process.env.RUNBOOK_KILLS ?? '2');

/// Starts a server of tests/real, and returns its folder.
async function serve(t, folder, name) {
  const place = join(folder, name);
  const env = { ...process.env, RUNBOOK_REAL_CACHE: cache };
  const server = spawn('sh', [join(top, 'tests/real', `${name}.sh`), place], { env, stdio: 'ignore' });
  const ended = new Promise((resolve) => server.on('close', resolve));
  t.after(() => server.kill() && ended);
  await eventually(`${name} answers`, () => server.exitCode !== null || existsSync(join(place, 'ready')));
  assert.equal(server.exitCode, null, `${name} did not start`);
  return place;
}

test('a tag becomes one release with the same files, wherever it is cut off', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'release-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const github = await Started.begin(t, 'github/github.mjs');
  const [registry, host] = [await serve(t, folder, 'registry'), await serve(t, folder, 'ssh_server')];
  const go = spawnSync('go', ['env', 'GOROOT', 'GOCACHE'], { encoding: 'utf8' }).stdout.split('\n');

  // The host's go has the cache of this machine's: what is built there for the first time takes minutes.
  mkdirSync(join(folder, 'bin'));
  const program = (path, text) => writeFileSync(path, `#!/bin/sh\n${text} "$@"\n`, { mode: 0o755 });
  program(join(folder, 'bin/ssh'), `exec /usr/bin/ssh -F '${host}/config'`);
  program(join(host, 'bin/go'), `GOCACHE='${go[1]}' exec '${go[0]}/bin/go'`);
  const signer = join(folder, 'signer');
  spawnSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', signer]);

  const env = {
    ...github.environment,
    HOME: folder,
    PATH: `${folder}/bin:${cache}/bin:${process.env.PATH}`,
    GOCACHE: go[1],
    GITHUB_FOLDER: github.folder,
    WRITER: github.environment.GITHUB_TOKEN,
    REGISTRY: readFileSync(join(registry, 'address'), 'utf8').trim(),
    SIGNER: signer,
    SOURCE: join(top, 'tests/recipes/teranode/release/source'),
  };
  const words = ['test', '--crash', '--cuts', kills, '--timeout', '2h', 'tests/recipes/teranode/release/real_test.lua'];
  const child = spawn(join(top, 'build/runbook'), words, { cwd: top, env, stdio: ['ignore', 'pipe', 'inherit'] });
  let said = '';
  child.stdout.on('data', (text) => (said += text));
  assert.equal(await new Promise((resolve) => child.on('close', resolve)), 0, said);
  t.diagnostic(said);
});
