// docker_build.sh and its image, on a real daemon without a network. build.sh and cpack, which tests/real/packages.sh
// tests, are replaced by scripts that package the program under test.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Project, cache, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const SCRIPT = 'my checkout/engine/packages/docker_build.sh';
const CPACK = `#!/bin/sh -e
tree=$4/_CPack_Packages
mkdir -p $tree/DEBIAN $tree/usr/bin $tree/usr/share/runbook
printf 'Package: runbook\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' >$tree/DEBIAN/control
cp engine/program $tree/usr/bin/runbook
cp -r recipes $tree/usr/share/runbook
dpkg-deb -Znone -b $tree $4
tar -czf $4/runbook-1.tar.gz README.md
`;

const host = new Project({ after }, { PATH: `${cache}/bin:${process.env.PATH}`, RUNBOOK_REAL_CACHE: cache, STORAGE_DRIVER: 'overlay2' });
await host.serveReal('docker_daemon.sh');
Object.assign(host.env, { DOCKER_HOST: `unix://${host.path('socket')}`, DOCKER_CONFIG: host.path('config') });
host.write('my checkout/engine/cpack', CPACK, 0o755);
host.write('my checkout/examples/.runbook/secrets.json', '{}');
host.write('my checkout/build/packages/runbook_0_all.deb', 'an earlier build');
await host.sh(`docker import --change 'ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin' '${cache}/debian/image.tar' debian:12
  tar -C '${top}' -c --anchored --exclude './build*' --exclude ./.git --exclude '*/node_modules' . | tar -x -C 'my checkout'
  strip -o 'my checkout/engine/program' '${runbook}'`);

function build(script) {
  host.write('my checkout/engine/packages/build.sh', script);
  return host.start('sh', SCRIPT);
}

test('a build that fails or is interrupted leaves no container or image', async () => {
  assert.equal((await build('exit 7').ended).code, 7);
  const slow = build('sleep 600');
  await waitUntil(() => host.sh('docker ps -q'), { process: slow });
  slow.child.kill();
  assert.equal((await slow.ended).code, 143);
  assert.equal(await host.sh('docker ps -aq; docker images -q runbook'), '');
});

test("the packages are copied out, and the image notices a correction in another user's checkout", async () => {
  const { code, output } = await build('test ! -e build -a ! -e examples/.runbook && cp engine/cpack /usr/bin').ended;
  assert.equal(code, 0, output);
  assert.equal(await host.sh(`tar -tf 'my checkout/build/packages/runbook-1.tar.gz'; docker ps -aq`), 'README.md');
  const [version] = /[\d.]+/.exec((await host.runbook('version')).stdout);
  const smoke = await host.sh(`docker run --rm -i --entrypoint sh runbook -s ${version} 1000 <'${top}/engine/packages/smoke_test.sh'`);
  assert.match(smoke, /RB1227/);
});
