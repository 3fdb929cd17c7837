// An emulated arm64 machine with Debian's kernel and the program of build.sh. Its file system is in memory.
import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';

import { start } from '../../support/processes.mjs';
import { cache, Project, top } from '../../support/project.mjs';
import { waitForServer, waitUntil } from '../../support/wait.mjs';

const tools = join(cache, 'debian/arm64_machine');
const program = join(top, 'build/arm64/runbook');

/** The address at which QEMU shows the host's loopback interface. */
const HOST = '10.0.2.2';

export class Guest {
  #files;
  #qemu;

  /** Boots a machine that ends with test `t`. */
  static async boot(t) {
    assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'run this test in a network namespace that has only loopback');
    const guest = new Guest();
    const files = (guest.#files = new Project(t, { TOOLS: tools, TOP: top, PROGRAM: program }));
    await files.sh(`
      cp -a "$TOOLS/guest" root
      (cd "$TOOLS/kernel" && find lib -name 'virtio*.ko' -o -name '*failover.ko' | tar -cT -) | tar -xC root
      install "$TOP/tests/real/arm64/init.sh" root/init
      install "$PROGRAM" root/bin/runbook
      (cd root && find . | "$TOOLS/bin/busybox" cpio -o -H newc) >initrd
      truncate -s 256M transfer.tar`);
    const command = `LD_LIBRARY_PATH=$TOOLS/usr/lib/x86_64-linux-gnu:$TOOLS/lib/x86_64-linux-gnu \
      exec setpriv --pdeathsig KILL "$TOOLS/usr/bin/qemu-system-aarch64" -machine virt -cpu neoverse-n1 -smp 2 -m 2G \
      -nodefaults -display none -serial stdio -no-reboot -kernel "$TOOLS"/kernel/boot/vmlinuz-* -initrd initrd \
      -append 'quiet panic=-1 cryptomgr.notests' -netdev user,id=net -device virtio-net-device,netdev=net \
      -drive if=none,id=transfer,format=raw,file=transfer.tar -device virtio-blk-device,drive=transfer`;
    guest.#qemu = start(['sh', '-c', command], { cwd: files.root, env: files.env, stdio: 'pipe' });
    files.defer(() => guest.#qemu.child.kill() && guest.#qemu.ended);
    await waitForServer(guest.#qemu, () => guest.#qemu.stdout.includes('guest is ready\n'), { seconds: 600 });
    return guest;
  }

  /** Runs one line of shell, which must end with this exit code, and returns both output streams. */
  async sh(command, expected = 0) {
    const offset = this.#qemu.stdout.length;
    this.#qemu.child.stdin.write(`${command}\n`);
    const result = () => /^([^]*)guest exit code: (\d+)\n/.exec(this.#qemu.stdout.slice(offset));
    const [, output, code] = await waitUntil(result, { process: this.#qemu, seconds: 600, every: 0.1 });
    assert.equal(Number(code), expected, `${command} exited with ${code}:\n${output}`);
    return output;
  }

  /** Makes a loopback URL of the host work in the guest. */
  async forward(url) {
    const { port } = new URL(url);
    await this.sh(`nc -ll -p ${port} -e nc ${HOST} ${port} & until netstat -ltn | grep -q ':${port} '; do sleep 0.1; done`);
  }

  /** Replaces the guest's directory with the host's directory of the same path. */
  async upload(directory) {
    await this.#files.sh(`tar -cC '${directory}' . 1<>transfer.tar`);
    await this.sh(`rm -rf '${directory}'; mkdir -p '${directory}'; tar -xf /dev/vda -C '${directory}'`);
  }

  /** The reverse of `upload`. */
  async download(directory) {
    await this.sh(`tar -cf /dev/vda -C '${directory}' .; sync`);
    await this.#files.sh(`find '${directory}' -mindepth 1 -delete; tar -xf transfer.tar -C '${directory}'`);
  }
}
