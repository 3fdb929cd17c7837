// Reads the suggestions of a report or of `status`.
import assert from 'node:assert/strict';

/** Returns each command after the last `Next:`, with the explanation above it as a shell comment. */
export function advice(output) {
  const next = output.slice(output.lastIndexOf('Next:'));
  const single = /^Next:\s+(runbook .*)/.exec(next);
  if (single) return [single[1]];
  return [...next.matchAll(/^((?: {2}\S.*\n)+) {4}((?:git tag .* && )?runbook .*)/gm)].map(([, above, command]) => {
    const text = above.trim().replace(/\s+/g, ' ');
    return `${command.trimEnd()}  # ${text[0].toLowerCase()}${text.slice(1, -1)}`;
  });
}

/** Returns the first suggested resume that has a verdict or a placeholder for a step, without its explanation. */
export function planIn(output) {
  const commands = advice(output).map((line) => line.split('  # ')[0]);
  return commands.find((command) => /^runbook resume .*--(ANSWER|rerun|reuse) /.test(command)) ?? assert.fail(`no plan in:\n${output}`);
}

/** Returns the printed plan, with --rerun for each undecided step that is not among `kept`. */
export function applying(output, kept = []) {
  const verdict = (step) => (kept.includes(step.replaceAll("'", '')) ? '--reuse' : '--rerun');
  return planIn(output).replace(/--ANSWER ('[^']*'|\S+)/g, (_, step) => `${verdict(step)} ${step}`);
}

/** Returns the printed plan, with --reuse for each undecided step. */
export function keeping(output) {
  return planIn(output).replaceAll('--ANSWER', '--reuse');
}

/** Returns what follows the run in a printed command. */
export function flagsOf(line) {
  return line.replace(/^runbook \S+ \S+ *| *#.*/g, '');
}
