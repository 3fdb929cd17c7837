// A real Kubernetes API server, and projects that use it.
import { join } from 'node:path';

import { Project, cache } from '../../support/project.mjs';

const PATH = `${join(cache, 'bin')}:${process.env.PATH}`;
const GOGC = '800'; // the tools otherwise spend much of their time collecting garbage

export const configMap = (name, data, metadata) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, ...metadata }, data });
export const manifestOf = (objects) => objects.map((object) => `---\n${JSON.stringify(object, null, 1)}\n`).join('');

/**
 * Returns a function that creates a project, and a namespace with its ID. The context's namespace stays "default".
 * With `parts` 'all', the cluster also has controllers and simulated pods.
 */
export async function startApiServer(t, parts = 'api') {
  const server = new Project(t, { PATH, CONTROL_PLANE: parts, GOGC });
  await server.serveReal('control_plane.sh');
  return async (owner) => {
    const project = new Project(owner, { PATH, KUBECACHEDIR: server.path('discovery'), GOGC });
    project.write('.kube/config', server.read('kubeconfig'), 0o600);
    await project.sh(`kubectl create namespace ${project.id}`);
    return project;
  };
}
