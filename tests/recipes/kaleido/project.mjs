// A project for the recipe kaleido: its `minikube` leads to a real control plane, and its nodes are played.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { freePort } from '../../fakes/coophive/programs.mjs';
import { cache, runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer, waitUntil } from '../../support/wait.mjs';

export const numbers = [1, 2, 3, 4, 5];

export class Project {
  async begin(t) {
    this.folder = mkdtempSync(join(tmpdir(), 'kaleido-'));
    this.children = [];
    t.after(async () => {
      this.isOver = true;
      this.run('runbook', 'cancel', '--no-input');
      for (const { child, ended } of this.children) {
        child.kill();
        await ended;
      }
      rmSync(this.folder, { recursive: true, force: true });
    });
    this.ports = [];
    for (const _ of numbers) this.ports.push(await freePort());
    this.web = await freePort();
    mkdirSync(join(this.folder, 'bin'));
    copyFileSync(join(top, 'tests/fakes/minikube/minikube'), join(this.folder, 'bin/minikube'));
    writeFileSync(join(this.folder, 'bin/ip'), `127.0.0.1:${this.web}\n`);
    symlinkSync(runbook, join(this.folder, 'bin/runbook'));
    symlinkSync(join(top, 'recipes'), join(this.folder, 'recipes'));
    const env = environment({ HOME: this.folder, PATH: `${this.folder}/bin:${cache}/bin:${process.env.PATH}` });
    this.options = { cwd: this.folder, env, encoding: 'utf8', maxBuffer: 1 << 26 };
    await this.startPlane();
    return this;
  }

  start(...words) {
    const server = start(words, { ...this.options, stdio: ['ignore', 'ignore', 'inherit'] });
    this.children.unshift(server);
    return server;
  }

  run(program, ...words) {
    return spawnSync(program, words, this.options);
  }

  /// Port 8545 of each pod leads to the node of its number.
  async startPlane() {
    const plane = join(this.folder, 'plane');
    mkdirSync(plane);
    const forward = (name, number) => ({
      apiVersion: 'kwok.x-k8s.io/v1alpha1',
      kind: 'PortForward',
      metadata: { name: `${name}-${number}-0`, namespace: 'default' },
      spec: { forwards: [{ ports: [8545], target: { address: '127.0.0.1', port: this.ports[number - 1] } }] },
    });
    const forwards = numbers.flatMap((number) => [forward('node', number), forward('node-set', number)]);
    writeFileSync(join(plane, 'forwards.yaml'), forwards.map((one) => JSON.stringify(one)).join('\n---\n'));
    const ports = [await freePort(), await freePort()].map(String);
    const server = this.start('sh', join(top, 'tests/real/control_plane.sh'), plane, ...ports);
    await waitForServer(server, () => existsSync(join(plane, 'ready')), { seconds: 600 });
    // As minikube names the context.
    const config = readFileSync(join(plane, 'kubeconfig'), 'utf8');
    writeFileSync(join(this.folder, 'bin/kubeconfig'), config.replace(/admin(?=\n|, context)/g, 'minikube'));
  }

  kubectl(...words) {
    return this.run('kubectl', `--kubeconfig=${this.folder}/plane/kubeconfig`, ...words);
  }

  /// Nothing if the cluster does not have it.
  object(name) {
    return JSON.parse(this.kubectl('get', name, '--ignore-not-found', '--output=json').stdout || 'null');
  }

  /// False if the test is over before the cluster has it.
  async has(name) {
    await waitUntil(() => this.isOver || this.object(name), { seconds: Infinity, every: 0.2 });
    return !this.isOver;
  }

  /// Plays the nodes from the folders qdata_1 …, where they reach each other by their Services.
  play(folder) {
    const reached_at = numbers.map((number) => this.object(`service/node-${number}`).spec.clusterIP);
    writeFileSync(join(folder, 'quorum.json'), JSON.stringify({ ports: this.ports, web: this.web, reached_at }));
    this.start('node', join(top, 'tests/fakes/quorum/quorum.mjs'), folder);
  }

