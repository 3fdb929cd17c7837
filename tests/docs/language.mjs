// The recipe language as `runbook explain` describes it, and the reference page made from that.
import { output, table } from './declared.mjs';

const TABLES = { Arguments: 'Argument', Functions: 'Function', Fields: 'Field', Options: 'Option', Result: 'Result field' };
const SECTION = new RegExp(`^(${Object.keys(TABLES).join('|')}|Errors|Example)\\n`, 'm');
const FACT = /^(call|returns|type) {2,}(.+)$/gm;

/** Splits "TYPE: DESCRIPTION". A colon inside brackets, or before the result of a function, is part of the type. */
function splitType(text) {
  let depth = 0;
  for (let at = 0; at < text.length; at += 1) {
    if ('({<['.includes(text[at])) depth += 1;
    if (')}>]'.includes(text[at])) depth -= 1;
    if (depth === 0 && text[at] === ':' && text[at - 1] !== ')') return [text.slice(0, at), text.slice(at + 2)];
  }
  return [text, ''];
}

function parseEntry(line) {
  const [, name, rest] = /^ {2}(\S+) +(.+)$/.exec(line);
  const [type, description] = splitType(rest);
  return { name, type: type.replace(/, required$/, ''), description };
}

function parseWord(name) {
  const [head, ...parts] = output('explain', name).split(SECTION);
  const sections = new Map();
  for (let index = 0; index < parts.length; index += 2) sections.set(parts[index], parts[index + 1].trimEnd().split('\n'));
  const [summary, ...details] = head.slice(name.length).replace(FACT, '').trim().split(/\n+/);
  const tables = [...sections].filter(([title]) => title in TABLES).map(([title, lines]) => [title, lines.map(parseEntry)]);
  return {
    name,
    summary,
    details,
    facts: [...head.matchAll(FACT)].map(([, label, text]) => ({ label, text })),
    tables: Object.fromEntries(tables),
    errors: (sections.get('Errors') ?? []).map((line) => line.trim().replace(/ {2}.*/, '')),
    example: sections.get('Example'),
  };
}

/**
 * The words of the language: { name, summary, details, facts, tables, errors, example }. `tables` maps a title such as
 * "Options" to its entries, { name, type, description }.
 */
export function languageWords() {
  const listed = output('explain').split('\n\n')[0].match(/(?<=^ {2})\w+/gm);
  return listed.filter((name) => !['lua', 'stops'].includes(name)).map(parseWord); // these topics have their own pages
}

const link = (name) => `[\`${name}\`](#${name})`;
const inCell = (text) => text.replaceAll('|', '\\|');

/** Escapes what Markdown would interpret outside code spans, and links references to other words. */
function prose(text) {
  const escaped = text.replace(/`[^`]*`|[<*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
  return escaped.replace(/\(runbook explain (\w+)\)/g, (_, name) => `(see ${link(name)})`);
}

function factLine({ label, text }) {
  if (label === 'returns') return `- Returns: ${prose(text)}\n`;
  return `- ${label === 'call' ? 'Call' : 'Type'}: \`${text.split(' · ').join('`, `')}\`\n`;
}

function entryTable(title, entries) {
  const rows = entries.map(({ name, type, description }) => [`\`${name}\``, `\`${type}\``, prose(description)].map(inCell));
  return table([TABLES[title], 'Type', 'Description'], rows);
}

const hasOption = (word, { name, description }) =>
  word.tables.Options.some((other) => other.name === name && other.description === description);

/** True if `word` has all options of `base`, and describes most of them in the same words. */
function extendsOptions(word, base) {
  const options = base.tables.Options ?? [];
  const names = word.tables.Options.map(({ name }) => name);
  const shared = options.filter((option) => hasOption(word, option));
  return options.every(({ name }) => names.includes(name)) && shared.length > Math.max(1, options.length / 2);
}

/** The options of a word. Those that it shares with an earlier word, as `each` does with `step`, are a link. */
function optionParagraphs(word, earlier) {
  const bases = earlier.filter((base) => extendsOptions(word, base));
  const [source] = bases.sort((a, b) => b.tables.Options.length - a.tables.Options.length);
  if (!source) return [entryTable('Options', word.tables.Options)];
  const own = word.tables.Options.filter((option) => !hasOption(source, option));
  if (own.length === 0) return [`It takes the options of ${link(source.name)}.\n`];
  return [`It takes the options of ${link(source.name)}, and these:\n`, entryTable('Options', own)];
}

function wordSection(word, earlier) {
  const paragraphs = [`## ${word.name}\n`, `${prose([word.summary, ...word.details].join(' '))}\n`];
  if (word.facts.length > 0) paragraphs.push(word.facts.map(factLine).join(''));
  for (const [title, entries] of Object.entries(word.tables)) {
    // The call already names all arguments, and marks the optional ones.
    const described = entries.filter(({ description }) => !['', 'may be omitted'].includes(description));
    if (title === 'Options') paragraphs.push(...optionParagraphs(word, earlier));
    else if (described.length > 0) paragraphs.push(entryTable(title, described));
  }
  if (word.errors.length > 0) {
    paragraphs.push(`Errors: ${word.errors.join(', ').replace(/RB\d{4}/g, '[$&](../engine/base/errors/$&.md)')}\n`);
  }
  paragraphs.push(`\`\`\`lua\n${word.example.join('\n')}\n\`\`\`\n`);
  return paragraphs.join('\n');
}

export function languageReference() {
  const words = languageWords();
  const index = `${words.map(({ name }) => name).sort().map(link).join(', ')}\n`;
  return [index, ...words.map((word, position) => wordSection(word, words.slice(0, position)))].join('\n');
}
