// Readers can find every page: by following links, by searching for the usual terms, and with `runbook explain`.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';

import { top } from '../support/project.mjs';
import { anchors, emptyProject, links, manualPages, markdownFiles, parse, read } from './pages.mjs';

/** The page that explains each term that readers search for. */
const SEARCH_TERMS = {
  'approvals.md': ['approval'],
  'configuration.md': ['runbook.yaml'],
  'dry-runs.md': ['dry run', 'preview', 'drift'],
  'running-on-kubernetes.md': ['kubernetes'],
  'notifications.md': ['notification', 'webhook'],
  'profiles.md': ['profile'],
  'recovery.md': ['unknown outcome'],
  'retries.md': ['concurrent', 'in parallel', 'backoff', 'rate limit', 'polling', 'timeout'],
  'rolling-changes.md': ['batch', 'canary'],
  'schedules.md': ['schedule'],
  'secrets.md': ['credentials', 'redact'],
  'shared-state.md': ['lease', 'postgres'],
  'steps.md': ['side effect', 'resumable', 'checkpoint'],
  'testing.md': ['mock', 'stub', 'unit test', 'integration test', 'end to end'],
  'undo.md': ['rollback'],
  'writing-recipes.md': ['directory', 'environment variable', 'LuaJIT', '5.1', 'allow'],
};

/** Resolves a link on the page `from`. A link to a directory leads to its README, if it has one. */
function resolve(from, link) {
  const [file, anchor] = link.split('#');
  const path = file === '' ? from : join(dirname(from), file);
  const readme = join(path, 'README.md');
  return { path: fs.existsSync(join(top, readme)) ? readme : path, anchor };
}

const anchorsByPage = {};
const anchorsOf = (path) => (anchorsByPage[path] ??= anchors(read(path)));

function isBroken({ path, anchor }) {
  if (!fs.existsSync(join(top, path))) return true;
  return anchor !== undefined && path.endsWith('.md') && !anchorsOf(path).includes(anchor);
}

const project = emptyProject({ after });
const explain = (topic) => project.runbook('explain', topic);

test('no link or anchor is broken', () => {
  const broken = markdownFiles().flatMap((page) =>
    links(read(page)).filter((link) => isBroken(resolve(page, link))).map((link) => `${page}: ${link}`));
  assert.deepEqual(broken, []);
});

test('a missing file and a missing heading count as broken', () => {
  const found = links('[a](steps.md#checkpoints) [b](stepz.md) [c](steps.md#nowhere) `[d](code)` [e](https://example.com)');
  assert.deepEqual(found.map((link) => isBroken(resolve('docs/README.md', link))), [false, true, true]);
});

test('every table row has a header', () => {
  const headless = markdownFiles().flatMap((page) => {
    const tables = read(page).replace(/^```[^]*?^```$/gm, '').match(/(?:^\|.*\n)+/gm) ?? [];
    return tables.filter((table) => !/^.*\n[-|: ]+\n/.test(table)).map((table) => `${page}: ${table.split('\n')[0]}`);
  });
  assert.deepEqual(headless, []);
});

test('every page is reachable from the README', () => {
  const pages = markdownFiles();
  const reached = new Set(['README.md']);
  for (const page of reached) {
    const targets = links(read(page)).map((link) => resolve(page, link).path);
    targets.filter((path) => pages.includes(path)).forEach((path) => reached.add(path));
  }
  assert.deepEqual(pages.filter((page) => !reached.has(page)), [], 'link these pages, for example in docs/development.md');
});

test('the index lists every page of the manual', () => {
  const listed = links(read('docs/README.md')).map((link) => resolve('docs/README.md', link).path);
  assert.deepEqual(manualPages().filter((page) => page !== 'docs/README.md' && !listed.includes(page)), []);
});

test('each search term finds its page, in the text and with runbook explain', async () => {
  for (const [page, terms] of Object.entries(SEARCH_TERMS)) {
    const prose = parse(read(`docs/${page}`)).prose.toLowerCase();
    for (const term of terms) {
      assert.ok(prose.includes(term.toLowerCase()), `docs/${page} does not mention "${term}"`);
      const { code, stdout } = await explain(term);
      assert.equal(code, 0, term);
      // `rollback` has a page of its own in the recipe language.
      if (term !== 'rollback') assert.ok(stdout.includes(`\nManual: docs/${page}`), `${term}: ${stdout}`);
    }
  }
});

test('runbook explain prints every glossary entry with its manual page', async () => {
  const entries = read('docs/glossary.md').split(/^## /m).slice(1);
  assert.ok(entries.length > 30);
  for (const entry of entries) {
    const [, term, definition, page] = /^(.+)\n\n([^]+?)\n\n(?:- Related terms: .+\n)?- Manual: \[.+\]\((.+)\)\n+$/.exec(entry) ?? [];
    assert.ok(term, `malformed entry: ${entry}`);
    assert.deepEqual(links(definition), [], `${term}: a terminal cannot show links`);
    const { stdout } = await explain(term);
    const isLanguageOrModule = stdout.startsWith(`${term}  `);
    if (!isLanguageOrModule) assert.equal(stdout, `${term}\n\n${definition}\n\nManual: docs/${page}\n`);
  }
});

test('runbook explain accepts other spellings of a term, and suggests one for a typo', async () => {
  for (const spelling of ['dry-run', 'dry_run', 'DryRun', 'dry runs']) assert.match((await explain(spelling)).stdout, /^dry run\n/);
  assert.match((await explain('lua')).stdout, /\nManual: docs\/writing-recipes.md#lua-51-and-luajit\n/);
  const typo = await explain('backof');
  assert.equal(typo.code, 2);
  assert.match(typo.stderr, /did you mean backoff/);
});

test('functions and modules take priority over the glossary', async () => {
  assert.match((await explain('step')).stdout, /^step {2}.*\nExample\n/s);
  assert.match((await explain('service')).stdout, /\n {2}service\.start /);
  project.write('lib/journal.lua', read('examples/lib/parcel.lua').replaceAll('parcel', 'journal'));
  assert.match((await explain('journal')).stdout, /\n {2}journal\.send /);
});
