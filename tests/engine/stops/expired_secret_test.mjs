// The report of a failure offers to repeat the read that has produced the failed step's token.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

const READ = "process.run { 'cat', env 'VALID', reads = true, keep = 'token' }.text";
const MIGRATE = "step('migrate', function() process.sh 'echo migrate >>ledger' end)";
const DEPLOY = "step('deploy', function() call 'deploy' end)";

/** `./call NAME` adds NAME to the ledger if its token is valid. Only the deployment needs the file `up`. */
async function failed(t, steps, login = READ) {
  const [project, server] = [new Project(t), new Project(t)];
  project.env.VALID = server.path('valid');
  const issue = (token) => server.write('valid', token);
  issue('first-token-value');
  project.write('call', `#!/bin/sh
    case $1 in deploy*) test -e "$VALID.up" || exit 1 ;; esac
    case $TOKEN in *"$(cat "$VALID")") echo "$1" >>ledger ;; *) exit 1 ;; esac\n`, 0o755);
  project.write('r.lua', `local process, crypto = require 'process', require 'crypto'
    local token = step('log in', function() return ${login} end)
    local function call(name, idempotent) process.run { './call', name, env = { TOKEN = token }, idempotent = idempotent } end
    ${steps}`);
  const report = await project.exits(1, 'run', 'r.lua');
  server.write('valid.up', '');
  return { project, report, issue, command: report.match(/runbook (resume .*--rerun 'log in'.*)/)?.[1] };
}

const CASES = {
  'a migration that has no token': [`${MIGRATE} ${DEPLOY}`, ['migrate', 'deploy']],
  'a migration that has used the token': [`step('migrate', function() call 'migrate' end) ${DEPLOY}`, ['migrate', 'deploy']],
  'a nested migration': [`step('database', function() step('migrate', function() call 'migrate' end) end) ${DEPLOY}`, ['migrate', 'deploy']],
  'the finished items of a loop': ["each('hosts', { 'a', 'b', 'deploy' }, function(name) call(name) end)", ['a', 'b', 'deploy']],
  'a migration, if the failed call is idempotent': [`${MIGRATE} step('deploy', function() call('deploy', true) end)`, ['migrate', 'deploy']],
  'a migration, if the token is part of a header': [`${MIGRATE} ${DEPLOY}`, ['migrate', 'deploy'], `'Bearer ' .. ${READ}`],
  'a migration, if the failed script is partly done': [
    `${MIGRATE} step('deploy', function() process.sh { 'echo starting; ./call deploy', env = { TOKEN = token } } end)`, ['migrate', 'deploy']],
};

for (const [name, [steps, ledger, login]] of Object.entries(CASES)) {
  test(`the printed command renews the token, and keeps ${name}`, async (t) => {
    const { project, report, issue, command } = await failed(t, steps, login);
    assert.match(report, /secret from "log in" has expired/);
    issue('second-token-value');
    await project.sh(`${runbook} ${command}`);
    assert.deepEqual(project.lines('ledger'), ledger);
  });
}

test('the command also works if the token is still the same', async (t) => {
  const { project, command } = await failed(t, `step('migrate', function() call 'migrate' end) ${DEPLOY}`);
  await project.sh(`${runbook} ${command}`);
  assert.deepEqual(project.lines('ledger'), ['migrate', 'deploy']);
});

test('a finished call of the failed step is not repeated with the new token', async (t) => {
  const { project, issue, command } = await failed(t, "step('deploy', function() call 'migrate'; call 'deploy' end)");
  issue('second-token-value');
  await project.sh(`${runbook} ${command} || test $? = 11`);
  await project.exits(0, 'resume', '--reuse', 'deploy');
  assert.deepEqual(project.lines('ledger'), ['migrate', 'deploy']);
});

test('there is no offer for an unused token, a generated secret, or a step with a side effect', async (t) => {
  for (const [steps, login] of [
    ["step('migrate', function() call 'migrate' end) step('deploy', function() process.run { 'false' } end)"],
    [DEPLOY, "crypto.random { 16, keep = 'password' }"],
    [DEPLOY, READ.replace('reads = true, ', '')],
    [DEPLOY, `process.sh 'echo once >>ledger' and ${READ}`],
  ]) {
    assert.doesNotMatch((await failed(t, steps, login)).report, /has expired/);
  }
});
