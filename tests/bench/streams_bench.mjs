// Compares stdout_file with the shell's `>`, and commands whose long output is not read with the released version.
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';

import { Project, runbook } from '../conformance/project.mjs';
import { releasedProgram } from '../support/released.mjs';

const ROUNDS = Number(process.env.ROUNDS ?? 5);
const BYTES = Number(process.env.MEGABYTES ?? 2000) * 1e6;
const COMMANDS = Number(process.env.COMMANDS ?? 256);

const PRODUCER = `head -c ${BYTES} /dev/zero`;
const STREAMED = `step('s', function() process.sh { '${PRODUCER}', stdout_file = 'out' } end)`;
const UNREAD = `local items = {}
  for index = 1, ${COMMANDS} do items[index] = tostring(index) end
  each('item', items, { jobs = 64 }, function() process.run { 'seq', '-f', '%079g', '25000' } end)`;
const RECORD_MEMORY = `step('memory', function() process.sh 'grep VmHWM /proc/$PPID/status >memory' end)`;

/** Returns the seconds that a shell command takes, and the peak memory in MB if it runs the recipe. */
async function measure(command, steps = '') {
  let remove;
  const project = new Project({ after: (cleanup) => (remove = cleanup) });
  try {
    project.write('r.lua', `local process = require 'process'\n${steps}\n${RECORD_MEMORY}\n`);
    await project.sh('sync -f .');
    const start = performance.now();
    await project.sh(command);
    const seconds = (performance.now() - start) / 1000;
    if (steps !== UNREAD) assert.equal(statSync(project.path('out')).size, BYTES);
    return { seconds, memory: (Number(/\d+/.exec(project.read('memory'))) * 1024) / 1e6 };
  } finally {
    await remove();
  }
}

const rounds = [];
while (rounds.length < ROUNDS) {
  rounds.push({
    shell: await measure(`${PRODUCER} >out`),
    synced: await measure(`${PRODUCER} >out; sync out`),
    streamed: await measure(`${runbook} run r.lua`, STREAMED),
    released: await measure(`${releasedProgram} run r.lua`, UNREAD),
    unread: await measure(`${runbook} run r.lua`, UNREAD),
  });
}

function report(name, figure, { least = 0, most = Infinity } = {}) {
  const median = rounds.map(figure).sort((a, b) => a - b)[Math.floor(ROUNDS / 2)];
  const line = `${name}: ${median.toFixed(2)}`;
  console.log(median >= least && median <= most ? line : `!! BELOW THE FLOOR: ${line}, wanted ${least || most}`);
}

report('stdout_file, MB/s', ({ streamed }) => BYTES / 1e6 / streamed.seconds);
report('stdout_file, speed relative to >', ({ streamed, shell }) => shell.seconds / streamed.seconds, { least: 0.8 });
report('stdout_file, speed relative to > and sync', ({ streamed, synced }) => synced.seconds / streamed.seconds, { least: 0.8 });
report('stdout_file, peak MB', ({ streamed }) => streamed.memory, { most: 64 });
report('unread output, time relative to the release', ({ unread, released }) => unread.seconds / released.seconds, { most: 1.05 });
report('unread output, memory relative to the release', ({ unread, released }) => unread.memory / released.memory, { most: 1.05 });
