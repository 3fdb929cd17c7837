// The web UI while its database or a cluster does not respond.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { after, test } from 'node:test';
import { waitUntil } from '../../support/wait.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { launchChromium } from '../report/chromium.mjs';
import { serve, startJob, writeJob } from './server.mjs';

const db = await (await startPostgres({ after })).proxy();
const browser = await launchChromium();
after(() => browser.close());

async function open(t, server, query) {
  const page = await browser.newPage();
  t.after(() => page.close());
  page.setDefaultTimeout(90_000);
  await page.goto(server.url.replace('#', `?${query}#`));
  await page.locator('main h1').waitFor();
  return page;
}

const OUTAGES = {
  refuses: [() => db.stop(), () => db.start()],
  ignores: [() => db.faults.blackHole(), () => db.faults.heal()],
};

for (const [verb, [begin, end]] of Object.entries(OUTAGES)) {
  test(`pages and requests report a database that ${verb} connections, and recover`, async (t) => {
    // Nothing may depend on libpq giving up.
    const project = db.checkout(t, 'alice', { RUNBOOK_PROJECT: verb, PGCONNECT_TIMEOUT: '600', RUNBOOK_LEASE_DURATION: '10m' });
    const run = await startJob(project, 0, "step('a', function() sh 'echo once >>effects' end)");
    const server = await serve(project);
    const page = await open(t, server, `run=${run}`);
    const message = page.locator('#connection', { hasText: 'The database is not available' });

    await begin();
    const start = Date.now();
    await message.waitFor();
    t.diagnostic(`the open page showed the outage after ${Date.now() - start} ms`);
    const queries = [{}, { run }, { recipe: 'job.lua' }, { view: 'schedules' }];
    const requests = [...queries, ...queries].map((query) => server.get('page', query));
    for (const { status, error } of await Promise.all([...requests, server.submit({ action: 'run', recipe: 'job.lua' })])) {
      assert.equal(status, 503);
      assert.match(error, /^The database is not available.*\nerror RB5007/);
    }
    const late = await open(t, server, '');
    await late.getByText('The database is not available').waitFor();

    await end();
    await message.waitFor({ state: 'detached' });
    await late.getByText(run).waitFor();
    assert.deepEqual(project.lines('effects'), ['once']);
  });
}

test('a slow password command is not an outage, even before the first run', async (t) => {
  const server = await serve(db.checkout(t, 'alice', { RUNBOOK_PROJECT: 'slow', RUNBOOK_STATE_PASSWORD_COMMAND: 'sleep 3; echo token' }));
  assert.match((await server.get('page')).body, /No runs yet/);
});

test('the schedules page waits for a slow cluster without delaying other requests', async (t) => {
  // A mock of Nomad that serves the printed job.
  let respond = (response) => response.writeHead(404).end('job not found');
  const nomad = http.createServer((request, response) => respond(response)).listen(0, '127.0.0.1');
  t.after(() => {
    nomad.close();
    nomad.closeAllConnections();
  });
  await once(nomad, 'listening');
  const project = db.checkout(t, 'alice', { RUNBOOK_PROJECT: 'schedules' });
  project.write('runbook.yaml', `version: 1
clusters:
  prod: { image: x, nomad: { address: 'http://127.0.0.1:${nomad.address().port}' }, secrets: { RUNBOOK_STATE_KEY: runbook/key } }`);
  writeJob(project, "recipe { params = { db = param.string {} } } step('a', function() end)");
  await project.sh('git init -q; git add job.lua runbook.yaml');
  const printed = await project.runbook('run', 'job.lua', '-p', 'db=<b>orders', '--on', 'prod', '--schedule', '30 2 1 1 *', '--schedule-name', 'yearly', '--print');
  assert.equal(printed.code, 0, printed.output);
  const { Job } = JSON.parse(printed.stdout);
  const [{ Env, Config }] = Job.TaskGroups[0].Tasks;
  const job = db.checkout(t, 'alice', Env);
  Object.assign(job.env, { HOME: job.root, TMPDIR: job.root, RUNBOOK_WORKSPACE: job.path('work'), RUNBOOK_JOB: `${Job.ID}/periodic-1767234600` });
  const tick = await job.runbook(...Config.args);
  assert.equal(tick.code, 0, tick.output);

  const held = [];
  respond = (response) => held.push(response);
  const server = await serve(project, '--read-only');
  const page = await open(t, server, '');
  await page.getByRole('link', { name: 'Schedules' }).click();
  await waitUntil(() => held.length > 0);
  assert.match((await server.get('page', { view: 'schedules' })).html, /Asking the clusters/);
  assert.match((await server.get('page')).html, /job.lua/);
  respond = (response) => response.end(JSON.stringify(Job));
  held.forEach(respond);

  await page.locator('td a[href^="?run="]').waitFor();
  const [labels, values] = await Promise.all(['th', 'td'].map((tag) => page.locator(tag).allTextContents()));
  const words = (text) => text.trim().split(/\s+/);
  const shown = labels.flatMap((label, at) => (values[at] ? [label, ...words(values[at])] : []));
  assert.deepEqual(shown, words((await project.runbook('schedule', 'list')).stdout));

  respond = (response) => response.writeHead(403).end('Permission denied');
  await page.locator('.notice', { hasText: /RB\d+/ }).waitFor();
  assert.equal(await page.getByText('No schedules').count(), 0);
});
