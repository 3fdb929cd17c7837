// Checks that C++ files compile without the unity build and its precompiled headers, which hide missing includes:
//   node tests/real/compile_alone.mjs BUILD FILE…
// A header is checked through the source of the same name, or else through the first source that includes it.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { onAllCores, passes } from './lint_jobs.mjs';

const [build, ...files] = process.argv.slice(2);
const entries = JSON.parse(readFileSync(join(build, 'compile_commands.json'))).filter(({ file }) => existsSync(file));

function entryOf(path) {
  const own = entries.find(({ file }) => file === resolve(path.replace(/\.h$/, '.cc')));
  return own ?? entries.find(({ file }) => readFileSync(file, 'utf8').includes(`#include "${path}"`));
}

// These headers take most of the time. A file gets the first set that it includes anyway, which hides no missing include.
const PRECOMPILED = [
  ['engine/io/loop.h', 'engine/journal/journal.h'],
  ['engine/io/loop.h', 'engine/base/json.h'],
  ['engine/journal/run_state.h'],
  ['engine/base/json.h'],
];
const compilations = new Map();

async function check({ command, directory, file }) {
  const compile = (...args) => passes('sh', ['-c', `${command.replace(/ -o .*/, '')} -Og -g0 "$@"`, 'sh', ...args], directory);
  const dependencies = resolve(build, `${file.replaceAll('/', '-')}.d`);
  if (!(await compile('-MM', '-MF', dependencies, file))) return;
  const included = readFileSync(dependencies, 'utf8');
  const index = PRECOMPILED.findIndex((set) => set.every((name) => included.includes(name)));
  const header = resolve(build, `common${index}.h`);
  if (!compilations.has(header)) {
    writeFileSync(header, (PRECOMPILED[index] ?? []).map((name) => `#include "${name}"\n`).join(''));
    compilations.set(header, compile('-x', 'c++-header', header));
  }
  // If this file's options do not suit the precompiled header, g++ reads its text instead.
  if (await compilations.get(header)) await compile('-fsyntax-only', '-include', header, file);
}

const selected = new Set(files.map(entryOf).filter(Boolean));
console.log(`compiling ${selected.size} files separately`);
await onAllCores(selected, check);
