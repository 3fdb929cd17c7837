// The web UI in Chromium.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits, MARKUP, untidyRun } from '../cli/report_runs.mjs';
import { corrected } from '../files/inputs/checkout.mjs';
import { assertAccessible, launchChromium } from '../report/chromium.mjs';
import { releaseProject } from './release.mjs';
import { killSession, serve, servedJob, startJob, status, writeJob } from './server.mjs';
import { outcome, printedOutcome, projectBefore, STOPS } from './stops.mjs';

const browser = await launchChromium();
after(() => browser.close());

const see = (page, text, within = 'body') => page.locator(within).getByText(text).first().waitFor();
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** Opens a page. The test fails on a script error, a policy violation, an alert or a request to another host. */
async function open(t, server, query = '', options = {}) {
  const context = await browser.newContext({ reducedMotion: 'reduce', ...options });
  context.setDefaultTimeout(90_000);
  const problems = [];
  context.on('request', (request) => request.url().includes(server.base) || problems.push(request.url()));
  context.on('console', (message) => message.text().includes('Content Security Policy') && problems.push(message.text()));
  context.on('weberror', (error) => problems.push(error.error().stack));
  context.on('dialog', (dialog) => problems.push(dialog.message()) && dialog.dismiss());
  t.after(async () => {
    await context.close();
    assert.deepEqual(problems, []);
  });
  const page = await context.newPage();
  await page.goto(server.url.replace('#', `${query}#`));
  return page;
}

async function tabTo(page, target) {
  for (let presses = 0; !(await target.evaluate((element) => element === document.activeElement)); presses++) {
    assert.ok(presses < 100, `${target} cannot be reached with Tab`);
    await page.keyboard.press('Tab');
  }
}

for (const [name, options] of Object.entries({ mouse: {}, keyboard: { viewport: { width: 390, height: 844 }, colorScheme: 'dark' } })) {
  test(`a release is started, fails, resumes, is approved and finishes, by ${name}`, async (t) => {
    const project = releaseProject(t);
    const page = await open(t, await serve(project), '', options);
    await page.evaluate(() => (window.wasNotReloaded = true));
    const activate = async (role, label) => {
      const target = page.getByRole(role, { name: label }).first();
      await (name === 'mouse' ? target.click() : tabTo(page, target));
      if (name === 'keyboard' && role !== 'textbox') await page.keyboard.press('Enter');
    };
    const check = async (text, within) => {
      await see(page, text, within);
      await assertAccessible(page);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    };

    await activate('link', 'Choose a recipe');
    await check('Release a new version');
    await activate('link', /^release/);
    await activate('textbox', 'version');
    await page.keyboard.type('2.4.0');
    await see(page, 'runbook run release.lua -p version=2.4.0');
    await activate('button', 'Plan');
    await check('+image = shop:2.4.0');
    await activate('button', /^Run$/);
    await check('Applying 0043', '.log');
    project.write('migrated', '');
    await see(page, 'Failed after');
    await check('no space left on device', '.log');
    await activate('link', /back up/);
    await see(page, 'backup: done', '.log');
    await activate('link', /^Calls/);
    await check('Call process.run');
    project.write('repaired', '');
    await activate('button', 'Resume…');
    await check('will not run again');
    await activate('button', /^Resume$/);
    await check('runbook approve');
    await activate('button', 'Approve…');
    await activate('textbox', 'Comment');
    await page.keyboard.type('change 4711');
    await check('all traffic', 'dialog');
    await activate('button', /^Approve$/);
    await check('Succeeded in');
    await see(page, 'change 4711', '.records');
    await activate('link', /^Runs$/);
    await check('release.lua', '#finished');
    assert.ok(await page.evaluate(() => window.wasNotReloaded && location.hash === ''));
    assert.deepEqual([project.lines('effects').length, new Set(project.lines('effects')).size], [7, 7]);
  });
}

