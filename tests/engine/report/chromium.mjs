// Chromium and axe-core, for the tests of the report and of the web UI.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { chromium } from 'playwright-core';

import { environment } from '../../support/processes.mjs';

const executablePath = process.env.CHROMIUM
  ?? process.env.PATH.split(delimiter).map((directory) => join(directory, 'chromium')).find(fs.existsSync);
assert.ok(executablePath, 'install chromium, or set CHROMIUM to its path');

export const launchChromium = () => chromium.launch({
  executablePath,
  env: environment({ HOME: process.env.HOME, TMPDIR: process.env.TMPDIR }),
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});

/** Fails if axe-core reports a serious or critical violation. */
export async function assertAccessible(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => axe.run({ preload: false }));
  const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
  assert.deepEqual(serious.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`), []);
}
