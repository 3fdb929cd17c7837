// The table of the kinds of warnings agrees with the code that reports them.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../support/paths.mjs';

const TABLE = 'engine/journal/notices/notice_kinds.cc';
const REPORT = /(?:\.warn|Notice::warning)\(\s*["']([^"']+)["'],|Notice::note\(\s*"([^"]+)",/g;

const read = (file) => readFileSync(join(top, file), 'utf8');
const sourcesIn = (directory) => readdirSync(join(top, directory), { withFileTypes: true }).flatMap((entry) => {
  const path = `${directory}/${entry.name}`;
  return entry.isDirectory() ? sourcesIn(path) : /\.(cc|h|lua)$/.test(path) ? [path] : [];
});
const sources = ['engine', 'modules', 'stdlib'].flatMap(sourcesIn).filter((file) => file !== TABLE).map((file) => [file, read(file)]);
const names = [...read(TABLE).matchAll(/\{"([^"]+)"[^}]*\}/g)].map(([, name]) => name);

test('every reported kind has one row', () => {
  assert.deepEqual(names.filter((name, index) => names.indexOf(name) !== index), []);
  const reported = sources.flatMap(([file, text]) => [...text.matchAll(REPORT)].map((match) => [file, match[1] ?? match[2]]));
  assert.ok(reported.length > 100);
  assert.deepEqual(reported.filter(([, kind]) => !names.includes(kind)), [], `add a row to ${TABLE}`);
});

test('every row is in use', () => {
  assert.deepEqual(names.filter((name) => !sources.some(([, text]) => text.includes(`"${name}"`) || text.includes(`'${name}'`))), []);
});

test('no warning is passed on as a note, and no code reads the label back', () => {
  const unkinded = /\.(announce|notice|print)\(\s*(fmt::format\(\s*)?"warning: |(find|starts_with)\("warning: |== "warning: /;
  assert.deepEqual(sources.filter(([file, text]) => !file.endsWith('.lua') && unkinded.test(text)).map(([file]) => file), []);
});

test('a warning without a kind is printed only where no output format is known, or from a record', () => {
  const labelled = sources.filter(([file, text]) => file.startsWith('engine/') && text.includes('"warning: ')).map(([file]) => file);
  assert.deepEqual(labelled.sort(), [
    'engine/base/log.cc',
    'engine/journal/notices/notice.h',
    'engine/module/module.h',
    'engine/session/outages.cc',
    'engine/store/postgres/connection.cc',
    'engine/store/postgres/run_lease.cc',
    'engine/view/ending.cc',
  ], 'use Context::warn() or Session::warn()');
});
