// A real sshd on this machine, one for each case, so that a case can break it.
import { release } from '../interruptions.mjs';
import { effect } from '../../support/traps.mjs';
import { waitUntil } from '../../support/wait.mjs';

export const isReal = true;
export const seconds = 2;
export const concurrency = 2;

/** Kills the ssh clients that use the project's configuration, as a network failure ends them. */
async function breakConnections(project) {
  for (const line of (await project.sh('ps -eo pid=,args=')).split('\n')) {
    const [, pid, command] = /^\s*(\d+) (.*)/.exec(line);
    if (/^(\S*\/)?ssh:? /.test(command) && command.includes(project.root)) process.kill(Number(pid), 'SIGKILL');
  }
}

function row(call) {
  return async (project) => {
    await project.serveReal('ssh_server.sh');
    project.env.XDG_RUNTIME_DIR = project.root;
    project.defer(() => breakConnections(project));
    return {
      setup: `local host, command = ssh.host { 'server', config = 'config' }, [=[${effect(project.root)}]=]`,
      call,
      count: () => project.lines('ledger').length,
      faults: {
        'a signal to the command': () => process.kill(Number(project.read('held')), 'SIGKILL'),
        'a server fault': () => breakConnections(project),
        'loss of the evidence': async (session) => {
          session.child.kill('SIGKILL');
          release(project);
          await waitUntil(() => project.sh('find home -name "*exit" -size +0 || :')); // the last file that the host writes
          await project.sh('find home -mindepth 1 -delete');
        },
      },
    };
  };
}

export const rows = {
  'ssh.run': row(`host:run { 'sh', '-c', command, timeout = limit }`),
  'ssh.sh': row(`host:sh { script = command, timeout = limit }`),
};