test('ten tabs follow a run and show its kill; a hidden tab does not poll', async (t) => {
  const project = releaseProject(t);
  const server = await serve(project);
  const { run } = await server.submit({ action: 'run', recipe: 'release.lua', 'p.version': '1' });
  const tabs = [await open(t, server, `?run=${run}`)];
  const [page] = tabs;
  while (tabs.length < 10) {
    tabs.push(await page.context().newPage());
    await tabs.at(-1).goto(`${server.base}?run=${run}`);
  }
  for (const tab of tabs) await see(tab, 'Applying 0043');
  await page.getByLabel('Filter steps').fill('migr');
  await killSession(project);
  const killed = Date.now();
  await Promise.all(tabs.map((tab) => see(tab, 'Interrupted after')));
  t.diagnostic(`all ten tabs showed the kill after ${Date.now() - killed} ms`);
  assert.equal(await page.evaluate(() => document.activeElement.value), 'migr');
  await server.act(run, 'resume');
  await see(page, 'Stopped with an unknown');
  await assertAccessible(page);

  const hide = (value) => page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, value);
  await hide(true);
  let polls = 0;
  page.on('request', (request) => (polls += request.url().includes('api/page')));
  await sleep(3500);
  assert.ok(polls <= 1, 'only a request that was already under way');
  await server.act(run, 'cancel', '', { force: 'on' });
  await hide(false);
  await see(page, 'Cancelled after');
});

test('markup and terminal escapes stay text, and an attachment is a download', async (t) => {
  const project = await untidyRun(t);
  const server = await serve(project);
  const { run } = await status(project);
  const page = await open(t, server, `?run=${run}`);
  await see(page, `</pre></script><h1>${MARKUP}`, '.log');
  const [download] = await Promise.all([page.waitForEvent('download'), page.locator('[data-download]').click()]);
  assert.equal(fs.readFileSync(await download.path(), 'utf8'), 'content');
  const assertInert = async () => {
    assert.equal(await page.locator(':is(main, dialog) :is(img, script)').count(), 0);
    assert.doesNotMatch(await page.locator('body').textContent(), /[\x1b\x07\u202e]/);
  };
  for (const label of ['Resume…', 'Skip…', 'Mark…']) {
    await page.getByText(label).click();
    await see(page, MARKUP, 'dialog');
    await assertInert();
    await page.keyboard.press('Escape');
  }
  const tabs = ['step=1&tab=result', 'step=2', 'tab=result', 'tab=calls', 'tab=attempts'].map((query) => `run=${run}&${query}`);
  for (const query of ['', 'recipe=untidy.lua', `run=${encodeURIComponent(MARKUP)}`, ...tabs]) {
    await page.goto(`${server.base}?${query}`);
    await page.locator('main h1').waitFor();
    await assertInert();
  }
});

test('a long log opens at its end, and the page reports a lost server and a new token', async (t) => {
  const { project, server, run } = await servedJob(t, 1, "step('a', function() sh 'seq -f %0100g 1000; false' end)");
  const page = await open(t, server, `?run=${run}`);
  await see(page, /^0+1000$/, '.log');
  await page.getByLabel('Search the loaded lines').fill('0');
  await see(page, 'covers only the loaded lines');
  await press(page, 'Top');
  await page.getByText('Load earlier lines').waitFor({ state: 'hidden' });
  await see(page, /^0+1$/, '.log');
  assert.equal(await page.locator('.log').getByText(/^\d{100}$/).count(), 1000);
  await page.getByLabel('Search the loaded lines').fill('0777');
  assert.equal(await page.locator('.line:visible').count(), 1);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Download').click()]);
  assert.ok(fs.readFileSync(await download.path(), 'utf8') === project.read(`.runbook/runs/${run}/logs/0001-a.1.log`));
  server.process.child.kill();
  await see(page, 'Not updated since');
  const next = await serve(project, '--listen', new URL(server.base).port);
  await page.getByLabel('URL or token').fill(next.url);
  await page.keyboard.press('Enter');
  await see(page, 'Failed after');
});

test('a pasted answer keeps its line breaks, and an invalid field is marked', async (t) => {
  const { project, server, run } = await servedJob(t, 10, "output(ask('a', { pem = param.string {}, count = param.integer {} }))");
  const page = await open(t, server, `?run=${run}`, { permissions: ['clipboard-write'] });
  await page.getByText('Answer…').click();
  await page.getByLabel('Then continue').check();
  await page.evaluate(() => navigator.clipboard.writeText('one\ntwo'));
  await page.getByLabel('pem').press('Control+V');
  await page.getByLabel('count').fill('many');
  await page.keyboard.press('Enter');
  await page.locator('[aria-invalid=true]').fill('3 ');
  await page.locator('dialog .primary').dblclick();
  await see(page, 'Succeeded');
  assert.deepEqual((await status(project)).outputs, { pem: 'one\ntwo', count: 3 });
});

