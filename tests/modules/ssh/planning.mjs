// Shared by the dry-run tests of the modules that are written in Lua.
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { top } from '../../support/project.mjs';

/** Runs runbook, which must succeed. */
export async function run(project, ...args) {
  const { code, output } = await project.runbook('run', ...args);
  assert.equal(code, 0, output);
}

/** Returns the JSON plan, with `code` (of --exit-code), `output`, `calls` and their `verdicts`. */
export async function plan(project, ...args) {
  const { code, stdout, output } = await project.runbook('plan', ...args, '--exit-code', '--output', 'json');
  assert.ok(stdout.startsWith('{'), output);
  const parsed = JSON.parse(stdout);
  const calls = parsed.items.filter((item) => item.type === 'call');
  return { ...parsed, code, output, calls, verdicts: calls.map((call) => call.verdict) };
}

/** Starts a real sshd as the host "server". `mounts` is a shell command that runs first in its mount namespace. */
export async function startHost(project, mounts = ':') {
  project.install('ssh', `exec /usr/bin/ssh -F ${project.path('config')} -o ControlPersist=3 "$@"`);
  const script = join(top, 'tests/real/ssh_server.sh');
  await project.serve(['unshare', '--mount', 'sh', '-ec', `${mounts}; exec sh "$0" "$1"`, script, project.root], () =>
    project.exists('ready'),
  );
}

/** Returns the names, modes, sizes and modification times of everything below some paths. */
export function snapshot(project, paths) {
  return project.sh(`find ${paths} -printf '%p %m %s %T@\\n' | sort`);
}
