// A secret is masked as Bash and PyYAML escape it.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

async function logsOf(t, secret, script, env = {}) {
  const project = new Project(t, { PW: secret, ...env });
  project.write('r.lua', `local pw = secret('password', { env = 'PW' })
    step('print', function() require('process').sh { [[${script}]], env = { PW = pw } } end)`);
  await project.exits(0, 'run', 'r.lua');
  return project.exits(0, 'logs', '@last');
}

for (const LC_ALL of ['C', 'C.UTF-8']) {
  test(`Bash's quoting is masked in the locale ${LC_ALL}`, async (t) => {
    for (const secret of ['pässword-1', "pä'&lt;ssword-1", "pä%41\\b'\x1b\u0085ssword-1"]) {
      const logs = await logsOf(t, secret, 'set -x; test -n "$PW"; echo "$(printf %q "$PW")"; export -p; set', { LC_ALL });
      assert.match(logs, /test -n \S*\[secret password\]/);
      assert.doesNotMatch(logs, /ssword-1/);
    }
  });
}

for (const [name, secret, printed] of [
  ['Latin-1 characters', 'pässword-1', String.raw`"p\xE4ssword-1"`],
  ['other characters', 'p€\\b😀\u00a0ssword-1', String.raw`"p\u20AC\\b\U0001F600\_ssword-1"`],
  ['a folded line', 'pä😀ssword-1', '"p\\xE4\\U0001F600\\\n    ssword-1"'],
]) {
  test(`PyYAML's form of ${name} is masked`, async (t) => {
    assert.match(await logsOf(t, secret, 'echo "key: $YAML"', { YAML: printed }), /key: "\[secret password\]"/);
  });
}

test('a line stays whole if the rest of its secret arrives later', async (t) => {
  const script = 'echo "key: $FIRST"; sleep 0.3; echo "$SECOND"';
  const logs = await logsOf(t, 'pä😀ssword-1', script, { FIRST: '"p\\xE4\\U0001F600\\', SECOND: '    ssword-1"' });
  assert.match(logs, /key: "\[secret password\]"/);
});

test('other escapes are logged unchanged', async (t) => {
  const text = String.raw`C:\Users\2024\39 \303\274 \U00110000`;
  assert.ok((await logsOf(t, 'pässword-1', 'printf "%s\\n" "$TEXT"', { TEXT: text })).includes(text));
});
