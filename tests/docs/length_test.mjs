// The manual stays short. Words are counted as `wc -w` counts them, without code blocks.
// At a limit, remove a repetition or a fact instead of compressing a sentence.
import assert from 'node:assert/strict';
import test from 'node:test';

import { manualPages, parse, read } from './pages.mjs';

const GENERATED = ['docs/commands.md', 'docs/exit-codes.md', 'docs/language.md', 'docs/modules.md'];

function assertAtMost(limit, paths, advice) {
  const words = paths.reduce((sum, path) => sum + parse(read(path)).prose.match(/\S+/g).length, 0);
  assert.ok(words <= limit, `${words} words exceed the limit of ${limit}: ${advice}`);
}

test('the path from installation to a resumed recipe has at most 3,000 words', () => {
  assertAtMost(3000, ['README.md', 'docs/getting-started.md'], 'move details to a guide');
});

test('the written pages of the manual have at most 46,000 words', () => {
  const written = manualPages().filter((path) => !GENERATED.includes(path));
  assertAtMost(46_000, written, 'remove repetition, and link to the reference');
});

test('the rules of resuming have at most 1,200 words', () => {
  assertAtMost(1200, ['docs/resume-rules.md'], 'move details to the page of their error');
});

test('the essentials have at most 1,500 words', () => {
  assertAtMost(1500, ['docs/essentials.md'], 'move details to a guide');
});
