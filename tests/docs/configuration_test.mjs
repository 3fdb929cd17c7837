// docs/configuration.md lists exactly the keys that runbook.yaml accepts, and the manual's examples of that file are valid.
import assert from 'node:assert/strict';
import test from 'node:test';

import { emptyProject, manualPages, parse, read } from './pages.mjs';

const UNKNOWN = { zzzzzzzz: 1 };

/** For each section of the page: a configuration with an unknown key at that place. */
const PLACES = {
  'Top level': UNKNOWN,
  lease: { lease: UNKNOWN },
  web: { web: UNKNOWN },
  'profiles.NAME': { profiles: { p: UNKNOWN } },
  'Secret source': { profiles: { p: { secrets: { s: UNKNOWN } } } },
  'Notification target': { profiles: { p: { notify: [UNKNOWN] } } },
  'clusters.NAME': { clusters: { c: UNKNOWN } },
};

function documentedKeys(heading) {
  const section = read('docs/configuration.md').split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
  return [...section.matchAll(/^\| `(\w+)` \|/gm)].map((match) => match[1]).sort();
}

/** Plans an empty recipe with this runbook.yaml. A local store and no profile mean that nothing in the file is contacted. */
function load(t, text) {
  const project = emptyProject(t);
  project.write('runbook.yaml', text);
  project.write('empty.lua', "step('nothing', function() end)\n");
  return project.runbook('plan', 'empty.lua', '--state', '.runbook');
}

for (const [heading, configuration] of Object.entries(PLACES)) {
  test(`the section "${heading}" has the keys that the program accepts`, async (t) => {
    const { stderr } = await load(t, JSON.stringify({ version: 1, ...configuration }));
    const [, accepted] = /expected one of: (\w+(?:, \w+)*)/.exec(stderr) ?? assert.fail(stderr);
    assert.deepEqual(documentedKeys(heading), accepted.split(', ').sort());
  });
}

// A launcher needs a database, so these keys are read from its validation tables.
for (const platform of ['kubernetes', 'nomad']) {
  test(`the page has the keys that the ${platform} launcher accepts`, () => {
    const source = read(`stdlib/cluster/${platform}/settings.lua`);
    const keysOf = (table) => source.split(`local ${table} = {`)[1].split('\n}')[0].match(/(?<=^ {2})\w+/gm).sort();
    assert.deepEqual(documentedKeys(platform), keysOf('PLATFORM'));
    assert.deepEqual(documentedKeys('resources'), keysOf('RESOURCES'));
  });
}

test('each runbook.yaml in the manual has a version and is valid', async (t) => {
  const examples = manualPages().flatMap((page) => parse(read(page)).blocks)
    .filter(({ language }) => language === 'yaml')
    .map(({ lines }) => `${lines.join('\n')}\n`)
    .filter((text) => /^(version: 1|state:|(profiles|clusters|web|lease):(?!\n +-))/m.test(text));
  assert.ok(examples.length > 5);
  for (const text of examples) {
    assert.match(text, /^version: 1$/m);
    const { code, stderr } = await load(t, text);
    assert.equal(code, 0, text + stderr);
  }
});
