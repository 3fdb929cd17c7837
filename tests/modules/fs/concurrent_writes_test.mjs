// Concurrent items read and write one file.
import assert from 'node:assert/strict';
import test from 'node:test';

import { EditProject } from './project.mjs';

const READ = "fs.read 'v.yaml'";
const SET = "fs.write('v.yaml', yaml.set(text, key, 2))";
const BOTH = 'a: 2\nb: 2\n';

/** Item b reads before item a writes, and writes after a has finished, because only then does c start. */
const overlapping = (read, write) => `each('set', { 'a', 'b', 'c' }, { jobs = 2 }, function(key)
  if key == 'c' then signal 'a.done' return end
  local text = ${read}
  if key == 'a' then await 'b.read' else signal 'b.read' await 'a.done' end
  ${write}
end)`;

const simultaneous = (options, body) => `each('set', { 'a', 'b' }, { ${options} }, function(key) ${body} end)`;

test('a write after an outdated read fails, and a resume reads again', async (t) => {
  const project = new EditProject(t, overlapping(READ, SET));
  const output = await project.exits(1, 'run', 'r.lua');
  for (const pattern of [/RB0803/, /concurrent step "set\/a"/, /jobs = 1/]) assert.match(output, pattern);
  assert.equal(project.read('v.yaml'), 'a: 2\nb: 1\n');
  await project.succeedsSilently('resume');
  assert.equal(project.read('v.yaml'), BOTH);
});

test('a read in a finished step stays outdated until that step runs again', async (t) => {
  const read = `step('read', function() return ${READ} end)`;
  const project = new EditProject(t, overlapping(read, `step('write', function() ${SET} end)`));
  assert.match(await project.exits(1, 'run', 'r.lua'), /--rerun set\/b\/read/);
  assert.match(await project.exits(1, 'resume'), /RB0803/);
  assert.equal(project.read('v.yaml'), 'a: 2\nb: 1\n');
  await project.exits(0, 'resume', '--rerun', 'set/b/read');
  assert.equal(project.read('v.yaml'), BOTH);
});

test('simultaneous edits never succeed with an edit missing', async (t) => {
  const project = new EditProject(t, simultaneous('jobs = 2', `local text = ${READ} ${SET}`));
  const { code, output } = await project.runbook('run', 'r.lua');
  if (code === 0) assert.equal(project.read('v.yaml'), BOTH);
  else assert.match(output, /RB0803/);
});

test("another item's copy counts as a write", async (t) => {
  const project = new EditProject(t, overlapping(READ, `if key == 'a' then fs.copy('r.lua', 'v.yaml') else ${SET} end`));
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB0803/);
});

test("the calls of a module's function count", async (t) => {
  const project = new EditProject(t, overlapping(READ, "require('values').save(yaml.set(text, key, 2))"));
  project.write('lib/values.lua', `local M = {}
--- Saves the values.
--- Effect: idempotent
--- @param text string
function M.save(text) require('fs').write('v.yaml', text) end
return M`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB0803/);
});

test('sequential items keep all edits', async (t) => {
  const project = new EditProject(t, simultaneous('jobs = 1', `local text = ${READ} ${SET}`));
  await project.succeedsSilently('run', 'r.lua');
  assert.equal(project.read('v.yaml'), BOTH);
});

const HARMLESS = {
  'writing without reading': overlapping("''", "fs.write('v.yaml', key)"),
  'writing after a test for existence': overlapping("fs.exists 'v.yaml'", "fs.write('v.yaml', key)"),
  'writing the content that the file has': overlapping(READ, "fs.write('v.yaml', 'same')"),
  'writing the same content simultaneously': simultaneous('jobs = 2', `${READ} fs.write('v.yaml', 'same')`),
  'writing after a write that changed nothing': overlapping(READ, `if key == 'a' then fs.write('v.yaml', text) else ${SET} end`),
  'reading again before the write': overlapping(READ, `text = ${READ} ${SET}`),
  'writing other files': overlapping(READ, "fs.write(key .. '.yaml', text)"),
  'writing twice after one read': overlapping(READ, `if key == 'b' then fs.write('v.yaml', '') ${SET} end`),
};

for (const [name, steps] of Object.entries(HARMLESS)) {
  test(`${name} is silent`, (t) => new EditProject(t, steps).succeedsSilently('run', 'r.lua'));
}
