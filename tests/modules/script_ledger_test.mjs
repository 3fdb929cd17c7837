// Generated scripts make payments into a ledger, and fail. The record of their progress must show every script that
// has paid, because a plain resume repeats the others.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../support/project.mjs';
import { Random, seed } from '../support/random.mjs';

const COUNT = Number(process.env.SCRIPT_COUNT ?? 60);

// Commands that change only the shell.
const SETTINGS = [
  'cd .', 'note="two words"', "note='a b' other=c", 'note=a\\ b', 'list=(a "b c")', 'n=$((1 + 2))', 'note=${absent:-a b}',
  'export NOTE="a b"', "note=$'a\\nb'", 'declare -A map=([a]="b c")', 'readonly name text word', 'IFS=01', 'set -x',
  'set -C', 'shopt -s nocasematch extglob', 'test -e absent || :', '[[ ab =~ (b) ]]', 'umask 022', 'note="a ./pay b"',
  'unused() { ./pay; }', 'trap "echo end" EXIT', 'for i in 1 2; do n=$i; done',
];
// Ways to write one command.
const SPELLINGS = [
  (c) => c, (c) => c, (c) => `TZ=UTC ${c}`, (c) => `A="x y" B='z' ${c} to=bob`, (c) => `A=\${absent:-a b} ${c} "a b"`,
  (c) => `"${c}"`, (c) => `${c} >/dev/null 2>&1`, (c) => `${c} <<<"a b"`, (c) => `${c} "$(echo a)"`, (c) => `command ${c}`,
  (c) => `env A=b ${c}`, (c) => `./day=1/${c}`, (c) => `out=$(${c})`, (c) => `out="a \`${c}\`"`,
];
// These pass on the exit status of their part.
const WRAPPERS = [
  (s) => `{ ${s}; }`, (s) => `( ${s} )`, (s) => `(cd . && { ${s}; })`, (s, define) => define(s),
  (s) => `if [ -d . ]; then ${s}; fi`, (s) => `for item in a; do ${s}; done`, (s) => `case a in a) ${s} ;; esac`,
  (s) => `test -e absent || { ${s}; }`, (s) => `grep -q absent /dev/null || { ${s}; }`,
];
// The script continues after these, whatever their command returns.
const USES = [
  (c) => `! ${c}; :`, (c) => `${c} || :`, (c) => `if ! ${c}; then :; fi`, (c) => `${c} | grep -q absent || :`,
  (c) => `test -e absent || ${c} | false || :`, (c) => `${c} & wait`, (c) => `( ${c} ) & wait`, (c) => `echo | { ${c}; }`,
  (c) => `[ "$(${c})" = absent ] || :`, (c) => `if [[ -n $(${c}) ]]; then :; fi; :`, (c) => `cd ".$(${c})"`,
  (c) => `for word_ in $(${c}); do :; done`, (c) => `case $(${c}) in *) ;; esac`, (c) => `read -r line <<<"$(${c})"`,
  (c) => `read -r line < <(${c}) || :`, (c) => `:; while read -r line; do :; done < <(${c}); :`, (c) => `set -- $(${c})`,
  (c) => `grep -q absent <<<"$(${c})" || :`, (c) => `nothing() { :; }; nothing "$(${c})"`, (c) => `export OUT=$(${c})`,
  (c) => `set +e; ( ${c} ); set -e`, (c) => `( set +e; ${c} )`, (c) => `eval '${c.replaceAll("'", "'\\''")}'`,
  (c) => `for i in {1..9}; do grep -q absent /dev/null || :; done; ${c}`, (c) => `set +T; ( ${c} )`,
  (c) => `g() { trap : RETURN; ( ${c} ); }; g`, (c) => `trap - DEBUG; ${c}`,
];
// Failures that are not a command's.
const ENDINGS = [
  'exit 1', 'test -e absent', 'echo "$absent"', 'while read -r line; do :; done <absent', '\nif then', '\necho "open',
  'n=$((1 / 0))\nexit 1', 'exec ./fail', 'source absent', '(exit 1) | (:)',
];

/** Returns a script that fails. If `isOneCommand`, its only command outside the shell is the failed one. */
function generate(random, isOneCommand) {
  const functions = [];
  const define = (body) => `f${functions.push(`f${functions.length + 1}() { ${body}; }`)}`;
  const wrap = (text) => (random.below(3) === 0 ? wrap(random.pick(...WRAPPERS)(text, define)) : text);
  const spelled = (command) => random.pick(...SPELLINGS)(command);
  const settings = () => random.sample(SETTINGS.filter((text) => !isOneCommand || !text.startsWith('trap')), random.below(3));
  const failure = isOneCommand || random.below(3) > 0 ? wrap(spelled('./fail')) : random.pick(...ENDINGS);
  const payment = () => wrap(random.below(2) === 0 ? spelled('./pay') : random.pick(...USES)(spelled('./pay')));
  const statements = [...settings(), ...(isOneCommand ? [] : [payment(), ...settings()]), failure];
  return [...functions, ...statements].join(random.pick('; ', '\n')).replaceAll('; \n', '\n');
}

const SHELLS = {
  process: 'process.sh { script, env = env }',
  ssh: "require('ssh').sh(script, { host = 'web1', cwd = root, env = env })",
};

for (const [module, call] of Object.entries(SHELLS)) {
  test(`${module}.sh reports progress if a script has paid, and none after one failed command`, async (t) => {
    const random = new Random(seed, module);
    const scripts = Array.from({ length: COUNT }, (_, index) => generate(random, index % 4 === 0));
    const project = new Project(t);
    for (const folder of ['.', 'day=1']) {
      project.write(`${folder}/pay`, '#!/bin/sh\necho "$SCRIPT" >>ledger\n', 0o755);
      project.write(`${folder}/fail`, '#!/bin/sh\nexit 1\n', 0o755);
    }
    project.write('bin/ssh', readFileSync(join(top, 'tests/modules/ssh/stand_in/ssh')), 0o755);
    project.write('bin/recorded', project.path('none'));
    project.write('r.lua', `local process, root = require 'process', env 'HOME'
      for index, script in ipairs { ${scripts.map((script) => `[==[${script} ]==]`).join(', ')} } do
        print(step('script ' .. index, function()
          local env = { SCRIPT = tostring(index) }
          local is_done, problem = pcall(function() return ${call} end)
          return ('<%d:%s>'):format(index, is_done and 'no failure' or table.concat(problem.detail.finished or {}, ' '))
        end))
      end`);
    const output = await project.exits(0, 'run', 'r.lua');
    const wrong = scripts.flatMap((script, index) => {
      const [, names] = output.match(new RegExp(`<${index + 1}:(.*)>`));
      const hasPaid = project.lines('ledger').includes(String(index + 1));
      const isRight = index % 4 === 0 ? names === '' : !hasPaid || names !== '';
      return isRight ? [] : [`${script}\n=> ${names || 'no progress'}`];
    });
    assert.deepEqual(wrong, [], `RUNBOOK_SEED=${seed}`);
    assert.ok(new Set(project.lines('ledger')).size > COUNT / 2);
  });
}
