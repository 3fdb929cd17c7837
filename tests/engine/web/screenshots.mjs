// Regenerates docs/web-ui.png. With a directory as its argument, saves every state there instead.
import { join } from 'node:path';
import { test } from 'node:test';
import { top } from '../../support/project.mjs';
import { launchChromium } from '../report/chromium.mjs';
import { releaseProject } from './release.mjs';
import { killSession, serve } from './server.mjs';

const directory = process.argv[2];
const DESKTOP = { width: 1280, height: 800 };

test('screenshots', async (t) => {
  const project = releaseProject(t);
  const server = await serve(project);
  const browser = await launchChromium();
  t.after(() => browser.close());
  const page = await browser.newPage({ viewport: DESKTOP, reducedMotion: 'reduce' });
  page.setDefaultTimeout(90_000);
  const click = (text) => page.getByText(text, { exact: true }).first().click();
  const confirm = () => page.locator('dialog .primary').click();
  const shoot = async (name, text) => {
    await page.getByText(text).first().waitFor();
    if (!directory) return;
    await page.screenshot({ path: join(directory, `${name}.png`) });
    await page.setViewportSize({ width: 390, height: 844 });
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.screenshot({ path: join(directory, `${name}-phone.png`) });
    await page.setViewportSize(DESKTOP);
    await page.emulateMedia({ colorScheme: 'light' });
  };

  await page.goto(server.url.replace('#', '?recipe=release.lua#'));
  await page.getByLabel('version').fill('2.4.0');
  await click('Plan');
  await shoot('recipe', 'Plan: ');
  await click('Run');
  await shoot('running', '0043_backfill');
  if (directory) {
    await killSession(project);
    await shoot('interrupted', 'Interrupted after');
    await click('Resume…');
    await confirm();
    await shoot('unknown', 'Stopped with an unknown');
    await click('Mark…');
    await click('The call took effect.');
    await page.getByLabel('Reason').fill('The schema is at version 43');
    await shoot('mark', 'What happened?');
    await confirm();
    await click('Resume…');
    await confirm();
  }
  project.write('migrated', '');
  await page.locator('.log').getByText('no space left').waitFor();
  await shoot('failed', 'Failed after');
  if (!directory) {
    await page.mouse.move(0, 0);
    await page.evaluate(() => { // these name the scratch directory and this machine
      document.querySelector('#project').textContent = 'shop';
      document.querySelector('#user').textContent = 'ada · operator';
      [...document.querySelectorAll('.summary dt')].at(-2).textContent = 'Started by ada@ops-1';
      Object.defineProperty(document, 'hidden', { value: true });
    });
    const { y } = await page.locator('.records').boundingBox();
    await page.screenshot({ path: join(top, 'docs/web-ui.png'), fullPage: true, clip: { x: 0, y: 0, width: DESKTOP.width, height: y } });
    return;
  }
  project.write('repaired', '');
  await click('Resume…');
  await shoot('resume', 'will not run again');
  await confirm();
  await shoot('waiting', 'runbook approve');
  await click('Runs');
  await shoot('list', 'go live: needs');
  await page.goBack();
  await click('Approve…');
  await shoot('approve', '&& runbook resume');
  await confirm();
  await shoot('done', 'Succeeded');
});
