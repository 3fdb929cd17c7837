// One project in one scenario. It executes moves, checks them, and can return to an earlier state.
import assert from 'node:assert/strict';

import { runbook } from '../../support/project.mjs';
import { Knowledge, checkCommand, checkRepetitions, checkSuccess, noteEdit } from './checks.mjs';
import { Move } from './moves.mjs';
import { Reply } from './reply.mjs';
import { GATE, RECIPE_FILE } from './shapes.mjs';

const COMMAND_SECONDS = 180;
/** A slow machine may reach a payment's short timeout before the starting state. */
const STARTING_SESSIONS = 20;
/** If one of these succeeds and writes to the store, the journal need not be read to see that it has changed. */
const RECORDING_COMMANDS = ['mark', 'skip', 'rewind', 'approve', 'deny'];

/** Runs commands in a project, without any check. */
export class Commands {
  #running;

  constructor(store, world) {
    Object.assign(this, { store, world });
  }

  kill() {
    this.#running.child?.kill('SIGKILL');
  }

  /** `launch(argv)` replaces the plain start of the program, and returns its end. */
  async run(move, launch) {
    this.#running = launch ? { ended: launch(move.argv) } : this.store.project.start(runbook, ...move.argv);
    const timer = setTimeout(() => this.kill(), COMMAND_SECONDS * 1000);
    const reply = new Reply(move, await this.#running.ended.finally(() => clearTimeout(timer)));
    if (reply.signal) await this.store.waitForReaper();
    await this.world.drain();
    if (process.env.REPAIRS_SEQUENCE) console.error(`$ runbook ${move.argv.join(' ')}\n${reply.output}(exit code ${reply.code})\n`);
    return reply;
  }
}

export class Trial {
  /** The moves since the starting state, and the reply to the last one. */
  moves = [];
  reply;
  #commands;
  #journal;

  /** `report(trial, kind, detail)` receives the faults. */
  constructor(scenario, store, world, report) {
    Object.assign(this, { scenario, store, world, report, project: store.project, known: new Knowledge(scenario.shape) });
    this.#commands = new Commands(store, world);
  }

  /** Brings the run to the scenario's starting state. */
  async begin() {
    const { shape, start } = this.scenario;
    await this.world.begin({ start, focus: shape.focus.id, kill: () => this.#commands.kill() });
    Object.assign(this.project.env, this.world.env);
    this.project.write(RECIPE_FILE, shape.recipe(this.world.lua, false));
    const approval = shape.focus.isHandler ? ` --approve ${GATE}` : '';
    for (const text of start.moves ?? [`run${approval}`]) await this.#prepare(text);
    for (let sessions = 1; !this.world.hasReachedFocus(); sessions++) {
      assert.ok(sessions < STARTING_SESSIONS, `the run does not reach its starting state:\n${this.reply.output}`);
      await this.#prepare(`resume${approval}`);
    }
    for (const text of start.then ?? []) await this.#prepare(text);
    if (start.repeatsFailedCommand) this.known.failedCommand = shape.focus;
    this.#editIfDue();
  }

  async #prepare(text) {
    await this.#execute(new Move(text), false);
    assert.ok(this.reply.signal === 'SIGKILL' || !this.reply.isCrash && !this.reply.isRefusal, this.reply.output);
    await this.world.advance(0);
  }

  #editIfDue() {
    const { shape } = this.scenario;
    if (this.moves.length !== shape.editsAfter) return;
    this.project.write(RECIPE_FILE, shape.recipe(this.world.lua, true));
    noteEdit(this.known, this.world.observe());
  }

  /** Runs a command without any check. */
  run(move) {
    return this.#commands.run(move);
  }

  async #readJournal() {
    return (await this.project.runbook('show', '@last', '--output', 'json')).stdout;
  }

  /** Returns the latest run's events. */
  async journal() {
    return (this.#journal ??= await this.#readJournal());
  }

  async #execute(move, compares) {
    const before = this.world.observe();
    const stamp = compares && this.store.stamp();
    const journal = compares && await this.journal();
    this.reply = await this.run(move);
    const after = this.world.observe();
    let hasChanged = !this.reply.isRefusal;
    if (compares && (this.reply.isRefusal || !this.reply.hasSession)) {
      const isRecord = this.reply.code === 0 && RECORDING_COMMANDS.includes(move.command);
      hasChanged = !stamp?.equals(this.store.stamp()) && (isRecord || await this.#readJournal() !== journal);
    }
    hasChanged ||= after.acts.length > before.acts.length || after.undos.length > before.undos.length;
    if (hasChanged) this.#journal = undefined;
    this.#reportAll(checkCommand(this.known, this.reply, hasChanged, before, after));
    return hasChanged;
  }

  #reportAll(faults) {
    for (const [kind, detail] of faults) this.report(this, kind, detail);
  }

  /** Executes and checks a move, and returns whether it has changed anything. Without `compares`, its exit code decides that. */
  async apply(move, compares = true) {
    this.moves = [...this.moves, move];
    const hasChanged = await this.#execute(move, compares);
    if (this.reply.isCrash) this.report(this, 'crashes or hangs', `${this.reply.error}, ${this.reply.signal ?? this.reply.code}`);
    if (hasChanged) {
      await this.world.advance(this.moves.length);
      this.#editIfDue();
    }
    return hasChanged;
  }

  /** Lets the world finish what is in progress, and checks the result. */
  async settle() {
    await this.world.settle();
    const world = this.world.observe();
    this.#reportAll([...checkRepetitions(this.known, world), ...checkSuccess(this.known, world)]);
  }

  /**
   * Returns a function that restores the present state. Pass it false if nothing has changed since, which is faster.
   * With `hasMoves`, the journal is read now, instead of before each move.
   */
  async snapshot(hasMoves) {
    const { moves, reply, known } = this;
    const journal = hasMoves ? await this.journal() : this.#journal;
    const restorers = [await this.store.snapshot(), await this.world.snapshot()];
    this.known = known.copy();
    return async (hasChanged = true) => {
      Object.assign(this, { moves, reply, known: known.copy() });
      this.#journal = journal;
      for (const restore of hasChanged ? restorers : []) await restore();
    };
  }
}
