// Runs each operation directly and through runbook, with the real tools. The resulting states must be equal, unless
// runbook said why not before it acted. README.md describes the rows in equivalence/.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, cache, runbook } from '../support/project.mjs';
import { sampled } from '../support/share.mjs';

const PATH = `${join(cache, 'bin')}:${process.env.PATH}`;
const selected = new RegExp(process.env.CONFORMANCE_CASES ?? '');

/** Each starts a system, and returns a function that connects a project to it. */
const SYSTEMS = {
  async kubernetes(server) {
    server.env.CONTROL_PLANE = 'api';
    await server.serveReal('control_plane.sh');
    return async (project) => {
      project.write('.kube/config', server.read('kubeconfig'), 0o600);
      await project.sh(`kubectl create namespace ${project.id}; kubectl config set-context --current --namespace ${project.id}`);
    };
  },
  async nomad(server) {
    await server.serveReal('nomad_agent.sh');
    return (project) => (project.env.NOMAD_ADDR = server.read('address').trim());
  },
  terraform: () => (project) => (project.env.CHECKPOINT_DISABLE = '1'),
};

/** Prepares one side of a comparison. Its `state` has "ID" in place of the project's ID. */
async function prepare(t, connect, row) {
  const project = new Project(t, { PATH });
  await connect(project);
  const operation = await row(project);
  const state = async () => JSON.stringify(await operation.state()).replaceAll(project.id, 'ID');
  return { launcher: [], ...operation, project, state };
}

async function compare(t, connect, row) {
  const reference = await prepare(t, connect, row);
  const initial = await reference.state();
  const direct = await reference.project.start(...reference.launcher, 'sh', '-ec', reference.direct).ended;
  assert.equal(direct.code, 0, direct.output);
  const expected = await reference.state();
  assert.notEqual(expected, initial, 'the direct command changed nothing');

  const { project, launcher, recipe, state, warns, fails, tolerates } = await prepare(t, connect, row);
  project.write('recipe.lua', recipe);
  const { code, output } = await project.start(...launcher, runbook, 'run', 'recipe.lua').ended;
  if (fails) {
    assert.notEqual(code, 0, output);
    assert.match(output, fails);
    assert.equal(await state(), initial);
    return;
  }
  assert.equal(code, 0, output);
  if (warns) {
    assert.match(output, warns);
    assert.notEqual(await state(), expected, 'the warning is a false alarm');
  } else {
    if (tolerates) assert.match(output, tolerates); // a warning, although the result is right in this case
    else assert.doesNotMatch(output, /warning:/);
    assert.equal(await state(), expected);
  }
}

const directory = new URL('equivalence/', import.meta.url);
const tables = await Promise.all(readdirSync(directory).map((file) => import(new URL(file, directory))));

for (const [system, start] of Object.entries(Object.assign(SYSTEMS, ...tables.map((table) => table.systems)))) {
  const rows = tables.flatMap((table) => Object.entries(table[system] ?? {})).filter(([name]) => selected.test(name));
  if (rows.length === 0) continue;
  test(system, async (t) => {
    const connect = await start(new Project(t, { PATH }));
    for (const [name, row] of sampled(rows)) await t.test(name, (t) => compare(t, connect, row));
  });
}
