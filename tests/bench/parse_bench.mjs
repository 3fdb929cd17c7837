// Compares reading 20 MB of CSV and JSON with Python. Each figure is what the file adds to a run with a tiny one.
import assert from 'node:assert/strict';

import { Project, runbook } from '../support/project.mjs';
import { sampleRows } from '../support/sample_rows.mjs';
import { median, printTable, yesOrNo } from './report.mjs';

const ROUNDS = Number(process.env.ROUNDS ?? 11);
const PYTHON = process.env.PYTHON ?? 'python3';
const WORK = {
  csv: { lua: `fs.csv 'input'`, python: `list(csv.DictReader(open('input', newline='')))` },
  json: { lua: `json.decode(fs.read 'input')`, python: `json.load(open('input'))` },
};

// The peak that wait4() reports includes the memory of the parent, so each program reads its own.
const recipe = (lua) => `local fs, json = require 'fs', require 'json'
step('read', function() fs.write('result', #${lua} .. ' ' .. fs.read('/proc/self/status'):match 'VmHWM:%s*(%d+)') end)`;
const script = (python) => `import csv, json, re
rows = ${python}
with open('result', 'w') as result: print(len(rows), re.search(r'VmHWM:\\s*(\\d+)', open('/proc/self/status').read())[1], file=result)`;

async function measure(project, command, { text, count }) {
  project.write('input', text);
  project.write('timed', `TIMEFORMAT='%U %S'; { time ${command} 2>&3; } 3>&2 2>times`);
  await project.sh('bash -e timed');
  const [rows, kilobytes] = project.read('result').split(' ').map(Number);
  assert.equal(rows, count);
  const [user, system] = project.read('times').split(' ').map(Number);
  return { cpu: (user + system) * 1000, memory: (kilobytes * 1024) / 1e6 };
}

async function compare(project, format) {
  project.write('r.lua', recipe(WORK[format].lua));
  project.write('peer.py', script(WORK[format].python));
  const [large, tiny] = [sampleRows(format, 20e6), sampleRows(format, 500)];
  const rounds = [];
  while (rounds.length < ROUNDS) {
    const round = {};
    for (const [name, command] of [['own', `${runbook} run r.lua --output quiet`], ['peer', `${PYTHON} peer.py`]]) {
      const [empty, full] = [await measure(project, command, tiny), await measure(project, command, large)];
      round[name] = { cpu: full.cpu - empty.cpu, memory: full.memory - empty.memory };
    }
    rounds.push(round);
  }
  return [['cpu', 'CPU time (ms)', 0.5], ['memory', 'Peak memory (MB)', 1]].map(([figure, label, goal]) => {
    const [own, peer] = ['own', 'peer'].map((name) => median(rounds.map((round) => round[name][figure])));
    return [`20 MB of ${format.toUpperCase()}`, label, own.toFixed(0), peer.toFixed(0), (own / peer).toFixed(2), `≤ ${goal}`, yesOrNo(own / peer <= goal)];
  });
}

let remove;
const project = new Project({ after: (cleanup) => (remove = cleanup) });
try {
  printTable(['Work', 'Figure', 'runbook', 'Python', 'Ratio', 'Goal', 'Reached'], [...(await compare(project, 'csv')), ...(await compare(project, 'json'))]);
} finally {
  await remove();
}
