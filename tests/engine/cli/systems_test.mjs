// Resource limits, kernels, file systems and owners. strace imitates those that this machine does not have.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

function projectWith(t, body = `sh 'touch done'`) {
  const project = new Project(t);
  project.write('r.lua', `local fs, sh = require 'fs', require('process').sh\nstep('a', function() ${body} end)`);
  return project;
}

const injected = (project, rule, ...args) => project.start('strace', '-o', '/dev/null', `--inject=${rule}`, runbook, ...args).ended;

test('the soft limit on open files applies to commands, but does not limit their number', async (t) => {
  const project = projectWith(t, `each('all', { ${[...Array(20).keys()]} }, { jobs = 20 }, function()
    sh { 'ulimit -n >>limits; until [ $(wc -l <limits) = 20 ]; do sleep 0.2; done', idempotent = true }
  end)`);
  await project.sh(`ulimit -Sn 64; '${runbook}' run r.lua`);
  assert.deepEqual(project.lines('limits'), Array(20).fill('64'));
});

// No process can have that ID.
for (const [name, rule] of [['rejects', 'clone:error=EINVAL'], ['ignores', 'clone:retval=99999999']]) {
  test(`a kernel that ${name} CLONE_PIDFD is named as the cause`, async (t) => {
    assert.match((await injected(projectWith(t), rule, 'run', 'r.lua')).output, /needs Linux 5\.3/);
  });
}

test("a store in Docker Desktop's shared directory works, with a warning", async (t) => {
  const project = projectWith(t, '');
  await project.sh('mkdir bin; ln -s "$(command -v strace)" bin');
  project.env.PATH = project.path('bin'); // doctor starts the tools that it finds
  for (const args of [['run', 'r.lua'], ['doctor']]) {
    const { code, output } = await injected(project, 'statfs:poke_exit=@arg2=636a656a', ...args);
    assert.equal(code, 0, output);
    assert.equal(output.split('is shared by Docker Desktop').length, 2, output);
    assert.doesNotMatch(await project.exits(0, ...args), /Docker Desktop/);
  }
});

for (const mode of ['700', '777']) {
  test(`the printed command takes over root's store of mode ${mode}`, { skip: process.getuid() !== 0 && 'it needs root' }, async (t) => {
    const project = projectWith(t, '');
    await project.exits(0, 'run', 'r.lua');
    await project.sh(`chmod 755 . r.lua; chmod ${mode} .runbook`);
    const run = () => project.start('setpriv', '--reuid=65534', runbook, 'run', 'r.lua').ended;
    const { output } = await run();
    assert.match(output, /RB5002.*belongs to user 0/);
    await project.sh(/sudo (chown .*)/.exec(output)[1]);
    assert.equal((await run()).code, 0);
  });
}

test('a kill during fs.write leaves no temporary file', async (t) => {
  const project = projectWith(t, `fs.write('site/file', 'new')`);
  project.write('site/file', 'old');
  await project.start('strace', '-f', '-P', project.path('site/file'), '--inject=listxattr:signal=KILL', runbook, 'run', 'r.lua').ended;
  assert.equal(await project.sh('ls -A site; cat site/file'), 'file\nold');
});

test('a resume deletes the temporary copy of secrets.json that a kill has left', async (t) => {
  const project = projectWith(t, `fs.read 'ready'`);
  await project.exits(1, 'run', 'r.lua');
  await project.sh('touch ready; cd .runbook/runs/*/; echo {} >.runbook-1.tmp');
  await project.exits(0, 'resume');
  assert.equal(await project.sh('find .runbook -name "*.tmp"'), '');
});
