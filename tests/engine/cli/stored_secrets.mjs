// Searches everything that a run stores for its secrets. These tests apply to every store.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';

import { APPROVE, CiJobs, SET_IMAGE } from './ci_jobs.mjs';

export const SECRETS = { A: "marker-a'1", B: 'marker-b2' };
export const WRITE_ENV = "step('configure', function() fs.write('.env', 'A=' .. p.a) end)";
export const header = () => "local p = recipe { params = { a = param.secret { env = 'A' } } }";
const TRACE = `sh { [[bash -xc ': "$P"']], env = { P = p.a } }`;

function decoded(name, content) {
  if (name !== 'secrets.json') return content;
  return Object.values(JSON.parse(content).secrets).map((value) => Buffer.from(value, 'base64')).join('\n');
}

function withMarkers(files) {
  const names = files.filter(([path, content]) => decoded(basename(path), content).includes('marker-')).map(([path]) => basename(path));
  return [...new Set(names)].sort();
}

/** Returns the names of the local store's files that contain a secret. */
export async function localHolders(ci) {
  const paths = await ci.sh('find "$PWD" -type f "(" -path "*/.runbook/*" -o -path "$PWD/store/*" ")"');
  return withMarkers(paths.split('\n').map((path) => [path, fs.readFileSync(path, 'latin1')]));
}

/** `storeOf()` returns the variables that select the store. `remoteFiles(ci)` returns its other data as [name, content]. */
export function testStoredSecrets(storeOf, remoteFiles = () => []) {
  const create = (t, recipe, env) =>
    CiJobs.create(t, recipe, { setup: 'printf ".env\\n.npmrc\\n" >.gitignore', env: { ...storeOf(), ...SECRETS, ...env } });
  const holders = async (ci) => [...new Set([...await localHolders(ci), ...withMarkers(await remoteFiles(ci))])];

  for (const CI of ['true', '']) {
    test(`a finished run stores no supplied secret (CI=${CI})`, async (t) => {
      const ci = await create(t, `${header()} ${WRITE_ENV} shell('edit', 'echo "$A" >>app.yaml')
        step('trace', function() ${TRACE} end) shell('diagnose', 'env | grep ^B=') gate 'go'
        secret('b', { env = 'B' })`, { CI });
      await ci.job(10, 'run', 'r.lua');
      assert.notDeepEqual(await holders(ci), []);
      if (CI) await ci.clone();
      assert.doesNotMatch(await ci.here(0, ...APPROVE), /stores a secret|warning/);
      assert.deepEqual(await holders(ci), []);
      assert.match(await ci.here(0, 'logs', '@last', 'diagnose'), /B=\[secret b\]/);
      for (const step of ['trace', 'diagnose']) assert.doesNotMatch(await ci.here(0, 'show', '@last', step), /rbsecret/);
    });
  }

  test('the copies of a file go when the run deletes it, also in a later job', async (t) => {
    const ci = await create(t, `${header()} step('install', function() fs.write('.npmrc', p.a) sh 'true' fs.remove '.npmrc' end)
      ${WRITE_ENV} gate 'go' shell('clean', 'rm .env') gate 'last'`);
    await ci.job(10, 'run', 'r.lua');
    assert.deepEqual(await holders(ci), ['edits-3']);
    await ci.job(10, ...APPROVE);
    assert.deepEqual(await holders(ci), []);
  });

  test('a copy stays if a failed command has deleted the file', async (t) => {
    const ci = await create(t, "shell('write', 'echo 1 >new') shell('use', 'rm new && test -e $OUTSIDE/up')");
    await ci.job(1, 'run', 'r.lua');
    ci.write('up', '');
    await ci.job(0, 'resume', '--repeat', 'use');
  });

  for (const flags of [[], ['--force']]) {
    test(`a cancel deletes the copies without knowing the secret [${flags}]`, async (t) => {
      const ci = await create(t, `${header()} ${WRITE_ENV} gate 'go'`);
      await ci.job(10, 'run', 'r.lua');
      delete ci.env.A;
      delete ci.env.CI;
      await ci.job(0, 'cancel', '@last', ...flags);
      assert.deepEqual([await holders(ci), ci.exists('work/.env')], [[], false]);
    });
  }

  test('the last lines name the file that keeps a secret, and an undo in a fresh checkout has it', async (t) => {
    const ci = await create(t, `${header()}
      step('login', { undo = function(key) sh('cat ' .. key .. ' >$DONE') end }, function()
        local key = fs.temp() .. '/key'
        fs.write(key, p.a)
        return key
      end)`);
    assert.match(await ci.job(0, 'run', 'r.lua'), /stores a secret in files\/tmp-\S+\/key $/);
    assert.deepEqual(await holders(ci), ['key']);
    await ci.job(0, 'undo', '@last', '--yes');
    assert.deepEqual(ci.done(), [SECRETS.A]);
  });

  test('an undo in a fresh checkout stops for a deleted copy, and restores the others', async (t) => {
    const ci = await create(t, `${header()} ${WRITE_ENV} ${SET_IMAGE} shell('deploy', 'true', { undo = function() sh 'cat app.yaml >$DONE' end })`);
    await ci.job(0, 'run', 'r.lua');
    ci.env.CI = '';
    assert.match(await ci.job(12, 'undo', '@last', '--yes'), /\.env is missing/);
    await ci.here(0, 'undo', '@last', '--yes', '--accept-files');
    assert.deepEqual(ci.done(), ['shop:2']);
  });

  test('an encoded secret stays if a step has returned it', async (t) => {
    const ci = await create(t, `${header()} step('trace', { undo = function(text) sh { 'cat >$DONE', stdin = text } end },
      function() return ${TRACE}.stderr end)`);
    await ci.job(0, 'run', 'r.lua');
    await ci.job(0, 'undo', '@last', '--yes');
    assert.deepEqual(ci.done(), ["+ : 'marker-a'\\''1'"]);
  });
}
