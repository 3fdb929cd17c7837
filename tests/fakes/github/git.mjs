// The repositories: bare ones in FOLDER/repositories/OWNER/NAME.git, which git itself reads and writes.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

import { folder } from '../stand_in.mjs';

export const root = join(folder, 'repositories');
mkdirSync(root, { recursive: true });

/// Runs a program, and returns { code, out, error }, `out` as bytes.
export function run(program, words, { input = '', env = {} } = {}) {
  const settings = { GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1', PATH: process.env.PATH };
  const child = spawn(program, words, { env: { ...settings, ...env } });
  const said = { out: [], error: [] };
  child.stdout.on('data', (part) => said.out.push(part));
  child.stderr.on('data', (part) => said.error.push(part));
  child.stdin.on('error', () => {}); // it ended before it had read all
  child.stdin.end(input);
  return new Promise((resolve, reject) => {
    const end = (code) => resolve({ code, out: Buffer.concat(said.out), error: String(Buffer.concat(said.error)) });
    child.on('error', reject).on('close', end);
  });
}

export class Repository {
  /// The repository of that name, or undefined.
  static find(name) {
    const path = join(root, `${name}.git`);
    return /^[\w-][\w.-]*\/[\w-][\w.-]*$/.test(name) && existsSync(path) ? new Repository(name, path) : undefined;
  }

  constructor(name, path) {
    Object.assign(this, { name, path });
  }

  /// What a command of git prints, without the last line end, or undefined if it fails.
  async read(...words) {
    const { code, out } = await run('git', ['-C', this.path, ...words]);
    return code === 0 ? String(out).replace(/\n$/, '') : undefined;
  }

  /// The same, but a failure is an error.
  async git(words, options) {
    const { code, out, error } = await run('git', ['-C', this.path, ...words], options);
    if (code !== 0) throw new Error(`git ${words.join(' ')}: ${error}`);
    return String(out).trimEnd();
  }

  async bytes(sha) {
    return (await run('git', ['-C', this.path, 'cat-file', 'blob', sha])).out;
  }

  defaultBranch() {
    return this.git(['symbolic-ref', '--short', 'HEAD']);
  }

  /// The commit of a branch, or undefined.
  head(branch) {
    return this.read('rev-parse', '--verify', '--quiet', `refs/heads/${branch}`);
  }

  /// The commit that a branch, a tag or a sha names, or undefined.
  commit(ref) {
    return this.read('rev-parse', '--verify', '--quiet', `${ref}^{commit}`);
  }

  /// { mode, type, sha, path } of what is there in a commit, or undefined.
  async entry(commit, path) {
    const line = await this.read('ls-tree', '-z', commit, '--', path);
    const [, mode, type, sha] = /^(\d+) (\w+) (\w+)\t/.exec(line ?? '') ?? [];
    return type && { mode, type, sha, path };
  }

  /// Moves a branch on, and returns whether it was still at `from`.
  async move(branch, from, to) {
    const zero = '0'.repeat(40);
    return (await this.read('update-ref', `refs/heads/${branch}`, to, from ?? zero)) !== undefined;
  }
}
