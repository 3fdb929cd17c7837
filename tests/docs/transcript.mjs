// Compares the output that a page shows with the output that a command printed.

/** Replaces the run IDs, dates and times of a line with those that the manual uses. */
function withExampleValues(line) {
  return line
    .replace(/\b[0-9a-f]{4}-[a-z]+-[a-z]+\b/g, '7f3a-lucky-heron')
    .replace(/\b\d{4}-\d\d-\d\d(?=[T ]\d\d:)/g, '2025-03-01')
    .replace(/\d\d:\d\d:\d\d/g, '10:15:02')
    .replace(/\.\d{3}Z/g, '.000Z');
}

/** The words of a line, without the parts that vary: run IDs, times, durations and a word that the terminal truncated. */
function stableWords(line) {
  return withExampleValues(line)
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

/** The lines that a complete block must show: all `printed` ones, or for a 'report', those from its error number on. */
export function completeLines(printed, complete) {
  const start = complete === 'report' ? printed.findIndex((line) => /^(error )?RB\d{4}\b/.test(line)) : 0;
  return printed.slice(Math.max(start, 0)).join('\n').trimEnd().split('\n').map(withExampleValues);
}

/** True if both lists of lines have the same words. Line breaks may differ, because they depend on the length of the run ID. */
export function haveSameWords(shown, printed) {
  const words = (lines) => lines.flatMap(stableWords).filter((word) => word !== '│').join(' ');
  return words(shown) === words(printed);
}
