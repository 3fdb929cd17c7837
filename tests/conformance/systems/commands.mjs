// Local commands, and tools that only pass on a command of the recipe. devspace, minikube, systemctl and kubectl are
// mocks here: the first three cannot run without a cluster or systemd, and kubectl stands for the shared tool runner.
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { release } from '../interruptions.mjs';
import { KUBECONFIG, top } from '../../support/project.mjs';
import { effect, trapTool } from '../../support/traps.mjs';

const ledger = (project) => () => project.lines('ledger').length;

/** Installs a tool whose command `act` has the side effect. It fails with the content of `release`, if there is any. */
function mockTool(project, name) {
  const fail = `if [ -s release ] && mkdir failed; then cat release >&2; exit 1; fi`;
  project.install(
    name,
    `case " $* " in *' act '*) ${effect(project.root)}; ${fail} ;; *' config view '*) echo '${KUBECONFIG}' ;; esac`,
  );
}

/** Kills runbook, then deletes everything that the run has stored outside the journal. */
export async function loseRunFiles(project, session) {
  session.child.kill('SIGKILL');
  release(project);
  await session.ended;
  for (const run of readdirSync(project.path('.runbook/runs'))) {
    rmSync(project.path(`.runbook/runs/${run}/logs`), { recursive: true, force: true, maxRetries: 10 });
    rmSync(project.path(`.runbook/runs/${run}/until_end`), { recursive: true, force: true });
  }
}

function localFaults(project) {
  return {
    'a signal to the command': () => process.kill(Number(project.read('held')), 'SIGKILL'),
    'loss of the evidence': (session) => loseRunFiles(project, session),
  };
}

function devspace(call) {
  return (project) => {
    mockTool(project, 'devspace');
    mockTool(project, 'kubectl');
    return { call: `devspace.${call}, context = 'test', namespace = 'test', timeout = limit }`, count: ledger(project) };
  };
}

async function repository(project) {
  Object.assign(project.env, {
    GIT_AUTHOR_NAME: 'a',
    GIT_AUTHOR_EMAIL: 'a@example.test',
    GIT_COMMITTER_NAME: 'a',
    GIT_COMMITTER_EMAIL: 'a@example.test',
  });
  const git = await project.sh('command -v git');
  await project.sh('git init -q work; git -C work commit -q --allow-empty -m first; echo new >work/file');
  trapTool(project, 'git', git, 'commit');
  return async () => Number(await project.sh(`'${git}' -C work rev-list --count HEAD`)) - 1;
}

export const rows = {
  'process.run': (project) => ({
    // A client whose server kills the command after its side effect reports status 137.
    call: `process.run { 'sh', '-c', [=[${effect(project.root)}; [ ! -s release ] || exit 137]=], remote = true, timeout = limit }`,
    count: ledger(project),
    faults: { ...localFaults(project), 'a server fault': () => release(project, 'killed') },
  }),
  'process.sh': (project) => ({
    call: `process.sh { script = [=[${effect(project.root)}]=], timeout = limit }`,
    count: ledger(project),
  }),
  'service.start': (project) => {
    return {
      setup: `finally(function() service.stop 'server' end)`,
      call: `service.start { 'sh', '-c', [=[${effect(project.root)}; echo up; exec sleep 60]=], name = 'server', ready = { log = 'up' } }`,
      count: ledger(project),
    };
  },
  'kubectl.run': (project) => {
    mockTool(project, 'kubectl');
    const fault = 'Error from server (InternalError): Internal error occurred: etcdserver: request timed out';
    return {
      call: `kubectl.run { 'act', context = 'test', namespace = 'test', timeout = limit }`,
      count: ledger(project),
      faults: { ...localFaults(project), 'a server fault': () => release(project, fault) },
    };
  },
  'devspace.run': devspace(`run { 'act'`),
  'devspace.enter': devspace(`enter { 'act', selector = 'app=web'`),
  'devspace.command': devspace(`command { 'act'`),
  'minikube.run': (project) => {
    mockTool(project, 'minikube');
    return { call: `minikube.run { 'act', timeout = limit }`, count: ledger(project) };
  },
  'git.commit': async (project) => ({
    call: `git.commit { 'second', folder = 'work', files = { 'file' }, timeout = limit }`,
    count: await repository(project),
  }),
  'git.run': async (project) => ({
    call: `git.run { 'commit', '--allow-empty', '-m', 'second', folder = 'work', timeout = limit }`,
    count: await repository(project),
  }),
  'systemd.restart': (project) => {
    cpSync(join(top, 'tests/modules/systemd/stand_in'), project.path('systemd'), { recursive: true });
    project.env.PATH += `:${project.path('systemd')}`;
    project.write('.config/systemd/user/job.service', `[Service]\nType=oneshot\nExecStart=${project.path('bin/job')}\n`);
    project.install('job', `echo done >>${project.path('ledger')}`);
    project.install('journalctl', `exec ${project.path('systemd/journalctl')} "$@"`);
    trapTool(project, 'systemctl', project.path('systemd/systemctl'), 'restart');
    return { call: `systemd.restart('job', { user = true })`, count: ledger(project) };
  },
};
