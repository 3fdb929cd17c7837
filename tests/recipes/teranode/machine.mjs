// A folder in which somebody runs recipes of Teranode, with the stand-in for its program in `program`. What runs there
// ends with the test.
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { install } from '../../fakes/teranode/node.mjs';
import { killAll } from '../../support/processes.mjs';

export const top = fileURLToPath(new URL('../../..', import.meta.url));

/// The ranges that contain the ports of a node, before the offset is added.
const PORT_RANGES = [[8000, 8099], [8833, 8892], [9091, 9115], [9292, 9292], [9904, 9908]];

/// Returns a port offset for three nodes that avoids all listening sockets, and the ports that the kernel assigns.
function unusedOffset() {
  const listening = execFileSync('ss', ['-Hltn'], { encoding: 'utf8' }).match(/(?<=:)\d+(?= )/g) ?? [];
  const isUsed = (offset) => listening.some((port) => PORT_RANGES.some(([low, high]) => port - offset >= low && port - offset <= high));
  const offsets = Array.from({ length: 580 }, (_, index) => 12000 + 10 * index);
  const unused = offsets.filter((offset) => ![offset, offset + 2000, offset + 4000].some(isUsed));
  return unused[process.pid % unused.length];
}

/// Returns the files below a directory that contain a text.
export function filesWith(folder, text) {
  const entries = readdirSync(folder, { withFileTypes: true, recursive: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.path, entry.name));
  return files.filter((file) => readFileSync(file).includes(text));
}

export class Machine {
  /// `values` stay with the program: its version, or faults.
  constructor(t, ...values) {
    this.folder = mkdtempSync(join(tmpdir(), 'teranode-'));
    install(join(this.folder, 'program'), ...values);
    symlinkSync(process.env.RUNBOOK_BINARY ?? join(top, 'build/runbook'), join(this.folder, 'runbook'));
    this.environment = { PATH: `${this.folder}:${process.env.PATH}`, HOME: this.folder };
    this.ports = unusedOffset();
    t.after(() => {
      killAll(() => this.processes());
      rmSync(this.folder, { recursive: true, maxRetries: 5 });
    });
  }

  /// The processes that have this folder as their HOME, and these words in their command line.
  processes(words = '') {
    return readdirSync('/proc').filter((pid) => {
      try {
        const read = (name) => ` ${readFileSync(`/proc/${pid}/${name}`, 'utf8')}`.replaceAll('\0', ' ');
        return read('environ').includes(` HOME=${this.folder} `) && read('cmdline').includes(words);
      } catch {
        return false; // it has ended
      }
    });
  }

  /// Starts a command, a line or a list of words, and returns { child, out, ended }.
  start(words) {
    const [program, ...rest] = Array.isArray(words) ? words : words.split(' ');
    const child = spawn(program, rest, { cwd: this.folder, env: this.environment });
    const its = { child, out: '', ended: new Promise((resolve) => child.on('close', resolve)) };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (its.out += text));
    return its;
  }

  recipe(name, words = '') {
    return this.start(`runbook run ${top}recipes/teranode/${name}.lua ${words}`.trim());
  }

  /// Waits for the end of what was started, and returns what it has said.
  async ends(its, exit = 0) {
    const code = await its.ended;
    if (code !== exit) throw new Error(`it ended with ${code}, not ${exit}: ${its.out}`);
    return its.out;
  }

  /// Kills a command once it has printed a text. The recipe's own timeouts limit the wait.
  async killed(its, text) {
    while (!its.out.includes(text) && its.child.exitCode === null && its.child.signalCode === null) await sleep(20);
    its.child.kill('SIGKILL');
    await its.ended;
    if (!its.out.includes(text)) throw new Error(`it has not said "${text}": ${its.out}`);
  }
}
