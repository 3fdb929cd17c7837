// The reference pages match the declarations, and the manual names only commands and options that exist.
import assert from 'node:assert/strict';
import test from 'node:test';

import { commands, commandsReference, errorsReference, exitCodes, modulesReference } from './declared.mjs';
import { languageReference } from './language.mjs';
import { markdownFiles, parse, read, updating, write } from './pages.mjs';

const MARKER = '<!-- The rest of this page is generated: see tests/docs/README.md. -->\n\n';
const GENERATED = {
  'docs/commands.md': commandsReference,
  'docs/language.md': languageReference,
  'docs/modules.md': modulesReference,
  'docs/exit-codes.md': errorsReference,
};

for (const [path, generate] of Object.entries(GENERATED)) {
  test(`${path} matches the declarations`, () => {
    const [introduction, current] = read(path).split(MARKER);
    assert.notEqual(current, undefined, `${path} has lost its marker`);
    const expected = generate();
    assert.ok(expected.split('\n').length > 15, 'the declarations were not parsed');
    if (updating) write(path, introduction + MARKER + expected);
    else assert.ok(current === expected, `${path} is stale: run UPDATE_DOCS=1 node tests/docs/reference_test.mjs`);
  });
}

test('docs/exit-codes.md explains every exit code', () => {
  const documented = [...read('docs/exit-codes.md').matchAll(/^\| (\d+) \|/gm)].map((match) => match[1]);
  assert.deepEqual(documented, exitCodes());
});

test('the commands and options that the manual names exist', () => {
  const options = new Map(commands().map(({ name, parameters }) => [name, parameters.flatMap((one) => one.name.split(/,? /))]));
  options.set('help', []);
  const problems = [];
  let checked = 0;
  for (const path of markdownFiles('docs')) {
    const { blocks, prose } = parse(read(path).split(MARKER)[0]);
    const spans = [...prose.matchAll(/`([^`\n]+)`/g)].map((match) => match[1]);
    const lines = blocks.filter((block) => block.notRun).flatMap((block) => block.lines);
    for (const code of [...spans, ...lines]) {
      const [, name, rest] = /(?:^|&& |'|: )runbook ([a-z]+)(?![\w.])([^|#$]*)/.exec(code) ?? [];
      if (!name) continue;
      checked += 1;
      const flags = rest.split(' ').filter((word) => /^--?[a-zA-Z]/.test(word) && !['--help', '--ANSWER'].includes(word));
      if (!options.has(name) || !flags.every((flag) => options.get(name).includes(flag))) problems.push(`${path}: ${code}`);
    }
  }
  assert.deepEqual(problems, []);
  assert.ok(checked > 100);
});

test('engine/STORAGE.md lists every event with the members of its payload', () => {
  const columns = { 'step.started': ['kind', 'body'], 'step.finished': ['value'] };
  const declared = [...read('engine/journal/events/event.h').matchAll(/^RB_EVENT\(\w+, "(.+?)",([^)]+)\)/gm)].map(([, name, members]) =>
    [name, members.match(/\w+/g).filter((member) => member !== 'state' && !columns[name]?.includes(member)).join(' ')]);
  const documented = [...read('engine/STORAGE.md').matchAll(/^\| \d+ \| `(\w+\.\w+)` \|[^|]*\| (?:`(.+)`)?/gm)];
  assert.ok(declared.length > 20);
  assert.deepEqual(documented.map(([, name, members]) => [name, members ?? '']), declared);
});
