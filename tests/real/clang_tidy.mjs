// Runs clang-tidy on the given C++ files: node tests/real/clang_tidy.mjs BUILD STAMPS FILE…
// Most of its time goes into library headers, so the sources of one directory are checked as one translation unit.
// A unit that has passed leaves a stamp in STAMPS, and is skipped until one of its files or .clang-tidy changes.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const [build, stamps, ...files] = process.argv.slice(2);
const commands = JSON.parse(readFileSync(join(build, 'compile_commands.json')));

/** The definitions and include paths of all these sources, which may belong to different targets. */
function flagsOf(sources) {
  const own = commands.filter(({ file }) => sources.some((source) => resolve(source) === file));
  const flags = own.flatMap(({ command }) => command.match(/(?<= )(-[DI]|-isystem )\S+/g));
  const arguments_ = [...new Set(flags)].flatMap((flag) => flag.replaceAll('\\"', '"').split(' '));
  return ['-std=c++20', '-w', ...arguments_];
}

async function check(directory) {
  const own = files.filter((file) => dirname(file) === directory);
  const content = ['.clang-tidy', ...own].map((file) => readFileSync(file));
  const stamp = join(stamps, createHash('sha256').update(Buffer.concat(content)).digest('hex'));
  if (existsSync(stamp)) return;
  const sources = own.filter((file) => file.endsWith('.cc'));
  const unit = join(build, `tidy-${directory.replaceAll('/', '-')}.cc`);
  writeFileSync(unit, sources.map((file) => `#include "${resolve(file)}"  // NOLINT\n`).join(''));
  const options = ['--quiet', '--config-file=.clang-tidy', `--header-filter=/(${files.join('|')})$`];
  const [error, output] = await new Promise((done) => {
    execFile('clang-tidy-14', [...options, unit, '--', ...flagsOf(sources)], { maxBuffer: 1 << 26 }, (...result) => done(result));
  });
  if (error) {
    console.log(output || error.message);
    process.exitCode = 1;
  } else {
    writeFileSync(stamp, '');
  }
}

mkdirSync(stamps, { recursive: true });
const queue = [...new Set(files.filter((file) => file.endsWith('.cc')).map((file) => dirname(file)))];
await Promise.all(
  cpus().map(async () => {
    while (queue.length > 0) await check(queue.shift());
  }),
);
