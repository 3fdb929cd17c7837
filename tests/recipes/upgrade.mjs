// Starts a run with the released version (`sh tests/real/setup.sh released`), kills it, upgrades the installation in place
// and resumes or restarts the run. RUNBOOK_SEED repeats a sample of kill points, and RUNBOOK_KILLS sets the size of the sample.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { runbook, top } from '../support/paths.mjs';
import { environment, start } from '../support/processes.mjs';
import { Random, seed } from '../support/random.mjs';
import { releasedProgram, releasedRecipes } from '../support/released.mjs';
import { killCount } from '../support/share.mjs';

/// Returns a seeded sample of the sequence numbers of `events`, at which to kill later runs. `name` varies the sample.
export function killPoints(t, name, events, count = killCount(3)) {
  // The number of events depends on timing. With a rank for each one, a few more rarely change the sample.
  const rank = (sequence) => new Random(seed, name, sequence).fraction();
  const first = events.findIndex((event) => event.type === 'step.started');
  const last = events.findLastIndex((event) => event.type === 'step.finished');
  const points = events.slice(first, last).map((event) => event.seq);
  const sample = points.sort((a, b) => rank(a) - rank(b)).slice(0, count).sort((a, b) => a - b);
  t.diagnostic(`${name}: RUNBOOK_SEED=${seed}, kills at events ${sample.join(', ')} of ${events.length}`);
  return sample;
}

// The formats 3 and 4 have the same tables.
const TO_FORMAT_3 = `
import sqlite3, sys
sqlite3.connect(sys.argv[1], timeout=30).execute('PRAGMA user_version = 3')
`;

/// Reverts the migration of a project's store. The tests alternate between the two versions in one project, and the
/// released version rejects a store that the current build has migrated.
function restoreReleasedFormat(project) {
  const database = join(project, '.runbook/state.db');
  if (existsSync(database)) execFileSync('python3', ['-c', TO_FORMAT_3, database], { env: environment() });
}

/// An installation prefix that holds either the released version or the current build, each with its own recipes.
export class Installation {
  #projects = new Set();

  constructor(t) {
    this.prefix = mkdtempSync(join(tmpdir(), 'installation-'));
    this.bin = join(this.prefix, 'bin');
    this.program = join(this.bin, 'runbook');
    mkdirSync(this.bin);
    t.after(() => rmSync(this.prefix, { recursive: true, force: true }));
    this.installReleased();
  }

  /// Also reverts the stores of `projects`, and of all projects in which `runbook` has run.
  installReleased(...projects) {
    this.#install(releasedProgram, releasedRecipes);
    [...projects, ...this.#projects].forEach(restoreReleasedFormat);
  }

  installCurrent() {
    this.#install(runbook, join(top, 'recipes'));
  }

  #install(program, recipes) {
    const shipped = join(this.prefix, 'share/runbook/recipes');
    rmSync(this.program, { force: true }); // supervisors of services may still be executing the old file
    copyFileSync(program, this.program);
    rmSync(shipped, { recursive: true, force: true });
    cpSync(recipes, shipped, { recursive: true });
  }

  /// Runs `runbook ARGS --output json` with the installed version, which is first on PATH.
  /// `options` has `cwd` and `env`, and may have `killAt`, an event's sequence number, and `wrap`, a command prefix that
  /// ends by executing its arguments. Returns { exit, killed, events, stderr }.
  async runbook(args, { cwd, env, killAt = Infinity, wrap = [] }) {
    this.#projects.add(cwd);
    const argv = [...wrap, this.program, ...args, '--output', 'json'];
    const { child, ended } = start(argv, { cwd, env: { ...env, PATH: `${this.bin}:${env.PATH}` } });
    const events = [];
    for await (const line of createInterface({ input: child.stdout })) {
      if (!line.endsWith('}')) continue; // the kill cut the line short
      events.push(JSON.parse(line));
      if (events.at(-1).seq >= killAt) child.kill('SIGKILL');
    }
    const { code, signal, stderr } = await ended;
    return { exit: code, killed: signal === 'SIGKILL', events, stderr };
  }

  /// Runs a command that must succeed, and returns its events.
  async succeeds(args, options) {
    const result = await this.runbook(args, options);
    assert.equal(result.exit, 0, `runbook ${args.join(' ')}: ${result.stderr}`);
    return result.events;
  }

  /// Returns the run's status.
  async #interruptAndUpgrade(args, killAt, options) {
    this.installReleased();
    const before = await this.runbook(['run', ...args], { ...options, killAt });
    assert.ok(before.killed || before.exit === 0, `the released version failed: ${before.stderr}`);
    this.installCurrent();
    return (await this.succeeds(['status', before.events[0].run], options))[0];
  }

  /// Starts `runbook run ARGS` with the released version, kills it at event `killAt`, and resumes it with the current build.
  /// The resume finishes if no renamed step had work. Otherwise a new run must succeed. The caller checks the side effects.
  /// `alreadyDone` matches the error of a recipe that fails if nothing is left to do.
  async restartsAfterUpgrade(args, { killAt, alreadyDone, ...options }) {
    const { run, state } = await this.#interruptAndUpgrade(args, killAt, options);
    if (state === 'ok') return; // the run ended before the signal arrived
    const where = `run ${args[0]}, killed at event ${killAt}, RUNBOOK_SEED=${seed}`;
    const resumed = await this.runbook(['resume', run], options);
    if (resumed.exit === 0) return;
    const isWaiting = resumed.exit === 10;
    if (!isWaiting) assert.match(JSON.stringify(resumed), /RB1208/, where);
    // --restart rejects a run that waits at a gate, or has a call whose outcome is unknown.
    const [{ open }] = await this.succeeds(['status', run], options);
    if (isWaiting || open.length > 0) await this.succeeds(['cancel', run], options);
    const restarted = await this.runbook(['run', ...args, '--restart', '--yes'], options);
    if (alreadyDone?.test(JSON.stringify(restarted))) return;
    assert.equal(restarted.exit, 0, `${where}: ${restarted.stderr}${JSON.stringify(restarted.events.slice(-3))}`);
  }
}
