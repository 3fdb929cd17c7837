// The messages for users who come from a shell script.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const CALLS = [
  ["sh 'cd staging'", 'cwd'],
  ["sh { 'mkdir -p a && cd a || exit 1', idempotent = true }", 'cwd'],
  ["sh('cd ' .. env 'SITE')", 'cwd'],
  ["sh(('cd %s'):format 'a')", 'cwd'],
  ["sh { script = [[\n  export TAG=$(git describe | tr a b) # the tag\n  # that's all\n]] }", 'env'],
  ["require('ssh').host('web'):sh 'cd /srv;'", 'cwd'],
  ["sh 'cd staging && rm -f *.tmp'", null],
  ["sh 'cd a; make; cd ..'", null],
  ["sh '(make; cd a)'", null],
  ['sh [[echo "done; cd a"]]', null],
  ['sh [[docker \\\n  export web]]', null],
  ["sh('cd a && ' .. env 'COMMAND')", null],
  ['sh [[cat >>.profile <<EOF\nexport A=1\nEOF]]', null],
];

for (const [call, option] of CALLS) {
  test(`check ${option ? 'warns of' : 'accepts'} ${JSON.stringify(call)}`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `local sh = require('process').sh\nstep('s', function() ${call} end)\n`);
    const output = await project.exits(0, 'check', 'r.lua');
    assert.equal(/Pass the option (\w+)/.exec(output)?.[1] ?? null, option, output);
  });
}

for (const [script, warns] of [["cat <<'END'\n  a\n  END", true], ['cat <<-END\n  END', true], ['cat <<-END\n\tEND', false], ['cat <<END\nEND', false]]) {
  test(`check ${warns ? 'warns of' : 'accepts'} ${JSON.stringify(script)}`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `step('s', function() require('process').sh [[${script}]] end)`);
    assert.equal((await project.exits(0, 'check', 'r.lua')).includes('does not end at END'), warns);
  });
}

const TWICE = "step('a', function() sh 'source ./s.sh; a' end) step('b', function() sh '. s.sh && b' end)";
const SOURCED = [
  ['D=$(date +%s)', /s\.sh:1 gives D a new value/],
  ['a() {\n  :\n}\nexport D="x-$($DATE +%F)"', /s\.sh:4 gives D/],
  ['a() { :; }\nreadonly T=`/bin/mktemp`', /s\.sh:2 gives T/],
  ['T=/tmp/x.$$', /gives T/, "for _, name in ipairs { 'a', 'b' } do step(name, function() sh('source s.sh; ' .. name) end) end"],
  ['source "$(dirname "$0")/conf"', /s\.sh:1 uses \$0/],
  ['D=$(date +%s)', null, "step('a', function() sh 'source s.sh; a; b' end)"],
  ['D=$(date +%s)', null, TWICE.replaceAll("sh '", "require('ssh').host('web'):sh '")],
  ['D=${D:-$(date +%s)}', null],
  ['a()\n{\nD=$(date)\n}', null],
  ["D=$(update) # $(date)\nP='pa$$word'\nDATE=$(which date)\nS=$RANDOM_SEED", null],
  ['cd "$(dirname "${BASH_SOURCE[0]:-$0}")"', null],
];

for (const [script, warning, steps = TWICE] of SOURCED) {
  test(`check ${warning ? 'reports' : 'accepts'} the sourced ${JSON.stringify(script)}`, async (t) => {
    const project = new Project(t);
    project.write('s.sh', script);
    project.write('r.lua', `local sh = require('process').sh\n${steps}`);
    const output = await project.exits(warning?.source.includes('gives') ? 3 : 0, 'check', 'r.lua');
    if (warning) assert.match(output, warning);
    else assert.doesNotMatch(output, /s\.sh:/);
  });
}

test('a silent failure in a function ends the script', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "step('s', function() require('process').sh 'f() { false; echo $?; }; f' end)");
  assert.match(await project.exits(1, 'run', 'r.lua'), /the command reported false/);
});

test("a script's arguments do not hide the guide", async (t) => {
  assert.match(await new Project(t).exits(2, 'run', 'backup.sh', 'My Docs'), /from-shell\.md/);
});

test('an unset variable is explained, and marking the step names what that skips', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "step('s', function() require('process').sh 'echo $3' end)");
  assert.match(await project.exits(1, 'run', 'r.lua'), /set -u/);
  assert.match(await project.exits(0, 'mark', '@last', 's', 'done', '--reason', 'checked'), /is skipped.*call-done/);
  await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'checked');
  assert.match(await project.exits(0, 'resume'), /running +s/);
});

const FILES = { 'deploy.sh': 'ls -l | wc', 'deploy': '#!/usr/bin/env bash\r\nset -eu\r\n', 'DEPLOY.md': '# Deploy\n\n- [ ] Back up' };

for (const [name, text] of Object.entries(FILES)) {
  test(`run ${name} points to the guide`, async (t) => {
    const project = new Project(t);
    project.write(name, text);
    assert.match(await project.exits(3, 'run', name), /RB0202[^]*is not a recipe.*from-shell\.md/);
  });
}

test('new points to the guide only if the name is that of a script', async (t) => {
  const project = new Project(t);
  project.write('deploy.sh', 'true');
  for (const name of ['deploy.sh', 'deploy', 'notes.md']) assert.match(await project.exits(0, 'new', name), /note: .*from-shell\.md/);
  assert.doesNotMatch(await project.exits(0, 'new', 'other'), /note:/);
  assert.match(await project.exits(0, 'explain', 'shell'), /Manual: docs\/from-shell\.md/);
});
