// The wait of all Node.js tests.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { describeProcesses } from './processes.mjs';

/**
 * Polls until `condition` returns a truthy value, and returns that value. A timeout fails the test, and shows the output of its
 * processes.
 *
 * @param {object} [options]
 * @param {number} [options.seconds] the timeout
 * @param {number} [options.every] the least seconds between two polls. A slow poll, such as a command, gets a longer pause
 * @param {object} [options.process] the result of `start` that must fulfil the condition. The wait fails as soon as it has ended
 * @param {Function} [options.retryOn] a class of errors that count as a false condition. A timeout shows the last one
 * @param {Function} [options.describe] returns more text for the failure message
 */
export async function waitUntil(condition, options = {}) {
  assert.equal(typeof options, 'object', 'waitUntil takes its timeout as { seconds }');
  const { seconds = 120, every = 0.015, process, retryOn, describe } = options;
  const deadline = performance.now() + seconds * 1000;
  for (;;) {
    // Both are read before the poll, so that the condition is checked once more after either event.
    const isLate = performance.now() >= deadline;
    const hasEnded = process?.hasEnded;
    if (hasEnded) await process.endsWithin(1); // its last output may still be in the pipe
    const start = performance.now();
    let lastError;
    try {
      const value = await condition();
      if (value) return value;
    } catch (error) {
      if (!retryOn || !(error instanceof retryOn)) throw error;
      lastError = error;
    }
    if (isLate || hasEnded) {
      const cause = hasEnded ? 'the process ended' : `timed out after ${seconds} s`;
      const lines = [`${cause} while waiting for: ${condition}`, lastError?.message, await describe?.(), process ?? describeProcesses()];
      assert.fail(lines.filter(Boolean).join('\n'));
    }
    await sleep(Math.max(every * 1000, Math.min(3 * (performance.now() - start), 200)));
  }
}

/** Waits for a server to start. Its failure is not an assertion about runbook, so the test scripts may retry the test. */
export async function waitForServer(server, isReady, options = {}) {
  try {
    return await waitUntil(() => !server.hasEnded && isReady(), { ...options, process: server });
  } catch (error) {
    if (!(error instanceof assert.AssertionError)) throw error;
  }
  throw new Error(`SET-UP FAILED: the server did not start:\n${server}`);
}
