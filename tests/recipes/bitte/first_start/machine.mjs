// A machine with systemd, sshd and an empty nix store, on the bridge of run.sh.
import { strict as assert } from 'node:assert';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from '../../../support/paths.mjs';
import { environment, start } from '../../../support/processes.mjs';
import { waitForServer } from '../../../support/wait.mjs';

export const programs = '/run/bitte/programs';

export class Machine {
  /// `variables` contains the machine's AWS settings.
  constructor(site, name, address, variables) {
    Object.assign(this, { site, name, address });
    const { PATH, NIX_FOLDER } = site.env;
    this.env = environment({ PATH, NIX_FOLDER, HOME: '/', CHECKPOINT_DISABLE: '1', SOPS_DISABLE_VERSION_CHECK: '1', ...variables });
  }

  async boot(publicKey) {
    const { site, name, address } = this;
    const folder = mkdtempSync(join(site.folder, `${name}-`));
    const shared = [programs, cache, site.cloud, '/etc/alternatives'].join(' ');
    this.host = site.start('env', `SHARED_FOLDERS=${shared}`, 'sh', join(top, 'tests/real/systemd_host.sh'), folder);
    await waitForServer(this.host, () => existsSync(join(folder, 'ready')));
    this.pid = readFileSync(join(folder, 'pid'), 'utf8').trim();

    // As on EC2, a replacement keeps the MAC address of the network interface.
    const mac = `02:00:${address.split('.').map((byte) => Number(byte).toString(16)).join(':')}`;
    await site.must(`ip link add veth${this.pid} up master vpc type veth peer name ens5 address ${mac} netns ${this.pid}`);
    await this.run(readFileSync(new URL('first_boot.sh', import.meta.url), 'utf8'), name, address, publicKey);
  }

  /// Runs a shell script that must succeed, and returns its output.
  async run(script, ...args) {
    const argv = ['nsenter', '--all', '--target', this.pid, 'sh', '-ec', script, 'sh', ...args];
    const { code, stdout, output } = await start(argv, { env: this.env }).ended;
    assert.equal(code, 0, `${this.name}: ${script}\n${output}`);
    return stdout.trim();
  }

  /// The last log lines of the units that have failed or are still starting.
  describe() {
    return this.run(`for unit in $(systemctl list-units --state failed,activating --plain --no-legend | cut -d ' ' -f 1); do
      journalctl --unit "$unit" --lines 12
    done`);
  }

  async powerOff() {
    this.host.child.kill();
    await this.host.ended;
  }
}
