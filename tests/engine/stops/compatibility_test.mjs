// Before edition 3, a correct program has the exit codes, side effects and JSON that it has with the last release.
// Needs `sh tests/real/setup.sh released`. RUNBOOK_CASES selects programs by a regular expression.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';

import { runbook } from '../../support/paths.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { StopProject } from './cases.mjs';

const directory = new URL('programs/', import.meta.url);
const files = await Promise.all(readdirSync(directory).map((name) => import(new URL(name, directory))));
const selected = new RegExp(process.env.RUNBOOK_CASES ?? '');

// These fields differ between any two runs, or hold wording.
const VARYING = /^(run|created|updated|started|finished|at|time|ms|head|root|context|message|hint|text|warnings)$/;

/** Returns the parts of `value` that `shape` has too, because JSON output may gain fields. */
function fieldsOf(value, shape = value) {
  if (typeof value === 'string') return value.replace(/\b[0-9a-z]{4}-[a-z]+-[a-z]+\b|rb-\w+|^[0-9a-f]{40}$/g, 'ID');
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item, index) => fieldsOf(item, shape?.[index]));
  return Object.fromEntries(Object.keys(shape ?? value).filter((key) => !VARYING.test(key)).map((key) => [key, fieldsOf(value[key], shape?.[key])]));
}

async function execute(t, program, edition, [starter, finisher]) {
  const project = new StopProject(t, `local p = recipe { ${edition} ${program.header ?? ''} }`);
  project.write('.gitconfig', '[user]\nname = a\nemail = a@example.com\n[init]\ndefaultBranch = main\n');
  const record = (binary, args) => `'${binary}' ${args} "$@" >>"$HOME/output" 2>&1; echo "exit $?" >>"$HOME/effects"`;
  project.install('start', `${record(starter, 'run r.lua')}; touch "$HOME/online"`);
  project.install('runbook', record(finisher, ''));
  project.recipe(await program.prepare?.(project) ?? program.steps);
  const status = await project.sh(`{ ${program.script ?? 'start'}\n} >&2; '${finisher}' status --output json || echo null`);
  return { effects: project.lines('effects'), status: JSON.parse(status), output: project.read('output') };
}

for (const [name, program] of files.flatMap((file) => Object.entries(file.default)).filter(([title]) => selected.test(title))) {
  for (const edition of ['', 'edition = 2,']) {
    test(`${name}, ${edition ? 'in edition 2' : 'without an edition'}`, async (t) => {
      const expected = await execute(t, program, edition, [releasedProgram, releasedProgram]);
      const exits = expected.effects.filter((line) => line.startsWith('exit '));
      assert.equal(exits.at(-1), 'exit 0', `the last release must finish the program:\n${expected.output}`);
      for (const starter of exits.length > 1 ? [runbook, releasedProgram] : [runbook]) {
        const { effects, status, output } = await execute(t, program, edition, [starter, runbook]);
        assert.deepEqual(effects, expected.effects, `started by ${starter}: ${effects} instead of ${expected.effects}\n${output}`);
        assert.deepEqual(fieldsOf(status, expected.status), fieldsOf(expected.status));
        if (program.warns && starter === runbook) assert.match(output.replace(/\s+/g, ' '), program.warns);
      }
    });
  }
}
