// Checks that C++ files compile without the unity build and its precompiled headers, which hide missing includes:
//   node tests/real/compile_alone.mjs BUILD STAMPS FILE…
// A header is checked through the source of the same name, or else through the first source that includes it.
// A file that has passed leaves a stamp in STAMPS, and is skipped until it, its options or one of the project's headers in it changes.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { onAllCores, passes } from './lint_jobs.mjs';

const [build, stamps, ...files] = process.argv.slice(2);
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

/** `rule` is the Make rule that lists the source and its headers. */
function stampOf(command, rule) {
  const hash = createHash('sha256').update(command.replaceAll(process.cwd(), ''));
  for (const path of rule.match(/(?<= )\/(\\ |\S)+/g)) hash.update(readFileSync(path.replaceAll('\\ ', ' ')));
  return join(stamps, hash.digest('hex'));
}

async function check({ command, directory, file }) {
  const compile = (...args) => passes('sh', ['-c', `${command.replace(/ -o .*/, '')} -Og -g0 "$@"`, 'sh', ...args], directory);
  const dependencies = resolve(build, `${file.replaceAll('/', '-')}.d`);
  if (!(await compile('-MM', '-MF', dependencies, file))) return;
  const included = readFileSync(dependencies, 'utf8');
  const stamp = stampOf(command, included);
  if (existsSync(stamp)) return;
  const index = PRECOMPILED.findIndex((set) => set.every((name) => included.includes(name)));
  const header = resolve(build, `common${index}.h`);
  if (!compilations.has(header)) {
    writeFileSync(header, (PRECOMPILED[index] ?? []).map((name) => `#include "${name}"\n`).join(''));
    compilations.set(header, compile('-x', 'c++-header', header));
  }
  // If this file's options do not suit the precompiled header, g++ reads its text instead.
  if ((await compilations.get(header)) && (await compile('-fsyntax-only', '-include', header, file))) writeFileSync(stamp, '');
}

const selected = new Set(files.map(entryOf).filter(Boolean));
console.log(`compiling ${selected.size} files separately`);
mkdirSync(stamps, { recursive: true });
await onAllCores(selected, check);
