// Projects for the tests of `runbook store`, and of `prune` and `doctor` with a shared store.
import { runbook } from '../../../support/project.mjs';
import { STATE_KEY } from '../../../support/postgres.mjs';
import { PruneProject } from '../prune_project.mjs';

class AdministeredProject extends PruneProject {
  /** Hides the installed tools from `doctor`, which would run each of them. */
  runbook(...args) {
    return args[0] === 'doctor' ? this.start('env', `PATH=${this.path('bin')}`, runbook, ...args).ended : super.runbook(...args);
  }
}

/** A checkout that uses project `name` of the database. */
export function sharedProject(t, db, name, role = 'alice') {
  return new AdministeredProject(t, { RUNBOOK_STATE: db.url(role), RUNBOOK_PROJECT: name, RUNBOOK_STATE_KEY: STATE_KEY });
}

/** A checkout with a local store, which `store move` turns into project `name`. */
export function localProject(t, name) {
  return new AdministeredProject(t, { RUNBOOK_PROJECT: name, RUNBOOK_STATE_KEY: STATE_KEY });
}

/** Returns [ID, state] for each run, the newest first. */
export async function listRuns(project) {
  return JSON.parse(await project.exits(0, 'runs', '-o', 'json')).map(({ run, state }) => [run, state]);
}

/** Returns the findings of `doctor` as "state: text -> hint", by the name of the check. */
export async function doctor(project) {
  const { stdout } = await project.runbook('doctor', '-o', 'json');
  return Object.fromEntries(JSON.parse(stdout).checks.map(({ check, state, text, hint }) => [check, `${state}: ${text} -> ${hint}`]));
}

/** Runs until the file `go` exists, after creating the file `begun`. */
export const SLOW = `step('wait', function()
  require('process').run { 'sh', '-c', 'touch begun; until [ -e go ]; do sleep 0.05; done' }
end)`;

/** Returns a recipe that waits at a gate. Its lock is the Ethereum address that repeats `byte`. */
export const lockingAddress = (byte) => `recipe { lock = '0x${byte.repeat(20)}' }\ngate 'go'`;
