// Runs clang-tidy on the given C++ files: node tests/real/clang_tidy.mjs BUILD STAMPS FILE…
// Most of its time goes into library headers, so the files of one directory are checked as one translation unit.
// A file that has passed leaves a stamp in STAMPS, and is skipped until the file or .clang-tidy changes.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { onAllCores, passes } from './lint_jobs.mjs';

const [build, stamps, ...files] = process.argv.slice(2);
const commands = JSON.parse(readFileSync(join(build, 'compile_commands.json')));

/** The definitions and include paths of a directory's sources, which may belong to different targets. */
function flagsOf(directory) {
  const own = commands.filter(({ file }) => file.startsWith(`${resolve(directory)}/`));
  if (own.length === 0) return flagsOf(dirname(directory)); // the fuzzers are not part of this build
  const flags = own.flatMap(({ command }) => command.match(/(?<= )(-[DI]|-isystem )\S+/g));
  const arguments_ = [...new Set(flags)].flatMap((flag) => flag.replaceAll('\\"', '"').split(' '));
  return ['-std=c++20', '-w', ...arguments_];
}

function stampOf(file) {
  return join(stamps, createHash('sha256').update(readFileSync('.clang-tidy')).update(readFileSync(file)).digest('hex'));
}

const changed = files.filter((file) => !existsSync(stampOf(file)));

async function check(directory) {
  const own = changed.filter((file) => dirname(file) === directory);
  // The static analyzer follows included sources only if the name of the unit contains "UnifiedSource".
  const unit = join(build, `UnifiedSource-${directory.replaceAll('/', '-')}.cc`);
  writeFileSync(unit, own.map((file) => `#include "${resolve(file)}"  // NOLINT\n`).join(''));
  const options = ['--quiet', '--config-file=.clang-tidy', `--header-filter=/(${own.join('|')})$`];
  // The analyzer does not construct a coroutine's promise, so it reports every co_await as a use of uninitialized memory.
  if (own.some((file) => readFileSync(file, 'utf8').includes('co_await'))) options.push('--checks=-clang-analyzer-core.CallAndMessage');
  if (await passes('clang-tidy-14', [...options, unit, '--', ...flagsOf(directory)])) {
    for (const file of own) writeFileSync(stampOf(file), '');
  }
}

console.log(`clang-tidy: ${changed.length} of ${files.length} files to check`);
mkdirSync(stamps, { recursive: true });
await onAllCores(new Set(changed.map((file) => dirname(file))), check);
