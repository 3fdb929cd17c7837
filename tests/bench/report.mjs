// The statistics and the Markdown tables of the Node.js benchmarks.

export const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];

export const yesOrNo = (isTrue) => (isTrue ? 'yes' : 'no');

/** Prints a table as README.md shows it, and an empty line. */
export function printTable(header, rows) {
  const line = (cells) => `|${cells.map((cell) => (cell === '' ? ' ' : ` ${cell} `)).join('|')}|`;
  console.log([line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line), ''].join('\n'));
}
