// runbook on an arm64 kernel, and runs that move between arm64 and x86-64.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';

import { fundAccount, rpc, start as startAnvil } from '../../conformance/systems/eth.mjs';
import { Project, runbook, top } from '../../support/project.mjs';
import { trapRequest } from '../../support/traps.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Guest } from './guest.mjs';

const RECIPIENT = `0x${'12'.repeat(20)}`;
const fixture = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');

/** Starts a server that appends each request's body to `bodies`, and returns its URL. */
async function serveHttps(project, bodies) {
  await project.sh('openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem -subj /CN=test -addext subjectAltName=IP:127.0.0.1');
  const server = createServer({ key: project.read('key.pem'), cert: project.read('cert.pem') }, async (request, response) => {
    bodies.push(await json(request));
    response.setHeader('connection', 'close').end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  project.defer(() => server.close());
  return `https://127.0.0.1:${server.address().port}`;
}

/** How each machine starts a run and kills it once `isHeld()`, and how it resumes the run. */
function machines(guest, project) {
  const enter = `cd ${project.root}; export HOME=$PWD KEY=${project.env.KEY}`;
  return {
    x86_64: {
      async runAndKill(isHeld) {
        const session = project.start(runbook, 'run', 'release.lua');
        await waitUntil(isHeld, { process: session });
        session.child.kill('SIGKILL');
        await session.ended;
      },
      resume: () => project.exits(0, 'resume'),
    },
    aarch64: {
      async runAndKill(isHeld) {
        await guest.upload(project.root);
        await guest.sh(`${enter}; runbook run release.lua >/log 2>&1 & echo $! >/pid`);
        await waitUntil(isHeld, { describe: () => guest.sh('cat /log') });
        await guest.sh('kill -9 $(cat /pid); while grep -qs runbook /proc/[0-9]*/maps; do sleep 0.1; done');
        await guest.download(project.root);
      },
      async resume() {
        await guest.upload(project.root);
        await guest.sh(`${enter}; runbook resume`);
        await guest.download(project.root);
      },
    },
  };
}

async function killAndResume(t, guest, first, second) {
  const [project, servers, bodies] = [new Project(t), new Project(t), []];
  const { url } = await startAnvil(servers);
  const nonce = await fundAccount(servers, url);
  project.env.KEY = servers.env.KEY;
  const chain = await trapRequest(servers, url, /eth_sendRawTransaction/);
  const https = await serveHttps(project, bodies);
  await guest.forward(chain);
  await guest.forward(https);
  project.write('release.lua', fixture('release.lua').replace('CHAIN_URL', chain).replace('HTTPS_URL', https).replace('RECIPIENT', RECIPIENT));

  const on = machines(guest, project);
  await on[first].runAndKill(() => servers.exists('held'));
  servers.write('release', 'drop');
  await on[second].resume();

  assert.deepEqual(project.lines('ledger'), [`première ${first}`, `second ${second}`]);
  assert.deepEqual(bodies, ['première', 'second'].map((name) => ({ name, é: [0.1 * 3, -1, 2 ** 40] })));
  assert.equal(await nonce(), 2);
  assert.equal(Number(await rpc(url, 'eth_getBalance', RECIPIENT, 'latest')), 2000);
}

test('arm64', async (suite) => {
  const guest = await Guest.boot(suite);

  await suite.test('Lua computes the same values as on x86-64', async (t) => {
    const project = new Project(t);
    project.write('values.lua', fixture('values.lua'));
    await guest.upload(project.root);
    await guest.sh(`cd ${project.root}; runbook run values.lua --output quiet >values`);
    await guest.download(project.root);
    assert.equal(project.read('values').trim(), await project.sh(`'${runbook}' run values.lua --output quiet`));
  });

  for (const [first, second] of [['aarch64', 'aarch64'], ['aarch64', 'x86_64'], ['x86_64', 'aarch64']]) {
    await suite.test(`a run that is killed on ${first} resumes on ${second}, and repeats nothing`, (t) => killAndResume(t, guest, first, second));
  }

  for (const [name, body, message] of [
    ['an endless loop', 'while true do end', /limits\.lua_time/],
    ['endless recursion', 'local function f() return 1 + f() end f()', /stack overflow/],
    ['endless allocation', "local all = {} for i = 1, 1e9 do all[i] = ('x'):rep(1e6) .. i end", /MB are in use/],
  ]) {
    await suite.test(`${name} is reported`, async () => {
      const recipe = `recipe { limits = { memory = '16MB' } } step('s', function() ${body} end)`;
      assert.match(await guest.sh(`cd $(mktemp -d); echo "${recipe}" >r.lua; ! runbook run r.lua`), message);
    });
  }

  await suite.test('the tests of two examples pass', async (t) => {
    const project = new Project(t);
    await project.sh(`tar -cC '${top}/examples' --exclude node_modules --exclude demo . | tar -x`);
    await guest.upload(project.root);
    assert.match(await guest.sh(`cd ${project.root}; runbook test 20_release_test.lua 21_helm_test.lua`), /passed, 0 failed, 0 skipped/);
  });
});
