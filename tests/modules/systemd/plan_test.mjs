// Dry runs of examples/24_ssh.lua against a real sshd, with mocks of systemctl, sudo and curl. Needs root.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { plan, run, snapshot, startHost } from '../ssh/planning.mjs';

test('example 24 in a dry run', async (t) => {
  const project = new Project(t);
  cpSync(join(top, 'tests/modules/systemd/stand_in'), project.path('bin'), { recursive: true });
  cpSync(join(top, 'tests/modules/ssh/stand_in/sudo'), project.path('bin/sudo'));
  cpSync(join(top, 'examples/24_ssh.lua'), project.path('24_ssh.lua'));
  project.install('curl', '[ "$(systemctl show --value --property=ActiveState shop.service)" = active ] && echo ok');
  project.write('build/shop/serve', '#!/bin/sh\nexec sleep 120\n', 0o755);
  project.write('build/shop/prices', 'tea 3\n');
  await project.sh('mkdir opt units');
  await startHost(project, 'mount --bind opt /opt; mount --bind units /etc/systemd/system');
  project.defer(() => project.sh('systemctl stop shop.service'));
  const example = ['24_ssh.lua', '-p', 'host=server', '-p', 'version=2.1'];

  /** Plans the example, and checks that the host is left as it was. */
  async function planExample(code, verdicts) {
    const before = await snapshot(project, 'opt units');
    project.write('bin/asked', '');
    const planned = await plan(project, ...example);
    assert.deepEqual([planned.code, planned.verdicts], [code, verdicts], planned.output);
    assert.equal(await snapshot(project, 'opt units'), before);
    assert.deepEqual(project.lines('bin/asked').filter((line) => !line.startsWith('show ')), []);
    return planned.calls;
  }

  const fresh = await planExample(4, ['change', 'change']);
  assert.equal(fresh[1].note, 'writes the unit file, reloads systemd, enables the unit, starts the unit');
  await run(project, ...example);
  await planExample(0, ['unchanged', 'unchanged']);

  project.write('opt/shop/2.1/prices', 'tea 4\n');
  const [copy] = await planExample(4, ['change', 'unchanged']);
  assert.deepEqual(copy.diff.slice(-2).sort(), ['+tea 3', '-tea 4']);
  project.write('opt/shop/2.1/prices', 'tea 3\n');

  const unit = project.read('units/shop.service');
  project.write('units/shop.service', unit.replace('always', 'no'));
  const [, edited] = await planExample(4, ['unchanged', 'change']);
  assert.ok(edited.diff.includes('-Restart=no') && edited.diff.includes('+Restart=always'));
  assert.match(edited.note, /restarts the unit/);
  await project.sh('chmod 600 units/shop.service');
  const [, hidden] = await planExample(4, ['unchanged', 'change']);
  assert.match(hidden.diff.join('\n'), /^[^\n]*not shown: sensitive\)$/);
  project.write('units/shop.service', unit);

  await project.sh('systemctl disable --now shop.service');
  const [, stopped] = await planExample(4, ['unchanged', 'change']);
  assert.equal(stopped.note, 'enables the unit, starts the unit');
});
