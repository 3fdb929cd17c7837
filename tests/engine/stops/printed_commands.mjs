// Finds the commands in runbook's output, and splits them as the operator's shell would.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';

/** A card's answers, those of a hint or of quiet output, and the last line of plain output. */
const COMMAND_LINES = [
  /^ {4,}((?:runbook|git) .*)/gm,
  /^\S+ end .* (?:resume|next)=(".*")$/gm,
];

/** Returns the lines that consist of a command, in the printed order. */
export function commandLines(output) {
  const lines = COMMAND_LINES.flatMap((pattern) => [...output.matchAll(pattern)].map(([, line]) => line));
  return lines.map((line) => line.startsWith('"') ? JSON.parse(line) : line);
}

/** Returns the commands that a plan allows if all its undecided steps get the same answer. Any other command stays as it is. */
export function withAnswers(line) {
  return line.includes('--ANSWER') ? ['--rerun', '--reuse'].map((flag) => line.replaceAll('--ANSWER', flag)) : [line];
}

/** Returns the arguments of each runbook command in a shell line. The line must be valid, and may run only runbook and git. */
export function runbookCommands(line) {
  const script = `runbook() { printf '%s\\0' "$@"; echo; }\ngit() { :; }\n${line}`;
  const { status, stdout, stderr } = spawnSync('/bin/sh', ['-ec', script], { env: { PATH: '/nonexistent' }, encoding: 'utf8' });
  assert.equal(status, 0, `${line}\n${stderr}`);
  return stdout.split('\0\n').filter(Boolean).map((command) => command.split('\0'));
}

/** Returns the values that follow a flag. */
export function valuesOf(words, flag) {
  return words.filter((_, index) => words[index - 1] === flag);
}
