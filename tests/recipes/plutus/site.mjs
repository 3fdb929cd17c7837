// What the tests of recipes/plutus have around them: plutus-ops and its upstream projects on a GitHub of their own, a real
// nomad, and the proxy by which everybody reaches the jobs. As root, in a network and with mounts of its own (README.md).
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { answerFor } from '../../fakes/https_names.mjs';
import { Started } from '../../fakes/started.mjs';
import { cache, runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer } from '../../support/wait.mjs';

const owner = 'input-output-hk';

export class Site {
  /// Ends with the test `t`. `settings` are those of tests/fakes/bitte/plutus.mjs, `projects` variants of upstream.mjs by name.
  static async begin(t, { settings = {}, projects = {}, told = {} } = {}) {
    const site = new Site();
    site.folder = mkdtempSync(join(tmpdir(), 'plutus-'));
    site.running = [];
    t.after(() => site.end());
    site.github = await Started.begin(t, 'github/github.mjs', told);
    site.env = environment({
      ...site.github.environment,
      HOME: site.folder,
      PATH: `${cache}/bin:${process.env.PATH}`,
    });
    site.publish('plutus-ops', 'plutus.mjs', { program: join(top, 'tests/fakes/bitte/task.mjs'), ...settings });
    for (const [name, variant] of Object.entries(projects)) site.publish(name, 'upstream.mjs', { variant });
    cpSync(join(top, 'recipes/plutus'), join(site.folder, 'recipes'), { recursive: true });
    return site;
  }

  async end() {
    for (const { child } of this.running) child.kill('SIGTERM');
    await Promise.all(this.running.map(({ ended }) => ended));
    rmSync(this.folder, { recursive: true, force: true });
  }

  must(words, cwd = this.folder) {
    const { status, stdout, stderr } = spawnSync(words[0], words.slice(1), { cwd, env: this.env, encoding: 'utf8' });
    assert.equal(status, 0, `${words.join(' ')}\n${stdout}${stderr}`);
    return stdout;
  }

  /// A checkout, and its repository on GitHub.
  publish(name, program, settings) {
    const words = Object.entries(settings).map((pair) => pair.join('='));
    this.must([process.execPath, join(top, 'tests/fakes/bitte', program), join(this.folder, name), ...words]);
    this.must(['git', 'clone', '--quiet', '--bare', name, this.bare(name)]);
    this.must(['git', '-C', name, 'remote', 'add', 'origin', `git@github.com:${owner}/${name}.git`]);
  }

  /// The directory in which the fake GitHub keeps a repository.
  bare(name) {
    return join(this.github.folder, 'repositories', owner, `${name}.git`);
  }

  /// Updates a checkout, replaces the text of a file by `change(text)`, and pushes the commit.
  push(name, path, change) {
    this.must(['git', '-C', name, 'pull', '--quiet', '--ff-only', 'origin', 'HEAD']);
    this.write(join(name, path), change(this.read(join(name, path))));
    this.must(['git', '-C', name, 'commit', '--quiet', '--all', `--message=Change ${path}`]);
    this.must(['git', '-C', name, 'push', '--quiet', 'origin', 'HEAD']);
  }

  /// A file on a branch of GitHub.
  show(name, path, branch = 'HEAD') {
    return this.must(['git', '-C', this.bare(name), 'show', `${branch}:${path}`]);
  }

  /// What GitHub has now, in a folder of its own.
  clone(name) {
    const folder = mkdtempSync(join(this.folder, 'clone-'));
    this.must(['git', 'clone', '--quiet', `https://github.com/${owner}/${name}`, folder]);
    return folder;
  }

  start(words, env = {}) {
    const started = start(words, { cwd: this.folder, env: { ...this.env, ...env } });
    this.running.push(started);
    return started;
  }

  runbook(...words) {
    return this.start([runbook, ...words, '--output', 'plain']);
  }

