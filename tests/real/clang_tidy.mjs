// Runs clang-tidy on the given C++ files: node tests/real/clang_tidy.mjs BUILD STAMPS FILE…
// Most of its time goes into library headers, so the files of one directory are checked as one translation unit.
// A file that has passed leaves a stamp in STAMPS, and is skipped until the file or .clang-tidy changes.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { dirname, join, resolve } from 'node:path';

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
  const unit = join(build, `tidy-${directory.replaceAll('/', '-')}.cc`);
  writeFileSync(unit, own.map((file) => `#include "${resolve(file)}"  // NOLINT\n`).join(''));
  const options = ['--quiet', '--config-file=.clang-tidy', `--header-filter=/(${own.join('|')})$`];
  const [error, output] = await new Promise((done) => {
    execFile('clang-tidy-14', [...options, unit, '--', ...flagsOf(directory)], { maxBuffer: 1 << 26 }, (...result) => done(result));
  });
  if (error) {
    console.log(output || error.message);
    process.exitCode = 1;
  } else {
    for (const file of own) writeFileSync(stampOf(file), '');
  }
}

console.log(`clang-tidy: ${changed.length} of ${files.length} files to check`);
mkdirSync(stamps, { recursive: true });
const queue = [...new Set(changed.map((file) => dirname(file)))];
await Promise.all(
  cpus().map(async () => {
    while (queue.length > 0) await check(queue.shift());
  }),
);
