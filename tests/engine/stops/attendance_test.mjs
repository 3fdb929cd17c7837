// Each row of the table of stops does what `runbook explain stops` says, whoever attends the session.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { stopTable } from '../../docs/declared.mjs';
import { start } from '../../support/processes.mjs';
import { sampled } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { serve } from '../web/server.mjs';
import { cases, StopProject } from './cases.mjs';

/** Starts the process that the server would start. This is for commands that no dialog submits. */
function asWebCommand(project, args) {
  const session = start([project.program, '__web', args[0]], { cwd: project.root, env: project.env, stdio: 'pipe' });
  session.child.stdin.end(JSON.stringify({ arguments: args, variables: {}, user: '', groups: [] }));
  return session.ended;
}

async function inWebUi(project, args) {
  const latest = String(args) === 'resume' && await project.json('status');
  if (!latest || latest.state === 'ok') return asWebCommand(project, args);
  const server = await serve(project);
  const { fields } = await server.form(latest.run, 'resume');
  const { body } = await server.submit({ ...fields, ...project.env.TOKEN && { 's.token': project.env.TOKEN } });
  const ending = () => /runbook resume \(pid \d+\) exited with code (\d+)/.exec(server.process.output);
  const [, code] = await waitUntil(ending, { describe: () => body });
  server.process.child.kill();
  return { code: Number(code), output: (await server.process.ended).output };
}

const ATTENDANCES = {
  none: (project, args) => project.runbook(...args),
  'web UI': inWebUi,
  terminal: (project, args) => project.declines(args),
};

/** Runs the case with each attendance, from the same files. A stop may be a question, which the terminal declines. */
async function attend(t, row, isHarmful) {
  const project = new StopProject(t);
  const args = await cases[row.kind].prepare(project, isHarmful);
  const [before, restore] = [project.read('effects'), project.snapshot()];
  for (const [attendance, run] of Object.entries(ATTENDANCES)) {
    const { code, output, hasAsked = false } = await run(project, args);
    const stops = isHarmful && (attendance === 'terminal' || row.stopsUnattended);
    const context = `${attendance} must ${stops ? 'stop' : 'continue'}:\n${output}`;
    if (stops) assert.deepEqual([code, project.read('effects')], [row.exit, before], context);
    else assert.deepEqual([code, hasAsked], [0, false], context);
    restore();
  }
}

const rows = stopTable();

test('the exceptions to the rule are those of the manual', () => {
  assert.deepEqual(rows.filter(({ stopsUnattended }) => !stopsUnattended).map(({ kind }) => kind).sort(),
    ['untracked_files']);
});

describe('attendance', { concurrency: 2 }, () => {
  for (const row of sampled(rows)) {
    const options = { skip: cases[row.kind].skip };
    test(row.kind, options, (t) => attend(t, row, true));
    test(`${row.kind} has a harmless neighbour`, options, (t) => attend(t, row, false));
  }
});
