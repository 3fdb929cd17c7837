// Quoted numbers in parameter files, and a non-breaking space in the version of runbook.yaml.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const RECIPE = `local p = recipe { params = {
  replicas = param.integer { max = 20 }, share = param.number { default = 1 }, ports = param.list { of = 'integer', default = {} },
} }
assert(p.replicas == 3 and p.share == 0.5 and p.ports[1] == 80)`;

test('a numeric parameter accepts a quoted number', async (t) => {
  const project = new Project(t);
  project.write('r.lua', RECIPE);
  project.write('p.yaml', `replicas: "3"\nshare: '0.5'\nports: ["80"]\n`);
  project.write('p.json', JSON.stringify({ replicas: '3', share: '0.5', ports: ['80'] }));
  project.write('p.toml', 'replicas = "3"\nshare = "0.5"\nports = ["80"]\n');
  for (const file of ['p.yaml', 'p.json', 'p.toml']) await project.exits(0, 'run', 'r.lua', '-P', file);
  for (const [value, problem] of [['"21"', 'at most 20'], ['"1.5"', 'an integer'], ['""', 'an integer'], ['012', 'an integer']]) {
    project.write('p.yaml', `replicas: ${value}\n`);
    assert.match(await project.exits(2, 'run', 'r.lua', '-P', 'p.yaml'), new RegExp(`replicas must be ${problem}`));
  }
});

test('a non-breaking space in the version line is named', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `step('one', function() end)`);
  for (const text of ['version:\u00a01\n', 'version:\u00a01\nprofiles: { a: {} }\n', 'version: 1\u00a0\n']) {
    project.write('runbook.yaml', text);
    const output = await project.exits(2, 'run', 'r.lua', '--profile', 'a');
    assert.match(output.replace(/\s+/g, ' '), /"version" line has a non-breaking space/);
  }
});
