// Puts the cluster of tests/real/kubelet behind the fake minikube. This file replaces what that cluster lacks: docker,
// kube-proxy, DNS and the ingress controller.
import { appendFileSync, existsSync, readFileSync, rmdirSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

import { Project, cache, top } from '../../support/project.mjs';

const cluster = process.env.RUNBOOK_TEST_CLUSTER;
const IMAGE_ID = 'ab'.repeat(32);
const INGRESS_ADDRESS = '10.99.0.1';

/** Loads an image with BusyBox, one program and its libraries, and the files that are already in images/NAME. */
function loadImage(project, image, name, program, settings = '') {
  return project.sh(`
    root=images/${name}
    install -D '${program}' $root/usr/bin/${name}
    install -D '${cache}/debian/containerd/bin/busybox' $root/bin/busybox
    for applet in cp mkdir sed sh tr; do ln -s busybox $root/bin/$applet; done
    for library in $(ldd '${program}' | grep -o '/[^ ]*'); do
      case $library in */ld-*) install -D $library $root$library ;; *) install -D -t $root/usr/lib $library ;; esac
    done
    sh '${top}/tests/real/kubelet/load_image.sh' ${image} $root '${settings}'`);
}

async function installImages(project, { geth, node, racecourse }) {
  await loadImage(project, 'quorumengineering/quorum:21.4.2', 'geth', geth);
  await project.sh(`mkdir -p images/node/client && cd images/node &&
    cp -r '${racecourse}/server' '${racecourse}/contracts' . && cp -r '${racecourse}/client/build' client`);
  const settings = '"WorkingDir": "/server", "Cmd": ["node", "server.js"]';
  await loadImage(project, `test/racecourse:${IMAGE_ID.slice(0, 12)}`, 'node', node, settings);
  project.install('docker', `case "$*" in
    'build '* | 'tag '*) ;;
    'image inspect '*) echo sha256:${IMAGE_ID} ;;
    *) echo "unknown command: docker $*" >&2; exit 97 ;;
  esac`);
}

/** Keeps the pods' hostPath volumes out of this machine's /data. Both nodes see the same files. */
async function mountData(project) {
  const existed = existsSync('/data');
  await project.sh('mkdir -p data /data');
  if (!existed) project.defer(() => rmdirSync('/data'));
  await project.sh(`for file in ${cluster}/node-*/kubelet.pid; do
    nsenter --mount --target "$(cat $file)" mount --bind "$PWD/data" /data
  done`);
}

/** Forwards the addresses of Services and of the Ingress to pods, and writes the Services into the pods' /etc/hosts. */
class Network {
  #listeners = new Map();
  #objects = [];

  constructor(project) {
    this.project = project;
  }

  #all(kind) {
    return this.#objects.filter((object) => object.kind === kind);
  }

  async #forward(address, port, service, targetPort) {
    const key = `${address}:${port}`;
    if (this.#listeners.has(key)) return;
    await this.project.sh(`ip address replace ${address}/32 dev lo`);
    const labels = Object.entries(service.spec.selector);
    const listener = createServer((client) => {
      const pod = this.#all('Pod').find(({ metadata }) => labels.every(([name, value]) => metadata.labels[name] === value));
      if (pod?.status.podIP) pipeline(client, connect(targetPort, pod.status.podIP), client, () => client.destroy());
      else client.destroy();
    });
    this.#listeners.set(key, listener.listen(port, address).unref());
  }

  async update() {
    this.#objects = JSON.parse(await this.project.sh('kubectl get services,pods,ingresses --output json')).items;
    const services = this.#all('Service').filter(({ spec }) => spec.selector);
    for (const service of services) {
      for (const { port, targetPort } of service.spec.ports) await this.#forward(service.spec.clusterIP, port, service, targetPort);
    }
    for (const { spec } of this.#all('Ingress')) {
      const { name, port } = spec.rules[0].http.paths[0].backend.service;
      const service = services.find(({ metadata }) => metadata.name === name);
      if (service) await this.#forward(INGRESS_ADDRESS, 80, service, port.number);
    }
    const hosts = services.map(({ metadata, spec }) => `${spec.clusterIP} ${metadata.name}\n`).join('');
    for (const { metadata, spec } of this.#all('Pod')) {
      const file = `${cluster}/${spec.nodeName}/kubelet/pods/${metadata.uid}/etc-hosts`;
      if (existsSync(file) && !readFileSync(file, 'utf8').includes(hosts)) appendFileSync(file, hosts);
    }
  }

  async updateUntil(signal) {
    while (!signal.aborted) {
      await this.update();
      await sleep(5000);
    }
  }
}

/** Returns a project in which recipes/kaleido starts real pods. `programs` has the paths of geth, node and racecourse. */
export async function realProject(t, programs) {
  const project = new Project(t, { RUNBOOK_TEST_CLUSTER: cluster });
  project.install('minikube', `exec ${project.path('fake/minikube')} "$@"`);
  project.write('fake/minikube', readFileSync(join(top, 'tests/fakes/minikube/minikube')), 0o755);
  project.write('.kube/config', readFileSync(join(cluster, 'kubeconfig')));
  project.write('fake/ip', INGRESS_ADDRESS);
  // Without a CPU request, racecourse would starve on a busy machine.
  const limits = [{ type: 'Container', defaultRequest: { cpu: '1' } }];
  project.write('limits.json', JSON.stringify({ apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'cpu' }, spec: { limits } }));
  await project.sh(`
    ln -s '${top}/recipes' recipes
    kubectl config rename-context prod minikube
    kubectl create --validate=false -f limits.json
    kubectl create namespace ingress-nginx
    kubectl -n ingress-nginx wait --for create serviceaccount/default --timeout 5m
    kubectl -n ingress-nginx run controller --image localhost/pause:1 --labels app.kubernetes.io/component=controller`);
  await installImages(project, programs);
  await mountData(project);
  const ending = new AbortController();
  const updating = new Network(project).updateUntil(ending.signal);
  project.defer(async () => {
    ending.abort();
    await updating;
    await project.sh('kubectl delete statefulsets,deployments,pods --all --now');
  });
  return project;
}
