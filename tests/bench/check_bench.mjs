// The CPU time that the checker adds to a first run, and to a second run, which finds the cached result.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';

import { Project, runbook } from '../support/project.mjs';

const ROUNDS = Number(process.env.ROUNDS ?? 21);

// The steps are checked but not executed, so that their commands do not hide the difference.
function recipe(steps) {
  const step = (_, index) => `step('s${index}', function()
    local result = process.run { 'echo', fs.read 'a', reads = true }
    return kubectl.get('configmap/' .. result.text)
  end)`;
  return `local p = recipe { edition = 3, params = { act = param.boolean { default = false } } }
    local fs, kubectl, process = require 'fs', require 'kubectl', require 'process'
    if p.act then ${Array.from({ length: steps }, step).join('\n')} end`;
}

async function cpuMilliseconds(project, format) {
  const script = 'TIMEFORMAT="%3U %3S"; time "$0" run r.lua --output "$1"';
  const { code, stderr } = await project.start('bash', '-c', script, runbook, format).ended;
  assert.ok(code === 0 && !stderr.includes('warning'), stderr);
  const [user, system] = stderr.trim().split('\n').at(-1).split(' ').map(Number);
  return (user + system) * 1000;
}

for (const steps of [10, 250]) {
  let remove;
  const project = new Project({ after: (cleanup) => (remove = cleanup) });
  try {
    project.write('r.lua', recipe(steps));
    const rounds = [];
    while (rounds.length < ROUNDS) {
      rmSync(project.path('.runbook/checked'), { recursive: true, force: true });
      const round = [];
      for (const format of ['quiet', 'plain', 'plain']) round.push(await cpuMilliseconds(project, format));
      rounds.push(round);
    }
    const [unchecked, first, second] = [0, 1, 2].map((index) =>
      rounds.map((round) => round[index]).sort((a, b) => a - b)[Math.floor(ROUNDS / 2)].toFixed(0));
    console.log(`${steps} steps: ${unchecked} ms without a check, ${first} ms in a first run, ${second} ms in a second run`);
  } finally {
    await remove();
  }
}
