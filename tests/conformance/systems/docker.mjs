// The real docker and compose, with a daemon of the test's own. Containers mount the project, and write its ledger.
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

import { release } from '../interruptions.mjs';
import { cache } from '../../support/project.mjs';
import { effect } from '../../support/traps.mjs';

export const isReal = true;
export const seconds = 4;
export const concurrency = 2;

export async function start(project) {
  await project.serveReal('docker_daemon.sh');
  const env = { DOCKER_HOST: `unix://${project.path('socket')}`, DOCKER_CONFIG: project.path('config') };
  return { socket: project.path('socket'), env: { ...env, PATH: `${join(cache, 'bin')}:${process.env.PATH}` } };
}

/** Routes the project's connections to the daemon through a relay. Returns a function that breaks the open ones. */
async function relay(project, daemon) {
  const sockets = [];
  const server = createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connect({ path: daemon, allowHalfOpen: true });
    for (const socket of [client, upstream]) sockets.push(socket.on('error', () => client.destroy()));
    client.pipe(upstream).pipe(client);
  });
  await new Promise((resolve) => server.listen(project.path('relay'), resolve));
  project.env.DOCKER_HOST = `unix://${project.path('relay')}`;
  const breakConnections = () => sockets.splice(0).forEach((socket) => socket.destroy());
  project.defer(() => server.close() && breakConnections());
  return breakConnections;
}

const ledger = (project) => () => project.lines('ledger').length;
const mount = (project) => `${project.root}:${project.root}`;

/** The faults for a container with the label `case`. */
async function faults(project, daemon) {
  const label = `--filter label=case=${project.id}`;
  const container = () => project.sh(`docker ps -aq ${label}`);
  return {
    'a signal to the command': async () => project.sh(`docker kill ${await container()}`),
    'a server fault': await relay(project, daemon),
    'loss of the evidence': async (session) => {
      session.child.kill('SIGKILL');
      release(project);
      await project.sh(`docker wait ${await container()}; docker container prune --force ${label}`);
    },
  };
}

export const rows = {
  'docker.run': async (project, { socket }) => ({
    call: `docker.run { 'box:1', 'sh', '-c', [=[${effect(project.root)}]=], volumes = { '${mount(project)}' },
      network = 'none', flags = { '--label', 'case=${project.id}' }, timeout = limit }`,
    count: ledger(project),
    faults: await faults(project, socket),
  }),
  'docker.command': async (project, { socket }) => ({
    call: `docker.command { 'run', '--label', 'case=${project.id}', '--network', 'none', '-v', '${mount(project)}', 'box:1',
      'sh', '-c', [=[${effect(project.root)}]=], timeout = limit }`,
    count: ledger(project),
    faults: await faults(project, socket),
  }),
  'compose.run': (project) => {
    project.write('job.sh', effect(project.root));
    project.write('compose.yaml', `services: {job: {image: "box:1", network_mode: none, init: true, volumes: ["${mount(project)}"]}}\n`);
    return {
      call: `compose.run { 'run', '--rm', 'job', 'sh', '${project.path('job.sh')}', project = '${project.id}', timeout = limit }`,
      count: ledger(project),
    };
  },
};
