// Runs the tarball of RUNBOOK_PACKAGES in a root with only glibc 2.34 and libcurl 7.76, the versions of RHEL 9.
// Needs root, and `sh tests/real/setup.sh glibc234`.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { read } from '../../docs/pages.mjs';
import { cache, Project } from '../../support/project.mjs';

const prefix = join(cache, 'conda/glibc234');
const root = new Project({ after });
await root.sh(`mkdir -p lib64 usr/local proc dev tmp
  cp -a ${prefix}/lib/*.so* lib64
  cp -a ${prefix}/*/sysroot/lib64/*.so* lib64
  tar -xzf ${process.env.RUNBOOK_PACKAGES}/*.tar.gz -C usr/local --strip-components=1
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out ca.pem -subj /CN=test -addext subjectAltName=IP:127.0.0.1`);

async function inside(expected, ...argv) {
  const enter = 'mount -t proc proc proc; mount --rbind /dev dev; HOME=/tmp TMPDIR=/tmp exec unshare --root . --wd /tmp "$@"';
  const { code, output } = await root.start('unshare', '--mount', 'sh', '-ec', enter, 'sh', ...argv).ended;
  assert.equal(code, expected, output);
  return output;
}
const runbook = (expected, ...args) => inside(expected, '/usr/local/bin/runbook', ...args);

/** Writes a recipe for a new server, which never answers /lost. Returns the list of requested paths. */
async function withServer(t, name, steps) {
  const paths = [];
  const server = createServer({ key: root.read('key.pem'), cert: root.read('ca.pem') }, (request, response) => {
    paths.push(request.url);
    if (request.url === '/lost') request.socket.destroy();
    else response.end('ok');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  root.write(`tmp/${name}`, `local fs, http, process = require 'fs', require 'http', require 'process'
    local url = 'https://127.0.0.1:${server.address().port}'
    local function at(path) return { url .. path, ca_file = '/ca.pem' } end
    ${steps}`);
  return paths;
}

test('the root has glibc 2.34', async () => {
  assert.match(await inside(0, '/lib64/libc.so.6'), /version 2\.34/);
});

test('a recipe with HTTPS requests and a command fails and resumes', async (t) => {
  const paths = await withServer(t, 'pay.lua', `
    step('pay', function() http.post(at '/pay') end)
    step('check', function() process.run { '/usr/local/bin/runbook', 'version' } fs.read 'ready' http.get(at '/check') end)`);
  await runbook(1, 'run', 'pay.lua');
  root.write('tmp/ready', '');
  await runbook(0, 'resume');
  assert.deepEqual(paths, ['/pay', '/check']);
});

test('a POST without a response is not sent again, and has an unknown outcome', async (t) => {
  const paths = await withServer(t, 'lost.lua', "step('pay', function() http.get(at '/check') http.post(at '/lost') end)");
  await runbook(11, 'run', 'lost.lua');
  assert.deepEqual(paths, ['/check', '/lost']);
});

test('a POST to an untrusted server has certainly failed', async (t) => {
  const paths = await withServer(t, 'untrusted.lua', "step('pay', function() http.post(url) end)");
  await runbook(1, 'run', 'untrusted.lua');
  assert.deepEqual(paths, []);
});

test('SKILL.md is the page of essentials with a header', () => {
  const skill = root.read('usr/local/share/runbook/skills/runbook/SKILL.md');
  assert.equal(skill.replace(/^---\nname: runbook\ndescription: .+\n---\n\n/, ''), read('docs/essentials.md'));
});
