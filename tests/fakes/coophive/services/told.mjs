// What the file beside a stand-in tells it, and the misbehaviour that all of them know (README.md).
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

/// The program as it was called, and its arguments.
export const [, , place, ...words] = process.argv;

const file = `${place}.json`;

export function told() {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
}

/// Writes it whole or not at all.
export function replace(path, value) {
  writeFileSync(`${path}.${process.pid}`, JSON.stringify(value));
  renameSync(`${path}.${process.pid}`, path);
}

export const seconds = (count) => new Promise((resolve) => setTimeout(resolve, count * 1000));

/// Lives, and does nothing more.
export function hang() {
  setInterval(() => {}, 1 << 30);
  return new Promise(() => {});
}

export function die(text, code = 1) {
  console.error(text);
  process.exit(code);
}

/// Misbehaves as a part is told to, and returns what else it was told.
export async function begin(part) {
  const all = told();
  const own = all[part] ?? {};
  if (own.times === 0) return {};
  if (own.times) {
    own.times--;
    replace(file, all);
  }
  await seconds(own.starts_after ?? 0);
  if (own.says) console.log(own.says);
  if (own.hangs) await hang();
  if (own.exits_after === 0) process.exit(own.exit ?? 1);
  if (own.exits_after) setTimeout(() => process.exit(own.exit ?? 1), own.exits_after * 1000);
  return own;
}
