// The commands, modules and errors that the program declares, and the reference pages made from them.
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';

import { runbook } from '../support/project.mjs';
import { environment } from '../support/processes.mjs';
import { read } from './pages.mjs';

export function output(...args) {
  return execFileSync(runbook, args, { cwd: tmpdir(), env: environment(), encoding: 'utf8', maxBuffer: 1 << 26 });
}

const fromRoff = (text) => text.replace(/\\f[BIR]|\\&/g, '').replaceAll('\\-', '-').replaceAll('\\e', '\\');
const capitalized = (text) => text[0].toUpperCase() + text.slice(1);
const cell = (text) => text.replace(/[|<*]/g, '\\$&');
const row = (cells) => `| ${cells.join(' | ')} |\n`;
export const table = (head, rows) => row(head) + `|${'---|'.repeat(head.length)}\n` + rows.map(row).join('');

/** All commands, read from `runbook man`: { group, name, usage: [], summary, parameters: [{ topic, name, help }] }. */
export function commands() {
  return fromRoff(output('man')).split(/^\.SH /m).flatMap((section) => {
    const [title, ...entries] = section.split(/^\.SS /m);
    const group = capitalized(title.trim().toLowerCase());
    return entries.map((entry) => {
      const [head, ...topics] = entry.split(/^\.PP\n/m);
      const [name, ...lines] = head.trim().split(/\n(?:\.br\n)?/);
      const parameters = topics.flatMap((text) => {
        const [[topic], ...items] = text.split(/^\.TP\n/m).map((part) => part.trim().split('\n'));
        return items.map(([name, help]) => ({ topic, name, help }));
      });
      return { group, name, usage: lines.slice(0, -1), summary: lines.at(-1), parameters };
    });
  });
}

const flagOf = ({ name }) => /--[\w-]+/.exec(name)?.[0];
/** The page's introduction explains once how to identify a run. */
const withRunLink = (help) => help.replace(/^run ID or .*?(?= \(default|$)/, '[a run](#conventions)');
const parameterRow = ({ name, help }) => [`\`${name.replaceAll('|', '\\|')}\``, cell(withRunLink(help))];

/** The options that several commands describe in the same words, by flag. The first such description wins. */
function sharedOptions(all) {
  const options = all.flatMap((command) => command.parameters).filter(flagOf);
  const shared = new Map();
  for (const option of options) {
    const isRepeated = options.some((other) => other !== option && other.name === option.name && other.help === option.help);
    if (isRepeated && !shared.has(flagOf(option))) shared.set(flagOf(option), option);
  }
  return shared;
}

export function commandsReference() {
  const all = commands();
  const shared = sharedOptions(all);
  const isShared = (option) => shared.get(flagOf(option))?.help === option.help;
  const linksOf = (title) => all.filter(({ group }) => group === title).map(({ name }) => `[\`${name}\`](#runbook-${name})`);
  let text = [...new Set(all.map(({ group }) => group))].map((title) => `- ${title}: ${linksOf(title).join(', ')}\n`).join('');
  let group = '';
  for (const command of all) {
    if (command.group !== group) text += `\n## ${(group = command.group)}\n`;
    text += `\n### runbook ${command.name}\n\n${capitalized(command.summary)}\n\nUsage: \`${command.usage.join('` or `')}\`\n`;
    const rows = command.parameters.filter((one) => !isShared(one)).map(parameterRow);
    if (rows.length > 0) text += `\n${table(['Argument or option', 'Description'], rows)}`;
    const flags = command.parameters.filter(isShared).map(flagOf);
    if (flags.length > 0) text += `\n[Shared options](#shared-options): \`${flags.join('`, `')}\`\n`;
  }
  text += '\n## Shared options\n';
  const options = [...shared.values()];
  for (const topic of new Set(options.map((option) => option.topic))) {
    if (topic !== 'Options') text += `\n### ${topic}\n`;
    text += `\n${table(['Option', 'Description'], options.filter((option) => option.topic === topic).map(parameterRow))}`;
  }
  return text;
}

/** The pages of `runbook reference`, sorted by name: { name, summary, text }. */
export function modules() {
  return output('reference').split(/\n(?=# [a-z0-9_]+\n\n)/).slice(1).map((text) => {
    const [title, , summary] = text.split('\n');
    return { name: title.slice('# '.length), summary, text };
  }).sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

/** The path of a module's guide, relative to docs/. */
const guideOf = (name) => (name === 'test' ? 'testing.md' : `../modules/${name}/README.md`);

export function modulesReference() {
  return table(['Reference', 'Guide', 'Description'], modules().map(({ name, summary }) =>
    [`[\`${name}\`](modules/${name}.md)`, `[guide](${guideOf(name)})`, summary]));
}

/** Replaces a long table of result fields with a link, if an earlier function of the page has the same table. */
function withoutRepeatedResults(text) {
  const owners = new Map();
  return text.split(/^(?=## )/m).map((section) => section.replace(/^\| result field \|.*\n(?:\|.*\n){4,}/m, (fields) => {
    const owner = owners.get(fields);
    if (owner) return `The result has the same fields as that of [\`${owner}\`](#${owner.replace(/[.:]/g, '')}).\n`;
    owners.set(fields, /^## (.+)/.exec(section)[1]);
    return fields;
  })).join('');
}

/** The text of docs/modules/NAME.md: the module's page, with links to the rest of the manual. */
export function modulePage({ name, summary, text }) {
  const seeAlso = `See also the [${name} guide](../${guideOf(name)}) and [Reading the reference](../modules.md#reading-the-reference).`;
  const linked = withoutRepeatedResults(text).replace(summary, () => `${summary}\n\n${seeAlso}`)
    .replace(/^\| (RB\d{4}) \|/gm, '| [$1](../../engine/base/errors/$1.md) |');
  return `<!-- This page is generated: see tests/docs/README.md. -->\n\n${linked}`;
}

export function errorsReference() {
  const rows = read('engine/base/error_codes.def').matchAll(/^RB_ERROR\((\d+),\s*\w+,\s*(\d+),\s*("(?:[^"\\]|\\.)*")/gm);
  const byExitCode = {}; // integer keys are listed in ascending order
  for (const [, number, exit, sentence] of rows) {
    const code = `RB${number.padStart(4, '0')}`;
    (byExitCode[exit] ??= []).push(`- [${code}](../engine/base/errors/${code}.md): ${cell(JSON.parse(sentence))}\n`);
  }
  return Object.entries(byExitCode).map(([exit, lines]) => `### Exit code ${exit}\n\n${lines.join('')}`).join('\n');
}

/** The exit codes that `runbook man` lists. */
export function exitCodes() {
  return [...output('man').matchAll(/^\.B ([\d/]+)$/gm)].flatMap((match) => match[1].split('/'));
}

/** The rows of `runbook explain stops`. A row without an error has no `code`. */
export function stopTable() {
  return output('explain', 'stops').trim().split('\n\n').slice(1).map((entry) => {
    const [, kind, code, exit] = /^(\w+): (?:(RB\d+)|no error), exit code (\d+)\n/.exec(entry);
    return { kind, code, exit: Number(exit), stopsUnattended: entry.includes('\n  Unattended: Stops\n') };
  });
}