  /// Runs a recipe to its end.
  run(recipe, params = {}, ...more) {
    const given = Object.entries(params).flatMap(([name, value]) => ['-p', `${name}=${value}`]);
    return this.runbook('run', `recipes/${recipe}.lua`, '-p', 'ops=plutus-ops', ...given, ...more).ended;
  }

  /// Starts a server of tests/real, and returns its address.
  async serve(script, env) {
    const folder = join(this.folder, script);
    const server = this.start(['sh', join(top, 'tests/real', `${script}.sh`), folder], env);
    await waitForServer(server, () => existsSync(join(folder, 'ready')), { seconds: 600 });
    return readFileSync(join(folder, 'address'), 'utf8').trim();
  }

  async startNomad() {
    this.env.NOMAD_ADDR = await this.serve('nomad_agent');
  }

  /// core-1 of the cluster, which has run for long and whose secrets it can read: its address. ssh logs in there.
  async startCore() {
    const key = this.must(['age-keygen']);
    this.env.SOPS_AGE_KEY = /^AGE-SECRET-KEY-\w+$/m.exec(key)[0];
    const recipient = /public key: (\w+)/.exec(key)[1];
    const own = { ca: 'CA', cert: 'certificate', key: 'key', full: 'chain' };
    for (const [name, secrets] of Object.entries({ cert: own, 'consul-core': { encrypt: 'a' }, nomad: { server: {} } })) {
      this.write(`plutus-ops/encrypted/${name}.json`, JSON.stringify(secrets));
      this.must(['sops', '--encrypt', '--in-place', '--age', recipient, `encrypted/${name}.json`], join(this.folder, 'plutus-ops'));
    }
    for (const words of ['add .', 'commit --quiet --message=Secrets', 'push --quiet origin HEAD'])
      this.must(['git', '-C', 'plutus-ops', ...words.split(' ')]);

    const cloud = join(this.folder, 'cloud');
    this.must(['sh', join(top, 'tests/fakes/bitte/cloud.sh'), cloud]);
    const machines = this.start([process.execPath, join(top, 'tests/fakes/bitte/machines.mjs'), cloud, 'core-1']);
    const ready = () => /^ready core-1 (\S+)$/m.exec(this.read('cloud/history'))?.[1];
    const address = await waitForServer(machines, ready, { seconds: 600, retryOn: Error });
    this.write('known_hosts', this.must(['ssh-keyscan', address]));
    const known = `GlobalKnownHostsFile ${this.folder}/known_hosts`;
    this.write('ssh_config', `Host ${address}\n  IdentityFile ${cloud}/key\n  ${known}\n`);
    this.must(['mount', '--bind', 'ssh_config', '/etc/ssh/ssh_config']);
    return address;
  }

  async nomad(path, options) {
    const answer = await fetch(`${this.env.NOMAD_ADDR}${path}`, options);
    return answer.json();
  }

  /// Leads https://NAME to the job that says so in its tags. This machine trusts it for `names`.
  async startProxy(t, names) {
    await answerFor(t, this.folder, names, async (asked, answer) => {
      const port = await this.portOf(asked.headers.host);
      if (!port) return answer.writeHead(404).end('404 page not found\n');
      const onward = request({ port, path: asked.url }, (reply) => reply.pipe(answer.writeHead(reply.statusCode)));
      return onward.on('error', () => answer.writeHead(502).end()).end();
    });
  }

  async portOf(host) {
    for (const { ID, Namespace } of await this.nomad('/v1/jobs?namespace=*')) {
      const { TaskGroups } = await this.nomad(`/v1/job/${ID}?namespace=${Namespace}`);
      for (const { Networks, Services } of TaskGroups) {
        const has = Services?.some(({ Tags }) => Tags.some((tag) => tag.includes(`\`${host}\``)));
        if (has) return Networks[0].ReservedPorts[0].Value;
      }
    }
    return undefined;
  }

  write(path, text) {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), text);
  }

  read(path) {
    return readFileSync(join(this.folder, path), 'utf8');
  }
}
