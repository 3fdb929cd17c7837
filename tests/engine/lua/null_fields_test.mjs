// Null fields in a recipe that mentions data.null.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const RECIPE = `local data, fs, json = require 'data', require 'fs', require 'json'
local function describe(row)
  return json.encode { is_nil = row.next == nil, item_is_null = row.list[1] == data.null, row = row }
end
local row = step('read', function()
  local decoded = json.decode '{"next": null, "list": [null]}'
  fs.write('decoded', describe(decoded))
  return decoded
end)
step('live', function() fs.write('live', describe(row)) end)
gate 'go'
step('resumed', function() fs.write('resumed', describe(row)) end)`;

test('a null field reads as nil and is encoded again, also after a resume', async (t) => {
  const project = new Project(t);
  project.write('r.lua', RECIPE);
  await project.exits(10, 'run', 'r.lua');
  await project.exits(0, 'resume', '--approve', 'go');
  for (const file of ['decoded', 'live', 'resumed']) {
    assert.deepEqual(JSON.parse(project.read(file)), { is_nil: true, item_is_null: true, row: { next: null, list: [null] } }, file);
  }
});
