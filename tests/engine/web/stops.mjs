// Stops that a resume from the web UI can answer, and the same stops answered on the command line.
import assert from 'node:assert/strict';
import { Project, runbook } from '../../support/project.mjs';
import { commandLines } from '../stops/printed_commands.mjs';
import { status } from './server.mjs';

const ODD = "it's <b>new";
const recipe = (name) => `local p = recipe { params = { v = param.string { env = 'V' } } }
step("${name}", function() require('process').run { 'sh', '-c', 'echo ' .. p.v .. ' >>ledger' } end)
step('check', function() assert(require('fs').exists 'fixed') end)`;

const rename = (project) => project.write('job.lua', recipe(ODD));
const changeVariable = (project) => (project.env.V = 'two');

const commit = (project) => project.sh('git init -q; git add job.lua; git -c user.name=a -c user.email=a@b commit -q --allow-empty -m change');
const switchBranch = async (project) => {
  await project.sh('git switch -qc other');
  await commit(project);
};

/** `isRecorded`: a session starts and stops. Otherwise the resume is rejected, and the form matches `shown`. `verdict` replaces the placeholder. */
export const STOPS = [
  { name: 'a renamed step is kept', change: rename, isRecorded: true, option: '--same', ledger: ['one'] },
  { name: 'a renamed step is new', change: rename, isRecorded: true, option: '--removed', ledger: ['one', 'one'] },
  { name: 'a changed parameter is applied', change: changeVariable, shown: /RB0108[^]*on the command line[^]*--restart/, option: '--ANSWER', verdict: '--rerun', ledger: ['one', 'two'] },
  { name: 'a changed parameter is kept', change: changeVariable, shown: /RB0108[^]*on the command line[^]*--restart/, option: '--keep', ledger: ['one'] },
  { name: 'another commit is accepted', prepare: commit, change: switchBranch, shown: /RB1235/, option: '--accept-changes', ledger: ['one'] },
];

/** Returns a project whose failed run stops at its next resume. */
export async function projectBefore(t, { prepare, change }) {
  const project = new Project(t, { V: 'one' });
  project.write('job.lua', recipe('pay'));
  await prepare?.(project);
  await project.exits(1, 'run', 'job.lua');
  project.write('fixed', '');
  await change(project);
  return project;
}

export async function outcome(project) {
  const { state, steps } = await status(project);
  return { state, steps: steps.map((step) => [step.path, step.state]), ledger: project.lines('ledger') };
}

/** Returns the outcome of the printed command. */
export async function printedOutcome(t, stop) {
  const project = await projectBefore(t, stop);
  project.install('runbook', `exec '${runbook}' "$@"`);
  const line = commandLines(await project.exits(12, 'resume')).find((one) => one.includes(stop.option));
  const { code, output } = await project.start('sh', '-c', line.replace('--ANSWER', stop.verdict)).ended;
  assert.equal(code, 0, output);
  assert.deepEqual(project.lines('ledger'), stop.ledger);
  return outcome(project);
}
