// What the programs have in common that make git repositories: settings as NAME=VALUE, and files with places to fill in.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));

export function fail(text) {
  console.error(text);
  process.exit(2);
}

/// FOLDER [NAME=VALUE]… of the command line: { folder, settings }, with `known` for what it does not say.
export function readArguments(known) {
  const [folder, ...words] = process.argv.slice(2);
  if (!folder || folder.includes('=')) fail(`usage: node ${process.argv[1]} FOLDER [NAME=VALUE]…`);
  const settings = { ...known };
  for (const word of words) {
    const [, name, value] = /^(\w+)=(.*)$/s.exec(word) ?? [];
    if (!(name in known)) fail(`${word}: a setting is NAME=VALUE, with a name of ${Object.keys(known).join(' ')}`);
    settings[name] = value;
  }
  return { folder, settings };
}

export class Checkout {
  constructor(folder) {
    this.folder = folder;
  }

  /// All files of a folder beside this one.
  copy(name) {
    cpSync(join(here, name), this.folder, { recursive: true });
  }

  read(name) {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  write(name, text, mode) {
    mkdirSync(dirname(join(this.folder, name)), { recursive: true });
    writeFileSync(join(this.folder, name), text, { mode });
  }

  /// Each @name@ in a file becomes the value of that name.
  fill(name, values) {
    this.write(
      name,
      this.read(name).replace(/@([a-z_]+)@/g, (_, key) => values[key]),
    );
  }

  /// Everything that is there, but for what it ignores.
  commit(message) {
    const git = (...words) =>
      execFileSync('git', ['-C', this.folder, '-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', ...words]);
    if (!existsSync(join(this.folder, '.git'))) git('init', '--quiet', '--initial-branch=master');
    git('add', '.');
    git('commit', '--quiet', `--message=${message}`);
  }
}
