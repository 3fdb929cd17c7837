// A reader finds each stop in the index of docs/stops.md by the message that it prints.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { cases, StopProject } from '../engine/stops/cases.mjs';
import { stopTable } from './declared.mjs';
import { read } from './pages.mjs';

const index = [...read('docs/stops.md').matchAll(/^\| `(.+?)` \| ?(RB\d{4})? \| (.+) \|$/gm)].map(([, message, code, stops]) => ({ message, code, stops }));

/** In the index, an ellipsis stands for any text within one line. */
const patternOf = (message) => new RegExp(message.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replaceAll('…', '.+'));

describe('the index of stops', { concurrency: 2 }, () => {
  for (const { kind, code } of stopTable()) {
    test(`has the message of ${kind}`, { skip: cases[kind].skip }, async (t) => {
      const project = new StopProject(t);
      const { output } = await project.runbook(...await cases[kind].prepare(project, true));
      const rows = index.filter(({ stops }) => stops.includes(`(#${kind})`));
      assert.ok(rows.some((row) => row.code === code && patternOf(row.message).test(output)), output);
    });
  }
});
