// Compares the output that a page shows with the output that a command printed.

/** The words of a line, without the parts that vary: run IDs, times, durations and a word that the terminal truncated. */
function stableWords(line) {
  return line
    .replace(/\b[0-9a-f]{4}-[a-z]+-[a-z]+\b/g, 'RUN')
    .replace(/\b\d\d:\d\d:\d\d\b|\b\d[\d.]*m?s\b|\S*…$/g, '')
    .split(/\s+/)
    .filter(Boolean);
}

/** The proportion of words that two lines share, from 0 to 1. */
function similarity(a, b) {
  const [first, second] = [new Set(stableWords(a)), new Set(stableWords(b))];
  const shared = [...first].filter((word) => second.has(word)).length;
  return shared / Math.max(1, first.size + second.size - shared);
}

/**
 * Looks for the `shown` lines among the `printed` ones, in order; a page may omit lines. Returns the shown lines that are
 * missing, as { index, closest }. `closest` is the most similar printed line, or undefined if none shares a word.
 */
export function missingLines(shown, printed) {
  const missing = [];
  let rest = printed;
  shown.forEach((line, index) => {
    let found = rest.findIndex((one) => stableWords(one).join(' ') === stableWords(line).join(' '));
    if (found < 0) {
      const scores = rest.map((one) => similarity(line, one));
      found = scores.indexOf(Math.max(Number.MIN_VALUE, ...scores));
      missing.push({ index, closest: rest[found] });
    }
    rest = rest.slice(found + 1);
  });
  return missing;
}
