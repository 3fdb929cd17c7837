// For cluster_test.mjs: a cloud and a repository in a folder of their own, and what runs beside them.
import { strict as assert } from 'node:assert';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { cache } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer } from '../../support/wait.mjs';

export const here = dirname(fileURLToPath(import.meta.url));

export class Site {
  /// `script` makes the repository, with `settings`. Ends with the test `t`.
  static async make(t, settings = {}, { terraform = 'terraform-0.12', script = 'repository.mjs', environment: variables } = {}) {
    const site = new Site();
    site.folder = mkdtempSync(join(tmpdir(), 'bitte-'));
    site.running = [];
    t.after(() => site.end());
    site.cloud = join(site.folder, 'cloud');
    site.repository = join(site.folder, 'infra-ops');
    site.env = environment({
      HOME: site.folder,
      PATH: `${site.cloud}/bin:${cache}/bin:${process.env.PATH}`,
      TF_CLI_ARGS: '-no-color',
      BITTE_CLUSTER: 'infra-production',
      ...variables,
    });
    await site.must(
      `HOME=${process.env.HOME} sh ${here}/cloud.sh ${site.cloud} ${cache}/bin/${terraform}`,
      site.folder,
    );
    const words = Object.entries({ programs: `${site.cloud}/bin`, ...settings }).map((pair) => pair.join('='));
    await site.must(`${process.execPath} ${here}/${script} ${site.repository} ${words.join(' ')}`, site.folder);
    return site;
  }

  async end() {
    for (const { child } of this.running) child.kill('SIGTERM');
    await Promise.all(this.running.map(({ ended }) => ended));
    await this.run('chmod -R u+w .', this.folder);
    rmSync(this.folder, { recursive: true, force: true });
  }

  /// A program that runs until the test ends, or is killed.
  start(...words) {
    const server = start(['setpriv', '--pdeathsig', 'TERM', ...words], {
      cwd: this.folder,
      env: this.env,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    this.running.push(server);
    return server;
  }

  /// A real nomad, which `run` and new machines know.
  async startNomad() {
    const nomad = this.start('sh', join(here, '../../real/nomad_agent.sh'), join(this.folder, 'nomad'));
    await waitForServer(nomad, () => existsSync(join(this.folder, 'nomad/ready')), { seconds: 600 });
    this.env.NOMAD_ADDR = readFileSync(join(this.folder, 'nomad/address'), 'utf8').trim();
  }

  /// A line of shell in the repository: { exit, out, err }.
  async run(line, cwd = this.repository) {
    const { code, stdout, stderr } = await start(['bash', '-c', line], { cwd, env: this.env }).ended;
    return { exit: code, out: stdout, err: stderr };
  }

  /// What it prints, if it ends well.
  async must(line, cwd) {
    const { exit, out, err } = await this.run(line, cwd);
    assert.equal(exit, 0, `${line}\n${out}${err}`);
    return out;
  }

  async eval(what, ...more) {
    return JSON.parse(await this.must(`nix eval --json '.#${what}' ${more.join(' ')}`));
  }

  read(name) {
    return readFileSync(join(this.repository, name), 'utf8');
  }
  write(name, value) {
    writeFileSync(join(this.repository, name), typeof value === 'string' ? value : JSON.stringify(value));
  }
  tell(told) {
    writeFileSync(join(this.cloud, 'told.json'), JSON.stringify(told));
  }
  history(pattern) {
    const path = join(this.cloud, 'history');
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
    return lines.filter((line) => pattern.test(line));
  }

  /// Has terraform work on a workspace, with its state in a file of its own.
  async choose(workspace) {
    this.write('backend_override.tf.json', { terraform: { backend: { local: { path: `state.${workspace}` } } } });
    await this.must(
      `nix run .#clusters.infra-production.tf.${workspace}.config && rm -rf .terraform && terraform init -input=false`,
    );
  }
  apply(workspace) {
    return this.run(
      `terraform plan -input=false -out ${workspace}.plan && terraform apply -input=false ${workspace}.plan`,
    );
  }

  /// Machines are not provisioned by terraform.
  skipProvisioners() {
    const { aws_instance: machines } = JSON.parse(this.read('config.tf.json')).resource;
    const nothing = { provisioner: [{ 'local-exec': { command: 'true' } }] };
    this.write('provisioner_override.tf.json', {
      resource: { aws_instance: Object.fromEntries(Object.keys(machines).map((name) => [name, nothing])) },
    });
  }
}
