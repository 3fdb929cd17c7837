// The nginx configuration and the systemd unit in docs/web-ui.md, with only their paths and addresses replaced.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { cache, Project, runbook, top } from '../../support/project.mjs';
import { launchChromium } from '../report/chromium.mjs';
import { Client, serve, startJob } from './server.mjs';

function manualBlock(project, language, number = 1) {
  const block = fs.readFileSync(join(top, 'docs/web-ui.md'), 'utf8').split(`\`\`\`${language}\n`)[number].split('```')[0];
  return block.replace(/\/etc\/(runbook|nginx)/g, project.root);
}

async function freePort() {
  const socket = net.createServer().listen(0, '127.0.0.1');
  await once(socket, 'listening');
  const { port } = socket.address();
  await once(socket.close(), 'close');
  return port;
}

async function startNginx(project, site) {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path tmp;`).join(' ');
  project.write('nginx.conf', `daemon off; user ${userInfo().username}; pid nginx.pid; events {} http { access_log off; ${temporary} ${site} }`);
  await project.serve([join(cache, 'debian/nginx/usr/sbin/nginx'), '-p', project.root, '-c', 'nginx.conf', '-e', 'stderr'], () => project.exists('nginx.pid'));
}

for (const path of ['/', '/runbook/']) {
  test(`nginx authenticates users at ${path} and replaces forged headers`, async (t) => {
    const project = new Project(t);
    const run = await startJob(project, 10, "gate('go', { by = { '@release' } })");
    await project.sh(`${manualBlock(project, 'sh')}
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out certificate.pem`);
    const address = `127.0.0.1:${await freePort()}`;
    const url = `https://${address}${path}`;
    project.write('runbook.yaml', `version: 1\nweb: { url: "${url}" }`);
    project.write('runbook.htpasswd', 'ada:{PLAIN}one\nbob:{PLAIN}two\n');
    const server = await serve(project, '--proxy-secret-file', 'proxy-secret', '--operators', '@sre');
    const site = manualBlock(project, 'nginx').replace('443', address).replace('http://127.0.0.1:7420/', server.base).replace('location /', `location ${path}`);
    await startNginx(project, site);

    const forged = { origin: `https://${address}`, 'x-runbook-token': 'none', 'x-forwarded-user': 'ada', 'x-forwarded-groups': 'release,sre' };
    const anonymous = new Client(url, forged, { ca: project.read('certificate.pem') });
    const bob = anonymous.with({ authorization: `Basic ${btoa('bob:two')}` });
    const { fields } = await bob.form(run, 'approve', 1);
    assert.equal((await anonymous.submit(fields)).status, 401);
    assert.match((await bob.submit(fields)).error, /not by bob/);
    assert.match((await server.with(forged).submit(fields)).error, /did not come through the proxy/);

    const browser = await launchChromium();
    t.after(() => browser.close());
    const page = await browser.newPage({ ignoreHTTPSErrors: true, httpCredentials: { username: 'ada', password: 'one' } });
    page.setDefaultTimeout(90_000);
    await page.goto(`${url}?run=${run}`);
    await page.getByText('Approve…').click();
    await page.getByLabel('Then continue').check();
    await page.locator('dialog .primary').click();
    await bob.shows(run, /Succeeded[^]*ada@web/);
  });
}

test('single sign-on names users by their email address', async (t) => {
  const project = new Project(t);
  const run = await startJob(project, 10, "gate('go', { by = { 'ada@example.com' } })");
  // A mock of oauth2-proxy, whose cookie is the user's name.
  const login = http.createServer(({ url, headers: { cookie } }, response) => {
    if (url !== '/oauth2/auth') return response.end('Sign in');
    if (cookie === 'ada') response.setHeader('X-Auth-Request-Groups', 'dev,sre');
    response.writeHead(cookie ? 202 : 401, { 'X-Auth-Request-User': '10473', 'X-Auth-Request-Email': `${cookie}@example.com` }).end();
  }).listen(0, '127.0.0.1');
  t.after(() => login.close());
  await once(login, 'listening');
  await project.sh(manualBlock(project, 'sh'));
  const address = `127.0.0.1:${await freePort()}`;
  project.write('runbook.yaml', `version: 1\nweb: { url: "http://${address}" }`);
  const server = await serve(project, '--proxy-secret-file', 'proxy-secret', '--operators', '@sre');
  const locations = manualBlock(project, 'nginx', 2).replace('4180', login.address().port).replace('http://127.0.0.1:7420/', server.base);
  await startNginx(project, `server { listen ${address}; ${locations} }`);

  const anonymous = new Client(`http://${address}/`, { origin: `http://${address}`, 'x-runbook-token': 'none', 'x-forwarded-groups': 'sre' });
  assert.equal((await anonymous.get('page')).body, 'Sign in');
  const [ada, bob] = ['ada', 'bob'].map((cookie) => anonymous.with({ cookie }));
  assert.equal((await ada.get('page')).user, 'ada@example.com · operator');
  assert.equal((await bob.get('page')).user, 'bob@example.com · approver');
  assert.match((await bob.submit((await bob.form(run, 'approve', 1)).fields)).error, /not by bob/);
  await ada.act(run, 'approve', 1);
});

test('systemd accepts the unit', async (t) => {
  const project = new Project(t);
  project.write('runbook.service', manualBlock(project, 'ini').replace('/usr/bin/runbook', runbook));
  assert.doesNotMatch(await project.sh('systemd-analyze verify ./runbook.service 2>&1'), /runbook/);
});
