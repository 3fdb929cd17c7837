// Runs a test file with one program, in a process that has loaded recorder.mjs.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { top } from '../support/paths.mjs';
import { toolsOf } from './changed_tests.mjs';
import { killTree } from './process_tree.mjs';

const RECORDER = new URL('recorder.mjs', import.meta.url).href;
/** Real tools listen on fixed ports, so files that run at the same time need separate networks. */
const IN_OWN_NETWORK = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', '-'];
const CLEANUP_SECONDS = 10;
/** These would let a test rewrite files of the checkout, or report to another test runner. */
const UNSET = /^(UPDATE_.*|NODE_TEST_CONTEXT|CI)$/;

/**
 * Returns the `records` of the scenarios that have ended, and a `problem` if the file did not run to its end.
 *
 * @param {object} job
 * @param {number} [job.share] the fraction of the tests to run
 * @param {string[]} [job.only] the names of the tests to run instead
 * @param {object[]} [job.expected] the records of the current program, if `program` is the release
 * @param {number} [job.graceSeconds] the release may pause for this time, plus twice the longest pause of the current program
 */
export async function record(file, program, job, seconds) {
  const directory = fs.mkdtempSync(join(tmpdir(), 'comparison-'));
  const [jobFile, records, log] = ['job', 'records', 'log'].map((name) => join(directory, name));
  fs.writeFileSync(jobFile, JSON.stringify({ ...job, records }));
  fs.writeFileSync(records, '');
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !UNSET.test(name)));
  const env = { ...inherited, COMPARISON_JOB: jobFile, RUNBOOK_BINARY: program, RUNBOOK_SEED: '1', RUNBOOK_SHARE: '100' };
  const output = fs.openSync(log, 'w');
  const [command, ...args] = [...toolsOf(file).length > 0 ? IN_OWN_NETWORK : [], process.execPath, '--import', RECORDER, file];
  const child = spawn(command, args, { cwd: top, env, stdio: ['ignore', output, output] });
  const timers = [setTimeout(() => child.kill(), seconds * 1000), setTimeout(() => killTree(child), (seconds + CLEANUP_SECONDS) * 1000)];
  try {
    const [code] = await once(child, 'exit');
    const found = fs.readFileSync(records, 'utf8').split('\n').slice(0, -1).map((line) => JSON.parse(line));
    if (child.killed || code === null) return { records: found, problem: `stopped after ${Math.round(seconds)} s` };
    const hasCrashed = code !== 0 && found.length === 0;
    return { records: found, problem: hasCrashed ? `exited with ${code}:\n${fs.readFileSync(log, 'utf8').slice(0, 1000)}` : undefined };
  } finally {
    timers.forEach(clearTimeout);
    fs.closeSync(output);
    fs.rmSync(directory, { recursive: true });
  }
}
