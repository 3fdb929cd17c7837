// The world of plain commands: each side effect appends a line to a ledger. The other worlds extend it, and use its ledger for
// undo functions.
import { fileURLToPath } from 'node:url';

import { Project } from '../../support/project.mjs';

export class Ledger {
  // The starting states. `fault` happens at the focus. `moves` replace the first command, and `then` follows the fault. A state with
  // `shapes` differs only slightly from another one, and is limited to those shapes.
  static starts = {
    'failed-before': { fault: 'failed-before' },
    'failed-after': { fault: 'failed-after', repeatsFailedCommand: true, shapes: ['flat', 'two-calls', 'nested', 'moved'] },
    'killed-before': { fault: 'killed-before' },
    'killed-after': { fault: 'killed-after' },
    waiting: { moves: ['run'] },
    finished: { moves: ['run --approve go'] },
    cancelled: { fault: 'failed-before', then: ['cancel'] },
    undone: { moves: ['run', 'undo --yes'] },
  };

  static hasBystanders = true;

  /** The world has a directory of its own, so that runbook does not see its files as inputs of the project. */
  constructor(t) {
    this.directory = new Project(t);
    this.env = { LEDGER: this.directory.root, ACT: fileURLToPath(new URL('act.sh', import.meta.url)) };
  }

  /** Prepares a starting state. `kill` kills the command that is running. */
  async begin({ start, focus }) {
    this.faultFile = `fault.${focus}`;
    this.directory.write(this.faultFile, start.fault ? `${start.fault}\n` : '');
  }

  hasReachedFocus() {
    return this.directory.read(this.faultFile) === '';
  }

  get lua() {
    return `local sh = require('process').sh
local function record(line) sh('echo ' .. line .. ' >>"$LEDGER/ledger"') end
${this.actLua}`;
  }

  get actLua() {
    return `local function act(id)
  local result = sh('effect=' .. id .. ' exec sh "$ACT"')
  return result and result.stdout or 'unknown'
end`;
  }

  #entries(kind) {
    return this.directory.lines('ledger').map((line) => line.split(' ')).filter(([first]) => first === kind);
  }

  /**
   * Returns what has happened. `done` and `open` are the executions that have taken effect, and that still can. `acts` has an entry
   * for each time that runbook has started one. `undos` are the calls of undo functions, with the IDs that they received.
   */
  observe() {
    const done = this.#entries('act').map(([, effect, id]) => ({ effect: Number(effect), id }));
    const undos = this.#entries('undo').map(([, effects, ids]) => ({ effects: effects.split(',').map(Number), ids: ids.split(',') }));
    return { done, open: [], acts: done, undos };
  }

  /** Waits until the world has handled the requests of a command that has ended. */
  async drain() {}

  /** Lets time pass between two commands. It receives the number of commands since the starting state. */
  async advance() {}

  /** Lets everything finish that is in progress, now and later. */
  async settle() {}

  /** Returns a function that restores the present state. */
  async snapshot() {
    const content = this.directory.read('ledger');
    return async () => this.directory.write('ledger', content);
  }
}
