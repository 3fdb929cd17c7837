// A folder in which somebody runs recipes of Teranode, with the stand-in for its program in `program`. What runs there
// ends with the test.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { install } from '../../fakes/teranode/node.mjs';
import { runbook, top } from '../../support/paths.mjs';
import { environment, killAll, start } from '../../support/processes.mjs';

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
    symlinkSync(runbook, join(this.folder, 'runbook'));
    this.environment = environment({ PATH: `${this.folder}:${process.env.PATH}`, HOME: this.folder });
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

  /// Starts a command, a line or a list of words.
  start(words) {
    return start(Array.isArray(words) ? words : words.split(' '), { cwd: this.folder, env: this.environment });
  }

  recipe(name, words = '') {
    return this.start(`runbook run ${top}recipes/teranode/${name}.lua ${words}`.trim());
  }

  /// Waits for the end of what was started, and returns what it has said.
  async ends(its, exit = 0) {
    const { code } = await its.ended;
    if (code !== exit) throw new Error(`it ended with ${code}, not ${exit}: ${its.output}`);
    return its.output;
  }

  /// Kills a command once it has printed a text. The recipe's own timeouts limit the wait.
  async killed(its, text) {
    const killIfDue = () => its.output.includes(text) && its.child.kill('SIGKILL');
    for (const stream of [its.child.stdout, its.child.stderr]) stream.on('data', killIfDue);
    killIfDue();
    await its.ended;
    if (!its.output.includes(text)) throw new Error(`it has not said "${text}": ${its.output}`);
  }
}
