// fs.csv of a list of addresses that has no header.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const [A, B] = ['a', 'B'].map((digit) => `0x${digit.repeat(40)}`);

function csvProject(t, content) {
  const project = new Project(t);
  project.write('list.csv', content);
  project.write('r.lua', `local fs = require 'fs'
step('read', function() fs.write('count', tostring(#fs.csv 'list.csv')) end)`);
  return project;
}

for (const [name, content, column] of [
  ['Ethereum addresses', `${A},1\n${B},2\n`, 1],
  ['one address', `${A}\n`, 1],
  ['email addresses', 'Ann;ann@example.com\nBob;bob@example.com\n', 2],
  ['IPv4 addresses', '192.0.2.1,web\n192.0.2.2,db\n', 1],
]) {
  test(`a list of ${name} without a header is rejected`, async (t) => {
    const output = await csvProject(t, content).exits(1, 'run', 'r.lua');
    assert.match(output, new RegExp(`RB0815.*list.csv seems to have no header: column ${column} `, 's'));
    assert.match(output, /add a first row with the column names/);
  });
}

for (const [name, content] of [
  ['a list with a header', `address,amount\n${A},1\n`],
  ['a column of amounts that is named by its token', `wallet,${B}\n${A},1\n`],
]) {
  test(`${name} is read`, async (t) => {
    const project = csvProject(t, content);
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /no header/);
    assert.equal(project.read('count'), '1');
  });
}