for (const [answer, restored] of [['Reuse', 'pristine'], ['Repeat', 'drained']]) {
  test(`${answer} answers a replay conflict`, async (t) => {
    const project = new Project(t);
    project.write('setting', 'pristine');
    const run = await startJob(project, 1, `local fs = require 'fs'
      step('drain', { on_replay = 'ask' }, function()
        local before = fs.read 'setting'
        fs.write('setting', 'drained')
        sh 'test -e online'
        fs.write('setting', before)
      end)`);
    project.write('online', '');
    await exits(project, 11, 'resume');
    const page = await open(t, await serve(project), `?run=${run}`);
    await press(page, `${answer}…`);
    await see(page, /pristine[^]*drained/, 'dialog');
    await see(page, `--${answer.toLowerCase()} drain`, 'dialog .equivalent');
    await assertAccessible(page);
    await press(page, 'Resume');
    await see(page, 'Succeeded in');
    assert.equal(project.read('setting'), restored);
  });
}

test('the bitte demo passes its five gates and its failure without a warning', async (t) => {
  const demo = new TerminalRun(new Project(t), ['demo', 'bitte', '--web'], null);
  const start = await demo.expect('Press Enter to approve');
  const [url, base] = /(http:\S+)#token=\w+/.exec(start);
  const page = await open(t, { url, base }, `?run=${/runbook approve (\S+)/.exec(start)[1]}`);
  const confirm = async (label) => {
    await press(page, `${label}…`);
    await see(page, /runbook resume .*--mocks/, 'dialog .equivalent');
    assert.deepEqual(await page.locator('dialog .notice').allTextContents(), []);
    await press(page, label);
  };
  const approve = async (gate) => {
    await see(page, new RegExp(`runbook approve .*approve ${gate}`), '.next');
    await confirm('Approve');
  };

  for (const gate of ['the repository', 'network', 'core']) await approve(gate);
  await see(page, 'Failed after');
  await see(page, 'timed out on core-2', '.log');
  await see(page, /runbook resume .*--mocks/, '.next');
  await confirm('Resume');
  for (const gate of ['consul', 'clients']) await approve(gate);
  await see(page, 'Succeeded in');
  demo.press('Enter');
  assert.match(await demo.expect('stop the web UI'), /Demo passed/);
  demo.press('Enter');
  await demo.exits(0);
});

const verdict = (page, step, name) => page.getByRole('radiogroup', { name: step }).getByRole('radio', { name });

test("a plan's form keeps its button visible and marks a missing answer, and the answers finish the run", async (t) => {
  const later = ['back up', 'migrate', 'warm up', 'announce'];
  const project = await corrected(t, `step('render', function() fs.write('out', fs.read 'conf') end)
    ${later.map((name) => `step('${name}', function() process.sh 'echo >>work' end)`).join('\n')}
    step('install', function() change 'cp out live' end)`);
  await project.exits(11, 'resume');
  const page = await open(t, await serve(project), `?run=${(await status(project)).run}`, { viewport: { width: 1280, height: 900 } });
  await press(page, 'Decide…');
  await see(page, 'conf has changed', 'dialog');
  const { y, height } = await page.getByRole('button', { name: 'Resume', exact: true }).boundingBox();
  assert.ok(y > 0 && y + height < 900, `the button is at ${y}`);
  assert.equal(await page.getByRole('radiogroup').count(), 6);
  assert.equal(await page.getByRole('radio', { checked: true }).count(), 0);

  await verdict(page, 'render', /^Rerun/).check();
  for (const step of later) await verdict(page, step, /^Reuse/).check();
  await press(page, 'Resume');
  await page.getByRole('radiogroup', { name: 'install' }).getByText('Choose Rerun or Reuse.').waitFor();
  await assertAccessible(page);
  await verdict(page, 'install', /^Rerun/).check();
  await see(page, /--rerun render --reuse 'back up' .* --rerun install/, 'dialog .equivalent');
  await press(page, 'Resume');
  await see(page, 'Succeeded in');
  assert.deepEqual([project.read('live'), project.read('work')], ['new', '\n'.repeat(4)]);
});

