// A resume that cannot compare everything, and the identity of a directory that containers mount.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { COMMIT } from './inputs/checkout.mjs';
import { Deployment, printedAnswer } from './places.mjs';

const RESUME = 'runbook resume @last';
const PLAIN = `exec '${runbook}' "$@"`;
const kinds = async (deployment) => (await deployment.warnings()).map(({ kind }) => kind);

async function failed(t, { before = ':', launch = PLAIN } = {}) {
  const deployment = new Deployment(t);
  deployment.launchWith(launch);
  await deployment.project.sh(before);
  await deployment.fail();
  return deployment;
}

/** Checks that the command stops, and that the printed answer repairs the step. */
async function asksAndRepairs(deployment, command, step) {
  await deployment.exits(0, printedAnswer(await deployment.exits(11, command)));
  assert.deepEqual(deployment.corrected(), [step]);
}

describe('another checkout', { concurrency: 2 }, () => {
  const FIX = `printf new >site/page; ${COMMIT} -a`;

  test('ignored files and unrelated commits do not outdate a directory', async (t) => {
    const deployment = await failed(t, { before: 'touch site/a.tmp' });
    await deployment.clone();
    await deployment.exits(0, `touch site.txt; git add .; ${COMMIT}; ${RESUME} --accept-changes`);
    assert.deepEqual(await kinds(deployment), ['changed_commit']);
  });

  test('a new file outdates a directory, even if another stop came first', async (t) => {
    const deployment = await failed(t);
    await deployment.clone();
    await deployment.exits(12, `touch site/new; git add .; ${COMMIT}; AWS_PROFILE=other ${RESUME} --accept-changes`);
    assert.match(await deployment.exits(11, `${RESUME} --accept-changes`), /site has changed/);
  });

  test('a shallow clone asks about a corrected directory', async (t) => {
    const deployment = await failed(t);
    await deployment.project.sh(FIX);
    await deployment.clone('--depth 1');
    await asksAndRepairs(deployment, `${RESUME} --accept-changes`, 'directory');
  });

  test('an untracked file causes a warning, and an ignored one does not', async (t) => {
    const deployment = await failed(t);
    await deployment.clone();
    assert.match(await deployment.exits(0, `touch draft.tf a.tmp; ${RESUME}`), /files of its own: draft\.tf$/m);
    assert.deepEqual(await kinds(deployment), ['other_files']);
  });

  test('a terminal asks about an untracked file', async (t) => {
    const deployment = await failed(t);
    await deployment.clone();
    await deployment.project.sh('touch draft.tf; git config user.name a; git config user.email a@example.com');
    const terminal = new TerminalRun(deployment.project, ['resume', '@last']);
    await terminal.answer(/draft\.tf/, 'x');
    await terminal.exits(12);
    await deployment.exits(0, /git stash .*/.exec(terminal.screen)[0]);
    assert.deepEqual(await kinds(deployment), []);
  });

  test('the printed stash keeps the changes that the run has used', async (t) => {
    const deployment = await failed(t, { before: 'echo >notes' });
    await deployment.project.sh('echo shared >notes; echo "gate \'go\'" >>r.lua');
    await deployment.exits(10, RESUME);
    await deployment.clone();
    await deployment.project.sh(`echo shared >notes; echo "gate 'go'" >>r.lua; touch draft.tf; git config user.name a; git config user.email a@b`);
    const terminal = new TerminalRun(deployment.project, ['resume', '@last']);
    await terminal.answer(/draft\.tf/, 'x');
    await terminal.exits(12);
    await deployment.exits(10, /git stash .*/.exec(terminal.screen)[0]);
    assert.deepEqual([deployment.project.read('notes'), deployment.project.exists('draft.tf')], ['shared\n', false]);
  });

  test('a modified file causes a warning after a kill', async (t) => {
    const deployment = await failed(t, { before: `echo >notes; echo "step('die', function() sh { 'printenv VICTIM && kill -9 \\$VICTIM || :', reads = true } end)" >>r.lua` });
    await deployment.type(`VICTIM=$$ exec ${RESUME}`);
    await deployment.clone();
    assert.match(await deployment.exits(0, `echo draft >notes; ${RESUME}`), /files of its own: notes$/m);
  });
});

