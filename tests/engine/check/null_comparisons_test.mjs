// The error for comparing a field with data.null, which it never equals.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const PRELUDE = `local data, json = require 'data', require 'json'
local row, list, other = json.decode '{"next": null}', json.decode '[null]', { null = 0 }`;

function check(t, code, expression) {
  const project = new Project(t);
  project.write('r.lua', `${PRELUDE}\nstep('a', function() return ${expression} end)`);
  return project.exits(code, 'check', 'r.lua');
}

for (const expression of [
  'row.next == data.null',
  'data.null == row.next',
  'row.next ~= data.null',
  'data.null ~= row.next',
  "row['next'] == require('data').null",
]) {
  test(`${expression} is reported`, async (t) => {
    assert.match(await check(t, 3, expression), /r\.lua:3:\d+: RB0206 a null field reads as nil.*data\.is_null/);
  });
}

for (const expression of [
  'list[1] == data.null',
  'row.next == other.null',
  'other.null ~= row.next',
  'data.is_null(row.next)',
  '{ next = data.null }',
  '(function() local own = { last = data.null } return own.last == data.null end)()',
  '(function() for _, value in pairs(row) do return value == data.null end end)()',
]) {
  test(`${expression} is accepted`, async (t) => {
    assert.doesNotMatch(await check(t, 0, expression), /warning/);
  });
}
