// Reads the suggestions of a report or of `status`.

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