describe('an unusable Git', { concurrency: 2 }, () => {
  const CAUSES = {
    'is not on PATH': `mkdir -p "$OUT/few"; ln -sf /bin/sh /bin/bash /bin/cp "$OUT/few"; PATH=$OUT/few ${PLAIN}`,
    'belongs to another user': `GIT_CONFIG_NOSYSTEM=1 GIT_TEST_ASSUME_DIFFERENT_OWNER=1 ${PLAIN}`,
  };
  for (const [cause, launch] of Object.entries(CAUSES)) {
    test(`doctor names the cause, and a resume finds a correction: ${cause}`, async (t) => {
      const deployment = await failed(t, { launch });
      assert.ok((await deployment.type('runbook doctor -o json')).stdout.includes(cause));
      await asksAndRepairs(deployment, `printf new >app.conf; ${RESUME}`, 'command');
    });
  }

  test('after its repair, only a correction asks', async (t) => {
    const deployment = await failed(t, { launch: CAUSES['is not on PATH'] });
    assert.doesNotMatch(await deployment.exits(1, `rm "$OUT/ready"; ${RESUME}`), /has changed/);
    deployment.launchWith(PLAIN);
    await asksAndRepairs(deployment, `touch "$OUT/ready"; printf new >app.conf; ${RESUME}`, 'command');
  });
});

const UNSHARE = 'unshare --map-root-user --uts --mount';
const canIsolate = spawnSync('sh', ['-c', `${UNSHARE} true && [ "$(stat -fc %T "\${TMPDIR:-/tmp}")" != overlayfs ]`]).status === 0;

describe('a new host name', { concurrency: 2, skip: !canIsolate && 'needs user namespaces, and a TMPDIR outside overlayfs' }, () => {
  const container = (setup = ':') => `exec ${UNSHARE} sh -ec 'hostname c$$; ${setup}; exec "$@"' sh '${runbook}' "$@"`;
  const before = 'mv values.yaml values.tmp; sed -i s/values.yaml/values.tmp/ r.lua';

  test('stops for a corrected file that Git ignores', async (t) => {
    const deployment = await failed(t, { before, launch: container() });
    await deployment.exits(0, printedAnswer(await deployment.exits(11, `printf new >values.tmp; ${RESUME}`)));
    assert.deepEqual(deployment.corrected(), ['file']);
  });

  test('stops for that file after a reboot', async (t) => {
    const launch = container('echo $$ >"$OUT/boot"; mount --bind "$OUT/boot" /proc/sys/kernel/random/boot_id');
    await asksAndRepairs(await failed(t, { before, launch }), `printf new >values.tmp; ${RESUME}`, 'file');
  });

  test("does not lose the run's edit when it resets the checkout", async (t) => {
    const bump = `step('bump', function() require('fs').write('version', '2') end) step('online', function() assert(require('fs').exists 'on') end)`;
    const project = new Project(t);
    project.write('r.lua', bump);
    project.write('version', '1');
    project.write('container', container());
    await project.sh(`git init -q; git add -A; ${COMMIT}; ! sh container run r.lua; ! sh container resume; git reset -q --hard; touch on`);
    await project.sh('sh container resume || sh container resume --rerun bump');
    assert.equal(project.read('version'), '2');
  });

  test('does not trust the absence of a local file', async (t) => {
    const pay = `step('pay', function() sh { 'kill -9 \\$VICTIM \\$\\$', creates = OUT .. '/paid' } end)`;
    const deployment = await failed(t, { before: `echo "${pay}" >>r.lua`, launch: container() });
    await deployment.type(`VICTIM=$$ exec ${RESUME}`);
    assert.match(await deployment.exits(11, RESUME), /another\s+container\s+or\s+host/);
  });
});

test('only the defaults of Nomad\'s variables count as unset', async (t) => {
  const deployment = await failed(t);
  assert.match(await deployment.exits(12, `NOMAD_NAMESPACE=shop ${RESUME}`), /RB1233/);
  assert.doesNotMatch(await deployment.exits(0, `NOMAD_NAMESPACE=default NOMAD_REGION=global ${RESUME}`), /NOMAD_/);
});
