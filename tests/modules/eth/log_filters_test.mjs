// Empty lists in the filter of eth.logs, on anvil.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { start } from '../../conformance/systems/eth.mjs';
import { Project } from '../../support/project.mjs';

for (const [name, option] of [['address', 'address = list'], ['where.to', 'where = { to = list }']]) {
  test(`an empty list in ${name} warns, and is rejected from edition 3`, async (t) => {
    const project = new Project(t);
    const { url } = await start(project);
    const run = (edition, list, exit) => {
      project.write('r.lua', `recipe { edition = ${edition} }
        local eth, list = require 'eth', require('json').decode '${JSON.stringify(list)}'
        step('read', function() eth.logs { 'Paid(address indexed to)', url = '${url}', from_block = 0, ${option} } end)`);
      return project.exits(exit, 'run', 'r.lua');
    };
    assert.doesNotMatch(await run(3, [`0x${'1'.repeat(40)}`], 0), /warning/);
    assert.match(await run(2, [], 0), new RegExp(`warning: read: eth.logs: ${name} is an empty list`));
    assert.match(await run(3, [], 1), new RegExp(`${name} is an empty list`));
  });
}
