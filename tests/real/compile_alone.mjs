// Checks that C++ files compile without the unity build and its precompiled headers, which hide missing includes:
//   node tests/real/compile_alone.mjs BUILD FILE…
// A header is checked through the source of the same name, or else through the first source that includes it.
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { onAllCores, passes } from './lint_jobs.mjs';

const [build, ...files] = process.argv.slice(2);
const entries = JSON.parse(readFileSync(join(build, 'compile_commands.json'))).filter(({ file }) => existsSync(file));

function entryOf(path) {
  const own = entries.find(({ file }) => file === resolve(path.replace(/\.h$/, '.cc')));
  return own ?? entries.find(({ file }) => readFileSync(file, 'utf8').includes(`#include "${path}"`));
}

const selected = new Set(files.map(entryOf).filter(Boolean));
console.log(`compiling ${selected.size} files separately`);
await onAllCores(selected, ({ command, directory }) => passes('sh', ['-c', `${command} -fsyntax-only`], directory));