test("a recipe's form keeps its values and marks when the unfinished run ends", async (t) => {
  const { server, run } = await servedJob(t, 10, "recipe { params = { count = param.integer { default = 1 } } } gate 'go'");
  const page = await open(t, server, '?recipe=job.lua');
  await see(page, 'is unfinished');
  await page.getByLabel('count').fill('many');
  await page.getByText('More options', { exact: true }).click();
  await page.getByLabel('Limit').fill('web1');
  await press(page, 'Run');
  const problem = await page.locator('.field:has([aria-invalid=true]) .problem').textContent();
  await server.act(run, 'cancel');
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await page.getByText('is unfinished').waitFor({ state: 'detached' });
  assert.deepEqual([await page.getByLabel('count').inputValue(), await page.getByLabel('Limit').inputValue()], ['many', 'web1']);
  assert.deepEqual(await page.locator('.field:has([aria-invalid=true]) .problem').allTextContents(), [problem]);
});

test('a live log follows again after a search, which says if nothing matches and is usable on a phone', async (t) => {
  const project = new Project(t);
  writeJob(project, "step('a', function() sh 'seq 300; until [ -e more ]; do sleep .05; done; echo later' end) gate 'go'");
  const server = await serve(project);
  project.defer(() => project.write('more', ''));
  const { run } = await server.submit({ action: 'run', recipe: 'job.lua' });
  const page = await open(t, server, `?run=${run}&step=1`, { viewport: { width: 390, height: 844 } });
  await see(page, /^300$/, '.log');
  const search = page.getByLabel('Search the loaded lines');
  assert.ok((await search.boundingBox()).width > 250);
  await search.fill('absent');
  await see(page, 'No line matches');
  await search.fill('');
  await page.getByText('No line matches').waitFor({ state: 'hidden' });
  project.write('more', '');
  await see(page, 'later', '.log');
  await waitUntil(() => page.locator('.log').evaluate((box) => box.scrollHeight - box.scrollTop - box.clientHeight < 2));
});

test('a notice does not capitalize the name that it starts with', async (t) => {
  const { project, server, run } = await servedJob(t, 10, "gate 'go'");
  project.write('job.lua', `${project.read('job.lua')} -- edited`);
  const page = await open(t, server, `?run=${run}`);
  await press(page, 'Resume…');
  const notice = page.locator('dialog .notice').first();
  assert.equal(await notice.evaluate((element) => getComputedStyle(element, '::first-letter').textTransform), 'none');
});

test('the names of a renamed step are typed into the resume form', async (t) => {
  const check = "step('check', function() assert(require('fs').exists 'fixed') end)";
  const { project, server, run } = await servedJob(t, 1, `step('pay', function() sh 'echo old >>ledger' end) ${check}`);
  writeJob(project, `step('log', function() sh ':' end) step('send', function() sh 'echo old >>ledger' end) ${check}`);
  project.write('fixed', '');
  await project.exits(12, 'resume');
  const page = await open(t, server, `?run=${run}`);
  await press(page, 'Resume…');
  await page.getByRole('radio', { name: '--same NEW=OLD' }).check();
  await page.locator('dialog [name=renamed]').fill('send=pay');
  await see(page, '--same send=pay', 'dialog .equivalent');
  await assertAccessible(page);
  await press(page, 'Resume');
  await see(page, 'Succeeded in');
  assert.deepEqual(project.lines('ledger'), ['old']);
});

for (const stop of STOPS) {
  test(`${stop.name} in the resume form, as by the printed command`, async (t) => {
    const project = await projectBefore(t, stop);
    const page = await open(t, await serve(project), `?run=${(await status(project)).run}`);
    await press(page, 'Resume…');
    await press(page, 'Resume');
    if (stop.isRecorded) {
      await see(page, 'needs a decision');
      await press(page, 'Resume…');
    }
    await page.getByRole('radio', { name: stop.option }).check();
    if (stop.verdict) await page.locator(`[type=radio][value="${stop.verdict}"]`).check();
    await see(page, stop.verdict ?? stop.option, 'dialog .equivalent');
    await assertAccessible(page);
    await press(page, 'Resume');
    await see(page, 'Succeeded in');
    assert.deepEqual(await outcome(project), await printedOutcome(t, stop));
  });
}
