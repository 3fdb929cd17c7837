// Walks the tree of a scenario's sequences. In each state, it tries the printed commands, the chosen moves, and an ending.
import { ENUMERATED } from './command_table.mjs';
import { Move, movesOf } from './moves.mjs';
import { wouldType, nextMove } from './operator.mjs';
import { GATE } from './shapes.mjs';

/** An ending fails after this many commands, or if one command has had the same result this often. */
const ENDING_COMMANDS = 20;
const EQUAL_RESULTS = 3;

/**
 * A plan selects the sequences. For a trial's present state and its `moves`, it returns the `moves` to try, in order, and a `limit`
 * on those that change something.
 */
export class Explorer {
  /** The printed commands that only read, and have run. */
  #inspections = new Set();
  #hasTriedGate = false;

  constructor(trial, plan, findings) {
    Object.assign(this, { trial, plan, findings });
  }

  /** Explores the present state, and leaves the trial in any state. */
  async explore() {
    const { trial } = this;
    const { known } = trial;
    const world = trial.world.observe();
    const printed = this.#printedMoves();
    // The gate's report offers only moves that the table has.
    const offered = trial.reply.waitsAtGate ? [] : printed.filter(({ command, run }) => command in ENUMERATED && run === '@last');
    const all = [...new Map([...movesOf(trial.scenario.shape, known), ...offered].map((move) => [move.text, move])).values()];
    const { moves, limit = Infinity } = await this.plan(trial, all.filter((move) => wouldType(move, known, world)));
    const ending = known.hasEnded ? undefined : nextMove(trial.reply, known, world);
    const suggestions = moves.length > 0 ? printed : this.#untried(printed, ending);
    if (moves.length > 0 || suggestions.length > 0) {
      const state = { restore: await trial.snapshot(moves.length > 0), replies: new Map(), accepted: new Set() };
      for (const move of moves) {
        // A confirmation changes nothing if the command does not need one.
        if (state.accepted.size < limit && !state.accepted.has(move.text.replace(' --yes', ''))) await this.#branch(state, move);
      }
      await this.#checkPrinted(state, suggestions, trial.moves);
    }
    await this.#end();
  }

  /** After a sequence, the ending tries one printed command. Most sequences stop at the gate, whose report is tried only once. */
  #untried(printed, ending) {
    const isAtGate = this.trial.reply.waitsAtGate;
    if (isAtGate && this.#hasTriedGate) return [];
    this.#hasTriedGate ||= isAtGate;
    return printed.filter(({ text }) => ![text, `${text} --approve ${GATE}`].includes(ending?.text));
  }

  #printedMoves() {
    const { reply, known } = this.trial;
    return reply.printed.map((line) => Move.printed(line, known.run));
  }

  async #branch(state, move) {
    const { trial } = this;
    const hasChanged = await trial.apply(move);
    this.findings.count(trial, hasChanged);
    state.replies.set(String(move), trial.reply);
    if (hasChanged) {
      state.accepted.add(move.text);
      await this.explore();
      await state.restore();
    } else {
      const [hints, moves] = [this.#printedMoves(), trial.moves];
      await state.restore(false);
      await this.#checkPrinted(state, hints, moves);
    }
  }

  /** Runs each command that `moves` have printed in this state, unless it has run there. It may ask for a confirmation or a choice. */
  async #checkPrinted(state, printed, moves) {
    const { trial } = this;
    const replyTo = async (move) => {
      if (!state.replies.has(String(move))) {
        state.replies.set(String(move), await trial.run(move));
        await state.restore();
      }
      return state.replies.get(String(move));
    };
    const confirmed = async (move) => ((await replyTo(move)).needsYes ? replyTo(new Move(`${move.text} --yes`, move.run)) : replyTo(move));
    for (const move of printed.filter((one) => !this.#inspections.has(String(one)))) {
      if (!(move.command in ENUMERATED)) this.#inspections.add(String(move));
      let reply = await confirmed(move);
      if (reply.asksFirst) {
        const choice = reply.printed.find((line) => line.includes('--except')) ?? reply.printed[0];
        reply = await confirmed(Move.printed(choice, trial.known.run));
      }
      if (reply.isRefusal || reply.isCrash) {
        this.findings.add({ scenario: trial.scenario, moves }, 'prints a command that does not run', `"${move}" gives ${reply.error}`);
      }
    }
  }

  async #end() {
    const { trial } = this;
    await trial.settle();
    const sequence = { scenario: trial.scenario, moves: trial.moves };
    trial.sequenceLength = trial.moves.length;
    const results = [];
    const isStuck = () => results.length >= ENDING_COMMANDS || results.filter((one) => one === results.at(-1)).length >= EQUAL_RESULTS;
    while (!trial.known.hasEnded && !isStuck()) {
      await trial.apply(nextMove(trial.reply, trial.known, trial.world.observe()), false);
      await trial.settle();
      results.push([trial.reply.move, trial.reply.error, trial.reply.printed, trial.world.observe().acts.length].join());
    }
    trial.sequenceLength = undefined;
    if (!trial.known.hasEnded) this.findings.add(sequence, 'cannot be ended', `"${trial.reply.move}" gives ${trial.reply.error}`);
  }
}
