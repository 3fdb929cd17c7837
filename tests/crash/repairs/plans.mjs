// The selections of sequences. explorer.mjs describes a plan.
import { Random, seed } from '../../support/random.mjs';
import { Move } from './moves.mjs';

/** The share of the sequences of two that get a third command. */
const THIRD_SHARE = 0.05;

const NONE = { moves: [] };

const randomFor = (key, { scenario, moves }) => new Random(key, scenario.name, moves.join('; '));

/** Times, durations, process IDs, run IDs and transaction hashes differ between two executions of one command. */
const INCIDENTAL = /"(ts|ms|pid)":("[^"]*"|\d+)|"stdout":"\d+"|\["\d+"(,"\d+")*\]|[0-9a-f]{4}-[a-z]+-[a-z]+|0x[0-9a-f]{64,}/g;

/** Returns a text that is equal for states with the same journal, world and knowledge, such as those after `run` and `run --fresh`. */
async function stateKey(trial) {
  const { known, reply } = trial;
  const { done, open, undos } = trial.world.observe();
  const effects = [done, open].map((executions) => executions.map(({ effect }) => effect));
  const knowledge = [known.allowed, known.decisions, known.byHand, known.ending?.command, known.failedCommand];
  return (await trial.journal() + JSON.stringify([reply.states, effects, undos.length, knowledge])).replace(INCIDENTAL, '');
}

/** Returns the plan of every sequence of up to two commands, and a sample of three that RUNBOOK_SEED selects. */
export function whole() {
  const states = new Set();
  return async (trial, moves) => {
    if (trial.moves.length < 2) {
      const key = await stateKey(trial);
      return states.has(key) ? NONE : states.add(key) && { moves };
    }
    const random = randomFor(seed, trial);
    return trial.moves.length === 2 && random.fraction() < THIRD_SHARE ? { moves: random.sample(moves), limit: 1 } : NONE;
  };
}

/** Returns a plan with these sequences and their prefixes. Each is a list of texts. */
export function given(sequences) {
  return (trial) => {
    const continued = sequences.filter((texts) => trial.moves.every(({ text }, index) => text === texts[index]));
    return { moves: [...new Set(continued.map((texts) => texts[trial.moves.length]))].filter(Boolean).map((text) => new Move(text)) };
  };
}

/** Returns a plan that does not depend on RUNBOOK_SEED. From each state, it follows `widths[depth]` commands that change something. */
export function sample(widths) {
  return (trial, moves) => {
    const limit = widths[trial.moves.length];
    return limit ? { moves: randomFor('sample', trial).sample(moves), limit } : NONE;
  };
}
