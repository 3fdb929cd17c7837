// The commands, modules and errors that the program declares, and the reference pages made from them.
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';

import { runbook } from '../conformance/project.mjs';
import { read } from './pages.mjs';

function output(...args) {
  return execFileSync(runbook, args, { cwd: tmpdir(), encoding: 'utf8', maxBuffer: 1 << 26 });
}

const fromRoff = (text) => text.replace(/\\f[BIR]|\\&/g, '').replaceAll('\\-', '-').replaceAll('\\e', '\\');
const capitalized = (text) => text[0].toUpperCase() + text.slice(1);
const cell = (text) => text.replace(/[|<*]/g, '\\$&');
const row = (cells) => `| ${cells.join(' | ')} |\n`;
const table = (head, rows) => row(head) + `|${'---|'.repeat(head.length)}\n` + rows.map(row).join('');

/** All commands, read from `runbook man`: { group, name, usage, summary, parameters: [{ name, help }] }. */
export function commands() {
  return fromRoff(output('man')).split(/^\.SH /m).flatMap((section) => {
    const [title, ...entries] = section.split(/^\.SS /m);
    const group = capitalized(title.trim().toLowerCase());
    return entries.map((entry) => {
      const [head, ...items] = entry.split(/^\.TP\n/m).map((part) => part.trim().split('\n'));
      const [name, usage, , summary] = head;
      return { group, name, usage, summary, parameters: items.map(([name, ...help]) => ({ name, help: help.join(' ') })) };
    });
  });
}

export function commandsReference() {
  const all = commands();
  let text = table(['Command', 'Description'], all.map(({ name, summary }) => [`[\`${name}\`](#runbook-${name})`, cell(capitalized(summary))]));
  let group = '';
  for (const command of all) {
    if (command.group !== group) text += `\n## ${(group = command.group)}\n`;
    text += `\n### runbook ${command.name}\n\n${capitalized(command.summary)}\n\nUsage: \`${command.usage}\`\n`;
    const rows = command.parameters.map(({ name, help }) => [`\`${name.replaceAll('|', '\\|')}\``, cell(help)]);
    if (rows.length > 0) text += `\n${table(['Argument or option', 'Description'], rows)}`;
  }
  return text;
}

export function modulesReference() {
  const [overview, ...pages] = parseReference(output('reference'));
  const [head, rule, ...rows] = overview.split('\n').filter((line) => line.startsWith('|'));
  const modules = pages.map((page) => {
    const [name, , summary] = page.split('\n');
    const primitives = rows.filter((line) => line.startsWith(`| \`${name}.`));
    const functions = [...page.matchAll(/^## (\S+)$/gm)].map((match) => `\`${match[1]}\``);
    const others = functions.filter((one) => !primitives.some((line) => line.startsWith(`| ${one} `)));
    return { name, summary, primitives, others };
  }).sort((a, b) => a.name.localeCompare(b.name, 'en'));

  let text = table(['Module', 'Description'], modules.map(({ name, summary }) => [`[\`${name}\`](#${name})`, cell(summary)]));
  for (const { name, summary, primitives, others } of modules) {
    text += `\n## ${name}\n\n${summary} See the [${name} guide](../modules/${name}/README.md).\n\n`;
    text += `${[head, rule, ...primitives].join('\n')}\n`;
    if (others.length > 0) text += `\nOther functions: ${others.join(', ')}.\n`;
  }
  return text;
}

/** Splits `runbook reference` at its top-level headings. Code blocks may contain lines that look like headings. */
function parseReference(text) {
  return text.replace(/^```\w*\n[^]*?^```$/gm, '').split(/^# /m).slice(1);
}

export function errorsReference() {
  const rows = read('engine/base/error_codes.def').matchAll(/^RB_ERROR\((\d+),\s*\w+,\s*(\d+),\s*("(?:[^"\\]|\\.)*")/gm);
  return table(['Error', 'Exit code', 'Meaning'], [...rows].map(([, number, exit, sentence]) => {
    const code = `RB${number.padStart(4, '0')}`;
    return [`[${code}](../engine/base/errors/${code}.md)`, exit, cell(JSON.parse(sentence))];
  }));
}

/** The exit codes that `runbook man` lists. */
export function exitCodes() {
  return [...output('man').matchAll(/^\.B ([\d/]+)$/gm)].flatMap((match) => match[1].split('/'));
}
