// Shared by the tests of stdin_file and stdout_file.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

const ALL_BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const DATA = Buffer.alloc(1_500_000, Buffer.concat([Buffer.from('CONTENT\r\nrunbook-output\nrunbook-end\n'), ALL_BYTES]));

/** A shell command that creates the file `held`, and waits for the file `released`. */
export const HOLD = 'touch held; while [ -e held ] && [ ! -e released ]; do sleep 0.05; done';

/** Writes r.lua, and the binary file `in`. */
export function writeRecipe(project, source) {
  const modules = ['fs', 'process', 'ssh', 'kubectl', 'docker'].filter((name) => source.includes(`${name}.`));
  project.write('r.lua', `${modules.map((name) => `local ${name} = require '${name}'`).join(' ')}\n${source}\n`);
  project.write('in', DATA);
}

export function assertCopied(project, name) {
  assert.ok(readFileSync(project.path(name)).equals(DATA), `${name} differs from the input`);
}
