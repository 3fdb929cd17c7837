// Fails until a new command, flag or kind of mark is classified in command_table.mjs.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { ENUMERATED, OTHER_COMMANDS, OTHER_FLAGS } from './command_table.mjs';

/** Returns `COMMAND` and `COMMAND WORD` for all commands, flags and marks that the program's completion offers. */
async function programEntries(project) {
  async function complete(line) {
    const offered = await project.exits(0, '__complete', 'bash', ' ', `runbook ${line}`);
    return offered.split('\n').filter((word) => !['', ':files', '--help'].includes(word));
  }
  const entries = (await complete('mark RUN STEP ')).map((mark) => `mark ${mark}`);
  for (const command of await complete('')) {
    const flags = (await complete(`${command} --`)).filter((word) => word.startsWith('--'));
    entries.push(command, ...flags.map((flag) => `${command} ${flag}`));
  }
  return entries;
}

const otherFlags = Object.values(OTHER_FLAGS).flat();
const listed = [
  ...Object.entries(ENUMERATED).map(([command, moves]) => [command, Object.keys(moves)]),
  ...Object.values(OTHER_COMMANDS).flatMap(Object.entries).map(([command, flags]) => [command, flags.split(' ')]),
].flatMap(([command, words]) => [command, ...words.filter(Boolean).map((word) => `${command} ${word}`)]);

function covers(otherFlag, entry) {
  const [command, flag] = entry.split(' ');
  return command in ENUMERATED && [flag, `${command}:${flag}`].includes(otherFlag);
}

test('every command and flag of the program is classified exactly once', async (t) => {
  const entries = await programEntries(new Project(t));
  const classes = (entry) => listed.filter((one) => one === entry).length + otherFlags.filter((flag) => covers(flag, entry)).length;
  assert.deepEqual(entries.filter((entry) => classes(entry) !== 1), [], 'classify these in tests/crash/repairs/command_table.mjs');
  const obsolete = [
    ...listed.filter((entry) => !entries.includes(entry)),
    ...otherFlags.filter((flag) => !entries.some((entry) => covers(flag, entry))),
  ];
  assert.deepEqual(obsolete, [], 'the program does not have these');
});

test('the moves of a flag use that flag', () => {
  for (const [command, moves] of Object.entries(ENUMERATED)) {
    for (const [word, templates] of Object.entries(moves)) {
      assert.ok(templates.length > 0, `${command} ${word} has no move`);
      for (const words of templates.map((template) => template.split(' '))) {
        assert.ok(words[0] === command && (word === '' || words.includes(word)), words.join(' '));
      }
    }
  }
});
