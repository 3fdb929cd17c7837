// A script that has failed after some of its commands is repeated only with an explicit answer.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../support/project.mjs';

const LIBRARY = 'VERSION=1\nfails() { test -e online; }\nhalf() { touch a; fails; }\n';
const SCRIPTS = [
  ['echo paid >>a; cp a missing/', 'echo'],
  ['touch a && mkdir -p b\ncd missing', 'touch mkdir'],
  ['(cd . && touch a); false', 'touch'],
  ['A="x y" touch a; ID=$(date); false', 'A=... ID=...'],
  ['for i in 1 2; do test $i = 1; touch a; done', 'touch'],
  ['source lib.sh; half', 'touch'],
  ['for i in {1..20}; do touch a; done; false', `${'touch '.repeat(8)}...`],
  ['touch a; TZ=UTC cp a missing/', 'touch'],
  ['touch a; note="two words"; false', 'touch'],
  ['readonly name=a text=b word=c; touch a; false', 'touch'],
  ['mkdir -p day=1; cp "$(type -P true)" day=1/load; ./day=1/load; false', 'mkdir cp ./day=...'],
  ['! touch a; false', 'touch'],
  ['test -e online || touch a | false', 'false'],
  ['set +e; (touch a); exit 1', 'touch'],
  ['[ "$(touch a)" = failed ] || false', '$(...)'],
  ['touch a; while read -r line; do :; done <missing', 'touch'],
  ['touch a\nif then', 'touch'],
  ['touch a; (:) <missing', 'touch'],
  ['trap : DEBUG; touch a; false', '...'],
  ['[ "$(echo a)" = b ] || exit 1', ''],
  ['test "$(echo a)" = b', ''],
  ['grep -q absent lib.sh || TZ=UTC false', ''],
  ['(cd . && false)', ''],
  ['false && touch a', ''],
  ['cd .; export A=b; B="x y" C=$A; D=(a b); E=$((1 + 2)); F=${A:-a b}; set -x; [ -e lib.sh ]; false', ''],
  ['cp "$(date)" "$(echo a; echo b)"', ''],
  ['false || exit 3', ''],
  ['source lib.sh; fails', ''],
  ['trap "rm -f a; rm -f b" EXIT; false', ''],
];

const SHELLS = { process: 'process.sh', ssh: "function(script) return require('ssh').sh(script, { host = 'web1', cwd = env 'HOME' }) end" };

function create(t, steps) {
  const project = new Project(t);
  project.write('lib.sh', LIBRARY);
  project.write('bin/ssh', readFileSync(join(top, 'tests/modules/ssh/stand_in/ssh')), 0o755);
  project.write('bin/recorded', project.path('none'));
  project.write('r.lua', `local process = require 'process'\n${steps}`);
  return project;
}

