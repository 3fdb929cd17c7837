// The HTML report in Chromium, and the Markdown report in a CommonMark parser.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Parser } from 'commonmark';
import { exits, failedRollout, largeRun, MARKUP, untidyRun } from '../cli/report_runs.mjs';
import { launchChromium } from './chromium.mjs';

const browser = await launchChromium();
after(() => browser.close());

const PHONE = { width: 390, height: 844 };
const DESKTOP = { width: 1200, height: 900 };

/** Opens the report of the latest run. `problems` collects requests, dialogs and console errors. */
async function openReport(t, project, options, ...flags) {
  await exits(project, 0, 'report', '--file', 'report.html', ...flags);
  const url = pathToFileURL(project.path('report.html')).href;
  const page = await browser.newPage(options);
  t.after(() => page.close());
  const problems = [];
  page.on('request', (request) => request.url() === url || problems.push(request.url()));
  page.on('console', (message) => problems.push(message.text()));
  page.on('pageerror', (error) => problems.push(error.message));
  page.on('dialog', (dialog) => problems.push(dialog.message()) && dialog.dismiss());
  await page.goto(url);
  return { page, problems };
}

async function screenshot(page, name) {
  if (!process.env.SCREENSHOTS) return;
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`), fullPage: true });
}

async function assertFitsWidth(page) {
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0);
}

test('a failed rollout: timeline, keyboard, filter, themes and print', async (t) => {
  const { page, problems } = await openReport(t, await failedRollout(t), { viewport: DESKTOP });
  const step = (name) => page.locator('details.step', { has: page.locator('.name', { hasText: name }) });
  const bar = (name) => step(name).locator('rect').first().boundingBox();
  const [first, second, third] = [await bar('deploy/web1'), await bar('deploy/web2'), await bar('deploy/web3')];
  assert.ok(second.x < first.x + first.width, 'concurrent items overlap');
  assert.ok(third.x > second.x, 'the third item waited for a free slot');
  assert.deepEqual(await step('download').locator('rect').evaluateAll((bars) => bars.map((one) => one.classList[0])), ['ok', 'waiting']);

  await page.locator('#errors a').focus();
  await page.keyboard.press('Enter');
  assert.ok(await step('smoke test').locator('.body').isVisible());
  await screenshot(page, 'desktop');
  await page.locator('#filter').fill('mirror is down');
  assert.equal(await page.locator('#matches').textContent(), '1 matching');
  for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
  assert.ok(await step('download').locator('.body').isVisible());
  await page.locator('#filter').fill('');

  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.equal(await background(), 'rgb(255, 255, 255)');
  await page.emulateMedia({ colorScheme: 'dark' });
  assert.equal(await background(), 'rgb(13, 17, 23)');
  await page.setViewportSize(PHONE);
  await assertFitsWidth(page);
  await screenshot(page, 'phone-dark');
  await page.emulateMedia({ media: 'print' });
  assert.equal(await background(), 'rgb(255, 255, 255)');
  assert.ok(await page.locator('#filter').isHidden());
  assert.deepEqual(problems, []);
});

test('markup stays text in both formats', async (t) => {
  const project = await untidyRun(t);
  const { page, problems } = await openReport(t, project, { viewport: PHONE }, '--attachments');
  await page.locator('#expand').click();
  for (const section of ['errors', 'outputs', 'decisions', 'timeline', 'attachments', 'notes', 'parameters']) {
    assert.ok((await page.locator(`#${section}`).innerText()).includes(MARKUP), section);
  }
  assert.equal(await page.locator('img, main h1, main script').count(), 0);
  await assertFitsWidth(page);
  const [download] = await Promise.all([page.waitForEvent('download'), page.locator('#attachments a').click()]);
  assert.equal(fs.readFileSync(await download.path(), 'utf8'), 'content');
  assert.deepEqual(problems, []);

  const { run } = JSON.parse(await exits(project, 0, 'status', '--output', 'json')); // its random words may include "bold"
  const walker = new Parser().parse(await exits(project, 0, 'report', '--format', 'markdown')).walker();
  let verbatim = 0;
  for (let visit = walker.next(); visit; visit = walker.next()) {
    const { type, literal } = visit.node;
    assert.doesNotMatch(type, /html|link|image/);
    if (type === 'text') assert.doesNotMatch(literal.replaceAll(run, ''), /octocat|bold|heading|[`|<]/);
    if (type === 'code' && literal === MARKUP) verbatim += 1;
  }
  assert.ok(verbatim >= 4, `${verbatim} code spans have the text unchanged`);
});

test('a report of 10,000 steps opens on a phone, and every step can be found', async (t) => {
  const project = await largeRun(t, 10_000);
  const { page, problems } = await openReport(t, project, { viewport: PHONE });
  const milliseconds = await page.evaluate(() => new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(() => resolve(Math.round(performance.now()))));
  }));
  t.diagnostic(`10,000 steps: ${fs.statSync(project.path('report.html')).size} bytes, loaded and painted in ${milliseconds} ms`);
  await assertFitsWidth(page);
  await screenshot(page, 'phone-large');
  await page.locator('#filter').fill('host-7777.');
  assert.equal(await page.locator('#matches').textContent(), '1 matching');
  assert.match(await page.locator('.timeline').innerText(), /ok {2}patch\/host-7777\./);
  assert.deepEqual(problems, []);
});