  /// Prepares for `-p manifests`: creates the pod of the ingress addon, and starts the fake nodes from the files on
  /// minikube's machine once the manifests are applied. The returned promise resolves then.
  expectCustomChain() {
    this.kubectl('create', 'namespace', 'ingress-nginx');
    this.kubectl('--namespace=ingress-nginx', 'create', 'serviceaccount', 'default');
    const labels = '--labels=app.kubernetes.io/component=controller';
    const created = this.kubectl('--namespace=ingress-nginx', 'run', 'controller', '--image=controller', labels);
    assert.equal(created.status, 0, created.stderr);
    return this.has('statefulset/node-set-5').then((isThere) => {
      if (isThere) this.play(join(this.folder, 'bin/minikube.state/minikube/machine/data'));
    });
  }

  /// Begins a run of the recipe, or goes on with it, and kills it when it has said so many lines. Its exit code, null if
  /// it was killed, what it has said, and its outputs.
  async bringUp(parameters = [], lines = Infinity) {
    const words = ['run', '--continue', 'recipes/kaleido/cluster', ...parameters.flatMap((one) => ['-p', one])];
    const run = start([runbook, ...words], this.options);
    run.child.stderr.on('data', () => run.stderr.split('\n').length > lines && run.child.kill('SIGKILL'));
    const { code, stdout, stderr } = await run.ended;
    return { code, said: stderr, outputs: Object.fromEntries(stdout.split('\n').map((line) => line.split(': '))) };
  }

  async ask(number, method, ...params) {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    return (await (await fetch(`http://127.0.0.1:${this.ports[number - 1]}`, { method: 'POST', body })).json()).result;
  }
}

/// Runs a pod's start script with its volumes under `root`, and with a geth that only prints its arguments.
/// Returns a function that gives the argument after a flag.
function runStartScript(project, { containers: [container], volumes }, root) {
  for (const { name, mountPath } of container.volumeMounts) {
    const { secret, configMap } = volumes.find((volume) => volume.name === name);
    mkdirSync(join(root, mountPath), { recursive: true });
    if (!secret && !configMap) continue;
    const { data } = project.object(secret ? `secret/${secret.secretName}` : `configmap/${configMap.name}`);
    for (const [file, content] of Object.entries(data)) {
      writeFileSync(join(root, mountPath, file), content, secret ? 'base64' : 'utf8');
    }
  }
  writeFileSync(join(root, 'geth'), `#!/bin/sh\nprintf '%s\\n' "$@"\n`, { mode: 0o755 });
  const env = { ...Object.fromEntries(container.env.map(({ name, value }) => [name, value])), PATH: `${root}:${process.env.PATH}` };
  const script = container.command.at(-1).replace(/(?<=[\s<>])\//g, `${root}/`);
  const printed = execFileSync('sh', ['-c', script], { env, encoding: 'utf8' }).split('\n');
  return (flag) => printed.find((_, index) => printed[index - 1] === flag);
}

/// Writes the directories of the fake nodes from the files that each pod's start script passes to geth.
export function writeNodes(project, folder) {
  for (const number of numbers) {
    const pod = project.object(`statefulset/node-${number}`).spec.template.spec;
    const argument = runStartScript(project, pod, join(folder, `pod-${number}`));
    const keystore = join(argument('--datadir'), 'keystore');
    const account = argument('--unlock').slice(2).toLowerCase();
    const files = {
      'genesis.json': argument('init'),
      'static-nodes.json': join(argument('--datadir'), 'static-nodes.json'),
      nodekey: argument('--nodekey'),
      'passwords.txt': argument('--password'),
      [`keystore/UTC--2026-01-01T00-00-00.0Z--${account}`]: join(keystore, readdirSync(keystore)[0]),
    };
    const node = join(folder, `qdata_${number}/ethereum`);
    mkdirSync(join(node, 'keystore'), { recursive: true });
    for (const [name, source] of Object.entries(files)) copyFileSync(source, join(node, name));
  }
}
