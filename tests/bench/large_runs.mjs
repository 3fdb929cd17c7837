// Commands and edits on large runs. Each scenario returns the CPU seconds of its commands, by name.
import assert from 'node:assert/strict';
import fs from 'node:fs';

import { serve, status } from '../engine/web/server.mjs';
import { runbook } from '../support/project.mjs';

const CHECK = `step('check', function() require('process').sh { 'test -e online', reads = true } end)`;

/** Runs runbook, which must end with an expected exit code, and returns its CPU seconds. */
export async function cpuTime(project, expected, command) {
  const script = '"$@" >output 2>&1; code=$?; times; exit $code';
  const { code, stdout } = await project.start('bash', '-c', script, 'bash', runbook, ...command.split(' ')).ended;
  if (code !== expected) assert.fail(`${command} exited with ${code}:\n${project.read('output').slice(-2000)}`);
  return [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].reduce((sum, [, minutes, seconds]) => sum + minutes * 60 + Number(seconds), 0);
}

function writeLoop(project, size, { before = '', options = `key = 'id'`, body = 'return item.id' } = {}) {
  project.write('r.lua', `local items = {}
for i = 1, ${size} do items[i] = { id = i, name = 'n' .. i } end
step('first', function() return 1 end)
${before}
each('loop', items, { ${options} }, function(item)
  ${body}
end)
${CHECK}`);
}

async function timeAll(project, commands) {
  const times = {};
  for (const [name, [code, command]] of Object.entries(commands)) times[name] = await cpuTime(project, code, command);
  return times;
}

/** Returns a scenario that edits the loop of a failed run. */
const afterEdit = (edit, commands) => async (project, size) => {
  writeLoop(project, size);
  await cpuTime(project, 1, 'run r.lua');
  writeLoop(project, size, edit);
  return timeAll(project, commands);
};

export const LOOPS = {
  commands(project, size) {
    writeLoop(project, size);
    return timeAll(project, {
      '`run --until` a step after the loop': [1, 'run r.lua --until check'],
      '`resume`': [1, 'resume'],
      '`status`': [0, 'status'],
      '`logs`': [0, 'logs'],
      '`report`': [0, 'report'],
      '`resume --rerun` of the loop': [1, 'resume --rerun loop'],
      '`rewind`': [0, 'rewind @last --to first --yes'],
      '`cancel`': [0, 'cancel @last'],
    });
  },
  async undo(project, size) {
    writeLoop(project, size, { options: `key = 'id', undo = function() end` });
    await cpuTime(project, 1, 'run r.lua');
    return timeAll(project, { '`undo`': [0, 'undo @last --yes'] });
  },
  async web(project, size) {
    writeLoop(project, size);
    await cpuTime(project, 1, 'run r.lua');
    const { run } = await status(project);
    const server = await serve(project);
    assert.equal((await server.get('page', { run })).status, 200);
    await server.form(run, 'resume');
    const ticks = fs.readFileSync(`/proc/${server.process.child.pid}/stat`, 'utf8').split(' ').slice(13, 15);
    return { "The web UI: the run's page and its Resume form": (Number(ticks[0]) + Number(ticks[1])) / 100 };
  },
  renamed: afterEdit({ options: `key = 'name', renamed_from = function(item) return item.id end` }, {
    '`resume` with a new key and `renamed_from`': [1, 'resume'],
    '`status` after it': [0, 'status'],
  }),
  missing: afterEdit({ options: `key = 'name'` }, { '`resume` with a new key alone': [12, 'resume'] }),
  inserted: afterEdit({ before: `step('new', function() return 2 end)` }, { '`resume` after an inserted step': [11, 'resume'] }),
  edited: afterEdit({ body: 'return item.id + 1' }, { '`resume` after an edited function': [11, 'resume'] }),
};

/** A step returns rows with this many mebibytes of JSON. */
export function largeResult(project, mebibytes) {
  const count = Math.round(mebibytes * 1024);
  project.write('r.lua', `local rows = step('read', function()
  local rows = {}
  for i = 1, ${count} do rows[i] = { id = i, text = i .. ('x'):rep(1000) } end
  return rows
end)
assert(#rows == ${count} and rows[#rows].id == #rows)
${CHECK}`);
  return timeAll(project, { '`run`': [1, 'run r.lua'], '`resume`': [1, 'resume'], '`status`': [0, 'status'] });
}

/** The source has a line for each step. */
export async function longSource(project, size) {
  const steps = Array.from({ length: size }, (_, i) => `step('s${i}', function() return ${i} end)`);
  project.write('r.lua', [...steps, CHECK].join('\n'));
  await cpuTime(project, 1, 'run r.lua');
  return timeAll(project, { status: [0, 'status'], resume: [1, 'resume'] });
}
