// The examples, recipes and recipe tests of the released commits, from the repository's history.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';

import { top } from '../../support/project.mjs';

/** The newest first. */
export const COMMITS = ['c8d54039', '4073d7dc', '38e9010f', '9802a88', '8c30fcf', '7fbe7c6', 'b798ade', '3892a13'];

const git = (...args) => execFileSync('git', ['-C', top, ...args], { maxBuffer: 1 << 28 });

export const missingCommits = () => COMMITS.filter((commit) => git('rev-list', '-1', '--ignore-missing', commit).length === 0);

/** Unpacks a commit into the new directory `root`, and lets its examples use this checkout's anvil. */
export function unpack(commit, root) {
  fs.mkdirSync(root);
  execFileSync('tar', ['-x', '-C', root], { input: git('archive', commit, 'examples', 'recipes', 'tests') });
  fs.symlinkSync(join(top, 'examples/node_modules'), join(root, 'examples/node_modules'));
  if (commit === '3892a13') {
    // This release had no test API. The next one's test runs the same examples, and one more.
    const text = git('show', 'b798ade:examples/all_test.lua').toString();
    fs.writeFileSync(join(root, 'examples/all_test.lua'), text.replace(/.*25_own_tool.*\n/, ''));
  }
}

/** The files of an unpacked commit. All paths are relative to its root. */
export class Sources {
  /** Maps a file, a directory, or a Lua file without its extension to the files that it stands for. */
  #byName = new Map();
  #inspected = new Map();

  constructor(root) {
    this.root = root;
    const files = execFileSync('find', ['.', '-type', 'f', '-printf', '%P\\0'], { cwd: root, encoding: 'utf8' });
    for (const file of files.split('\0').filter(Boolean).sort()) {
      const names = new Set([file.replace(/\.lua$/, '')]);
      for (let path = file; path !== '.'; path = dirname(path)) names.add(path);
      for (const name of names) {
        if (!this.#byName.has(name)) this.#byName.set(name, []);
        this.#byName.get(name).push(file);
      }
    }
  }

  /** Lists the test files that need no real tool. */
  testFiles() {
    const files = ['examples', 'recipes', 'tests/recipes/children'].flatMap((name) => this.#byName.get(name) ?? []);
    return files.filter((file) => file.endsWith('_test.lua'));
  }

  /** Hashes a file and all the files that it may use, directly or not. */
  inputDigest(file) {
    const inputs = new Set([file]);
    const hash = createHash('sha256');
    for (const input of inputs) {
      if (!this.#inspected.has(input)) this.#inspected.set(input, this.#inspect(input));
      const { digest, uses } = this.#inspected.get(input);
      hash.update(`${input} ${digest}`);
      for (const used of uses) inputs.add(used);
    }
    return hash.digest('hex');
  }

  /** A Lua file may use `lib`, and every path with which one of its strings begins. */
  #inspect(file) {
    const content = fs.readFileSync(join(this.root, file));
    const digest = createHash('sha256').update(content).digest('hex');
    if (!file.endsWith('.lua')) return { digest, uses: [] };
    const names = new Set(['lib', ...(content.toString().match(/(?<=['"])[./]*\w[\w./-]*/g) ?? [])]);
    const directories = [dirname(file), dirname(dirname(file)), '.', 'recipes'];
    const paths = directories.flatMap((directory) => [...names].map((name) => join(directory, name).replace(/\/$/, '')));
    return { digest, uses: new Set(paths.flatMap((path) => this.#byName.get(path) ?? [])) };
  }
}
