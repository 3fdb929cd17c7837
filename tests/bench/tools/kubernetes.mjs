// The work of kubectl and Helm: each run changes the image of a Deployment with one pod.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { configMap, manifestOf } from '../../modules/kubectl/api_server.mjs';
import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { forwardTo } from './meter.mjs';

/** A control plane. It acts as the kubelet of the node `still`, so it knows when each pod became ready. */
class Cluster {
  /** The time at which the pod of each image became ready. */
  readyAt = new Map();

  async start(owner, meter) {
    const plane = new Project(owner);
    await plane.serveReal('control_plane.sh');
    this.origin = /server: "(.*?)"/.exec(plane.read('kubeconfig'))[1];
    this.ca = plane.read('certificate.pem');
    [this.token] = plane.read('tokens.csv').split(',');
    const server = await meter.serve(forwardTo(this.origin, this.ca), { key: plane.read('key.pem'), cert: this.ca });
    this.access = {
      clusters: [{ name: 'bench', cluster: { server, 'certificate-authority': plane.path('certificate.pem') } }],
      users: [{ name: 'bench', user: { exec: meter.credentialPlugin(this.token) } }],
    };
    // Without a resource version, the watch waits for a progress notification, which this etcd does not send.
    const pods = await this.#send('GET', '/api/v1/pods?watch=true&resourceVersion=0');
    createInterface(pods).on('line', (line) => this.#runPod(JSON.parse(line)));
    plane.defer(() => pods.destroy());
    return this;
  }

  async #send(method, path, body) {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${this.token}`, 'content-type': type };
    const [response] = await once(request(this.origin + path, { method, headers, ca: this.ca }).end(JSON.stringify(body)), 'response');
    return response;
  }

  /** Sends a request that is neither counted nor delayed. */
  async call(method, path, body) {
    const response = await this.#send(method, path, body);
    const result = await json(response);
    assert.ok(response.statusCode < 300, `${method} ${path}: ${result.message}`);
    return result;
  }

  async #runPod({ type, object: { metadata, spec, message } }) {
    assert.notEqual(type, 'ERROR', message);
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
    if (type === 'MODIFIED' && metadata.deletionGracePeriodSeconds > 0) await this.call('DELETE', `${path}?gracePeriodSeconds=0`);
    if (type !== 'ADDED') return;
    const [{ name, image }] = spec.containers;
    const state = { running: { startedAt: metadata.creationTimestamp } };
    const report = (ready) => this.call('PATCH', `${path}/status`, {
      status: {
        phase: 'Running',
        conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: new Date() }],
        containerStatuses: [{ name, image, imageID: image, ready, started: true, restartCount: 0, state }],
      },
    });
    await Promise.all([report(false), sleep(metadata.annotations['ready-after-seconds'] * 1000)]);
    this.readyAt.set(image, Date.now());
    await report(true);
  }
}

function deployment(image, seconds) {
  const labels = { app: 'web' };
  const template = {
    metadata: { labels, annotations: { 'ready-after-seconds': String(seconds) } },
    spec: { nodeName: 'still', containers: [{ name: 'web', image }] },
  };
  // Helm lists the pods of each old ReplicaSet, so a history would make later runs slower.
  const spec = { revisionHistoryLimit: 0, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec };
}

let cluster;

/** Returns the `prepare` function of a row. Its pod becomes ready `seconds` after it was created; without them, nothing waits for it. */
function deploying({ file, objects = 1, seconds }) {
  const unchanged = Array.from({ length: objects - 1 }, (_, index) => configMap(`settings-${index}`, { key: 'value' }));
  return async (project, owner, meter) => {
    cluster ??= await new Cluster().start(owner, meter);
    const namespace = project.id;
    await cluster.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    const contexts = [{ name: 'bench', context: { cluster: 'bench', user: 'bench', namespace } }];
    project.write('.kube/config', JSON.stringify({ apiVersion: 'v1', kind: 'Config', 'current-context': 'bench', contexts, ...cluster.access }), 0o600);
    project.write('chart/Chart.yaml', 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
    project.env.NAMESPACE = namespace;
    const image = (version) => `${namespace}:${version}`;
    return {
      edit: (version, isMeasured) => project.write(file, manifestOf([...unchanged, deployment(image(version), isMeasured ? seconds ?? 0 : 0)])),
      async verify(version) {
        await waitUntil(async () => {
          const { metadata, spec, status } = await cluster.call('GET', `/apis/apps/v1/namespaces/${namespace}/deployments/web`);
          assert.equal(spec.template.spec.containers[0].image, image(version));
          return status.observedGeneration === metadata.generation && status.replicas === 1 && cluster.readyAt.has(image(version));
        });
        return seconds === undefined ? undefined : cluster.readyAt.get(image(version));
      },
    };
  };
}

const TARGET = `{ context = 'bench', namespace = env 'NAMESPACE' }`;

// The read before a change is recorded before the change starts. The read after it shows what the server has stored.
export const APPLY_FLOOR = 'kubectl get -f web.yaml -o json; kubectl apply -f web.yaml; kubectl get -f web.yaml -o json';

const READ_RELEASE = `kubectl get secrets -l owner=helm,name=web -o json &
  kubectl get deployments,statefulsets,daemonsets -l app.kubernetes.io/managed-by=Helm -o json; wait $!`;
export const HELM_FLOOR = `${READ_RELEASE}; helm upgrade --install web ./chart --wait; ${READ_RELEASE}`;

export const apply = (objects) => ({
  prepare: deploying({ file: 'web.yaml', objects }),
  script: 'kubectl apply -f web.yaml',
  recipe: `local cluster = require('kubectl').cluster ${TARGET}
    step('deploy', function() cluster:apply 'web.yaml' end)`,
});

export const rollout = (seconds) => ({
  prepare: deploying({ file: 'web.yaml', seconds }),
  script: 'kubectl apply -f web.yaml; kubectl rollout status deployment/web',
  recipe: `local cluster = require('kubectl').cluster ${TARGET}
    step('deploy', function()
      cluster:apply 'web.yaml'
      cluster:rollout_status 'deployment/web'
    end)`,
});

export const helmUpgrade = (seconds) => ({
  prepare: deploying({ file: 'chart/templates/web.yaml', seconds }),
  script: 'helm upgrade --install web ./chart --wait',
  recipe: `local helm, namespace = require 'helm', env 'NAMESPACE'
    step('deploy', function() helm.upgrade { 'web', './chart', context = 'bench', namespace = namespace } end)`,
});
