// Counts the sequences, and groups their faults.

const SHOWN = Number(process.env.REPAIRS_SHOWN ?? 10);

export class Findings {
  /** By length: the sequences that were tried, and those whose last command has changed something. */
  #tried = [0, 0, 0, 0];
  #changing = [0, 0, 0, 0];
  #faults = new Map();
  #corrections = {};

  count({ moves }, hasChanged) {
    this.#tried[moves.length] += 1;
    if (hasChanged) this.#changing[moves.length] += 1;
  }

  countCorrection(counts) {
    for (const [name, count] of Object.entries({ corrections: 1, ...counts })) {
      this.#corrections[name] = (this.#corrections[name] ?? 0) + count;
    }
  }

  /** The moves after `sequenceLength` belong to the ending. */
  add({ scenario, moves, sequenceLength = moves.length }, kind, detail) {
    const ending = moves.length > sequenceLength ? `, in the ending "${moves.slice(sequenceLength).join('; ')}"` : '';
    const text = `${scenario.name}: ${moves.slice(0, sequenceLength).join('; ')}\n      ${detail}${ending}`;
    if (!this.#faults.has(kind)) this.#faults.set(kind, new Map());
    this.#faults.get(kind).set(text, moves.length);
  }

  get hasFaults() {
    return this.#faults.size > 0;
  }

  get counts() {
    const list = (numbers) => `${numbers.reduce((sum, number) => sum + number)} (by length: ${numbers.slice(1).join(', ')})`;
    const corrections = Object.entries(this.#corrections).map(([name, count]) => `; ${name}: ${count}`).join('');
    return `sequences: ${list(this.#tried)}; ending with a change: ${list(this.#changing)}${corrections}`;
  }

  /** The shortest sequences of each kind of fault. */
  get faults() {
    return [...this.#faults].map(([kind, faults]) => {
      const shortest = [...faults].sort(([a, aLength], [b, bLength]) => aLength - bLength || a.localeCompare(b)).slice(0, SHOWN);
      return [`${kind}: ${faults.size}`, ...shortest.map(([text]) => `    ${text}`)].join('\n');
    }).join('\n');
  }
}
