// Chooses the moments at which runbook is killed. They are events at the endpoint, so they do not depend on the clock.

export class Kills {
  #done = 0;
  #next;

  constructor(count, random) {
    this.count = count;
    this.upTo = (limit) => 1 + random.below(limit);
  }

  /**
   * Starts the kills for a run with about this many `transactions`. The events are `request` (any), `send` (before the node
   * has the transaction), `sent` (before runbook has the response) and `receipt`.
   */
  aim(transactions, events = ['request', 'send', 'sent', 'receipt']) {
    Object.assign(this, { transactions, events });
    this.#choose();
  }

  /** A kill follows some occurrences of an event. After a receipt, it may wait for further requests, which depend on that receipt. */
  #choose() {
    const event = this.events[this.upTo(this.events.length) - 1];
    const occurrences = this.upTo(event === 'request' ? 25 : Math.ceil(this.transactions / 2));
    this.#next = { event, occurrences, requests: event === 'receipt' ? this.upTo(4) : 0 };
  }

  /** Counts an event, and returns true if runbook must be killed now. */
  isDue(event) {
    if (this.#done === this.count) return false;
    const next = this.#next;
    if (next.occurrences === 0 && event === 'request') next.requests -= 1;
    else if (next.occurrences > 0 && event === next.event) next.occurrences -= 1;
    if (next.occurrences > 0 || next.requests > 0) return false;
    this.#done += 1;
    this.#choose();
    return true;
  }

  get done() {
    return this.#done;
  }

  get isUnused() {
    return this.count > 0 && this.#done === 0;
  }
}
