// The source of all random choices in the Node.js tests.
import { createHash } from 'node:crypto';

/** RUNBOOK_SEED, which the test scripts set. */
export const seed = Number(process.env.RUNBOOK_SEED ?? 1);

/** A sequence of choices that depends only on its key, such as `new Random(seed, 'kills')`. */
export class Random {
  #key;
  #draws = 0;

  /** Give each concurrent task its own generator. The order of draws from a shared one depends on timing. */
  constructor(...key) {
    this.#key = key.join(' ');
  }

  /** Returns an integer from 0 to `limit - 1`. The limit is at most 2^32. */
  below(limit) {
    return createHash('sha256').update(`${this.#key} ${this.#draws++}`).digest().readUInt32BE() % limit;
  }

  /** Returns a number that is at least 0 and less than 1. */
  fraction() {
    return this.below(2 ** 32) / 2 ** 32;
  }

  pick(...choices) {
    return choices[this.below(choices.length)];
  }

  /** Returns `count` of the items in random order, or all of them if there are fewer. */
  sample(items, count = items.length) {
    const left = [...items];
    return Array.from({ length: Math.min(count, left.length) }, () => left.splice(this.below(left.length), 1)[0]);
  }
}
