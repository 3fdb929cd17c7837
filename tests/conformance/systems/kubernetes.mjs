// The real kubectl and helm on a real control plane. Each case has a namespace of its own. devspace is a mock that
// deploys with the real helm.
import { join } from 'node:path';

import { cache } from '../../support/project.mjs';
import { effect, trapTool } from '../../support/traps.mjs';

export const isReal = true;
export const seconds = 4;
export const concurrency = 2;

const real = (name) => join(cache, 'bin', name);

export async function start(project) {
  await project.serveReal('control_plane.sh');
  return { env: { KUBECONFIG: project.path('kubeconfig'), PATH: `${real('')}:${process.env.PATH}` } };
}

/** Creates the namespace, and returns the options that name it, and functions that run kubectl and helm in it. */
async function namespace(project) {
  await project.sh(`kubectl create namespace ${project.id}`);
  const tool = (name) => (args) => project.sh(`${real(name)} --namespace ${project.id} ${args}`);
  return { target: `context = 'admin', namespace = '${project.id}'`, kubectl: tool('kubectl'), helm: tool('helm') };
}

/** A namespace with the deployment `web`, ready at its second revision. */
async function deployment(project) {
  const space = await namespace(project);
  await space.kubectl('create deployment web --image=web:1 --port=80');
  await space.kubectl('set image deployment/web web=web:2');
  await space.kubectl('rollout status deployment/web');
  return space;
}

function rollout(call, args, options = '') {
  return async (project) => {
    const { target, kubectl } = await deployment(project);
    const generation = async () => Number(await kubectl(`get deployment web -o 'jsonpath={.metadata.generation}'`));
    const before = await generation();
    trapTool(project, 'kubectl', real('kubectl'), args);
    return { call: `kubectl.${call} { 'deployment/web', ${options}${target} }`, count: async () => (await generation()) - before };
  };
}

/** A namespace with `revisions` revisions of the release `app`. Its `count` returns the number of later revisions. */
async function release(project, revisions) {
  const space = await namespace(project);
  project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
  project.write('chart/templates/map.yaml', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\ndata: {size: "{{ .Values.size }}"}\n');
  for (let size = 1; size <= revisions; size += 1) await space.helm(`upgrade --install app ./chart --set size=${size}`);
  const records = () => space.kubectl('get secrets --selector owner=helm -o name');
  return { ...space, count: async () => (await records()).split('\n').filter(Boolean).length - revisions };
}

function helm(call, args) {
  return async (project) => {
    const { target, count } = await release(project, 2);
    trapTool(project, 'helm', real('helm'), args);
    return { call: `helm.${call}, ${target} }`, count };
  };
}

export const rows = {
  'kubectl.rollout_restart': rollout('rollout_restart', 'patch'),
  'kubectl.rollout_undo': rollout('rollout_undo', 'patch', `revision = 'previous', `),
  'kubectl.run_job': async (project) => {
    const { target, kubectl } = await namespace(project);
    await kubectl(`create cronjob backup --image=backup:1 --schedule='0 0 29 2 *'`);
    trapTool(project, 'kubectl', real('kubectl'), '--type=merge');
    return {
      call: `kubectl.run_job { cronjob = 'backup', ${target} }`,
      count: async () => JSON.parse(await kubectl('get jobs -o json')).items.length,
    };
  },
  'kubectl.exec': async (project) => {
    const { target } = await deployment(project);
    return {
      call: `kubectl.exec { 'sh', '-c', [=[${effect(project.root)}]=], object = 'deployment/web', ${target}, timeout = limit }`,
      count: () => project.lines('ledger').length,
    };
  },
  'kubectl.port_forward': async (project) => {
    const { target } = await deployment(project);
    project.install('kubectl', `case " $* " in *' port-forward '*) ${effect(project.root)} ;; esac\nexec ${real('kubectl')} "$@"`);
    return {
      setup: `finally(function() require('service').stop 'web' end)`,
      call: `kubectl.port_forward { 'deployment/web', port = 80, name = 'web', ${target} }`,
      count: () => project.lines('ledger').length,
    };
  },
  'helm.upgrade': helm(`upgrade { 'app', './chart', values = { size = 3 }`, 'upgrade'),
  'helm.rollback': helm(`rollback { 'app', revision = 'previous'`, 'rollback'),
  'helm.run': helm(`run { 'rollback', 'app', '1', timeout = limit`, 'rollback'),
  'helm.uninstall': async (project) => {
    const { target } = await release(project, 1);
    project.install('counted', `case " $* " in *' uninstall '*) echo done >>ledger ;; esac\nexec ${real('helm')} "$@"`);
    trapTool(project, 'helm', project.path('bin/counted'), 'uninstall');
    return { call: `helm.uninstall { 'app', ${target} }`, count: () => project.lines('ledger').length };
  },
  'devspace.deploy': async (project) => {
    const { target, count } = await release(project, 1);
    const config = 'version: v2beta1\nname: app\ndeployments:\n  app:\n    helm: {chart: {name: ./chart}}';
    project.write('devspace.yaml', `${config}\n`);
    project.install(
      'mock',
      `case " $* " in *' print '*) printf -- '-------------------\\n\\nLoaded path: devspace.yaml\\n\\n-------------------\\n\\n'; cat devspace.yaml ;;\n` +
        `*' deploy '*) exec ${real('helm')} upgrade app ./chart --namespace ${project.id} ;; esac`,
    );
    trapTool(project, 'devspace', project.path('bin/mock'), 'deploy');
    return { call: `devspace.deploy { ${target}, timeout = limit }`, count };
  },
};
