// Runs the commands of the C++ linters concurrently.
import { execFile } from 'node:child_process';
import { cpus } from 'node:os';
import { promisify } from 'node:util';

/** Runs a program. If it fails, prints its output and makes this process fail. */
export async function passes(program, args, cwd) {
  try {
    await promisify(execFile)(program, args, { cwd, maxBuffer: 1 << 26 });
    return true;
  } catch (error) {
    console.log(error.stdout || error.stderr || error.message);
    process.exitCode = 1;
    return false;
  }
}

/** Calls `job` for each item, with one call in progress for each processor. */
export async function onAllCores(items, job) {
  const queue = [...items];
  await Promise.all(
    cpus().map(async () => {
      while (queue.length > 0) await job(queue.shift());
    }),
  );
}