for (const [module, shell] of Object.entries(SHELLS)) {
  test(`${module}.sh names the commands that have succeeded, except those that change only the shell`, async (t) => {
    const project = create(t, `local sh = ${shell}
      for index, script in ipairs { ${SCRIPTS.map(([script]) => `[==[${script}]==]`).join(', ')} } do
        local names = step('script ' .. index, function() return select(2, pcall(sh, script)).detail.finished or {} end)
        print(index .. ':' .. table.concat(names, ' '))
      end`);
    const output = await project.exits(0, 'run', 'r.lua');
    SCRIPTS.forEach(([script, names], index) => assert.ok(output.includes(`${index + 1}:${names}\n`), `${script}\n${output}`));
  });

  test(`${module}.sh runs a script as Bash alone does`, async (t) => {
    const project = create(t, `local sh = ${shell}
      step('s', function() print(sh [==[mkdir -p d && cd $_ && basename "$PWD"
        false | true || echo "\${PIPESTATUS[*]}"
        [[ ab =~ (b) ]]; A="x y"; echo "\${BASH_REMATCH[1]} $LINENO"]==].text) end)
      step('t', function() print(sh 'inner() { :; }; outer() { trap "echo end" RETURN; inner; echo middle; }; outer'.text) end)`);
    assert.match(await project.exits(0, 'run', 'r.lua'), /d\n1 0\nb 3\n[^]*middle\nend\n/);
  });

  test(`a resume of ${module}.sh needs an answer, and each printed one works`, async (t) => {
    for (const [answer, payments] of [[['resume', '--repeat', 'pay'], 2], [['mark', '@last', 'pay', 'call-done'], 1], [['skip', '@last', 'pay'], 1]]) {
      const project = create(t, `local sh = ${shell}\nstep('pay', function() sh 'echo paid >>ledger; test -e online' end)`);
      const choices = /had (already )?run echo[^]*choose one[^]*runbook status[^]*--repeat pay[^]*pay call-done[^]*runbook skip/;
      assert.match(await project.exits(1, 'run', 'r.lua'), choices);
      project.write('online', '');
      assert.match(await project.exits(12, 'resume'), choices);
      if (answer[0] !== 'resume') await project.exits(0, ...answer, '--reason', 'checked');
      await project.exits(0, ...(answer[0] === 'resume' ? answer : ['resume']));
      assert.equal(project.lines('ledger').length, payments);
    }
  });
}

test('a failed script that has no record of its progress needs an answer', async (t) => {
  // Without mktemp, the host cannot keep the record.
  const project = create(t, `local sh = ${SHELLS.ssh}\nstep('pay', function() sh 'echo paid >>ledger; test -e online' end)`);
  project.write('bin/on_hosts/mktemp', `#!/bin/sh\n[ $# -gt 0 ] && exec /usr/bin/mktemp "$@"\n`, 0o755);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  assert.match(await project.exits(12, 'resume'), /may be partly done[^]*--repeat pay[^]*pay call-done/);
  assert.deepEqual(project.lines('ledger'), ['paid']);
  await project.exits(0, 'resume', '--repeat', 'pay');
});

test('an interrupted script that has failed its step needs an answer', async (t) => {
  const project = create(t, `step('pay', { on_unknown = 'fail' }, function() process.sh 'echo paid >>ledger; test -e online || kill -9 $$' end)`);
  assert.match(await project.exits(11, 'run', 'r.lua'), /--repeat pay/);
  project.write('online', '');
  assert.match(await project.exits(12, 'resume'), /--repeat pay/);
  assert.deepEqual(project.lines('ledger'), ['paid']);
  await project.exits(0, 'resume', '--repeat', 'pay');
});

test('a plain resume repeats a script that failed in its first command, or that the recipe lets repeat', async (t) => {
  for (const [options, script] of [['{}', 'cd .; test -e online; echo paid >>ledger'], ["{ on_unknown = 'rerun' }", 'touch a; test -e online']]) {
    const project = create(t, `step('pay', ${options}, function() process.sh '${script}' end)`);
    assert.doesNotMatch(await project.exits(1, 'run', 'r.lua'), /--repeat/);
    project.write('online', '');
    await project.exits(0, 'resume');
  }
});

test('--repeat for the script does not also decide a replay conflict of its step', async (t) => {
  const project = create(t, `step('load', function()
    process.sh { ': >rows', idempotent = true }
    process.sh 'echo row >>rows'
    process.sh 'touch a; test -e online'
  end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  await project.exits(11, 'resume', '--repeat', 'load');
  await project.exits(0, 'resume', '--reuse', 'load');
  assert.deepEqual(project.lines('rows'), ['row']);
});

test('a cancel whose finally handler fails halfway prints an answer that ends the run', async (t) => {
  const project = create(t, "finally(function() process.sh 'touch a; test -e online' end)\ngate 'go'");
  await project.exits(10, 'run', 'r.lua');
  const [, command] = (await project.exits(1, 'cancel', '@last')).match(/runbook (resume \S+ --repeat \S+)/);
  project.write('online', '');
  await project.exits(0, ...command.split(' '));
});
