// The completion scripts in zsh and fish, and the manual page in groff. test_completion.cc covers bash.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { environment } from '../../support/processes.mjs';

/** Returns the options of a test that needs this program. */
function needs(program) {
  const isInstalled = spawnSync('sh', ['-c', `command -v ${program}`], { env: environment() }).status === 0;
  return { skip: !isInstalled && `${program} is not installed: sh examples/setup.sh tests` };
}

/** Returns a project with one finished run, and runbook on PATH. */
async function projectWithRun(t) {
  const project = new Project(t);
  project.write('recipes/deploy.lua', `recipe { params = { region = param.enum { 'eu', 'us', default = 'eu' } } }
    for _, name in ipairs { 'roll out', 'db:migrate', "it's late" } do step(name, function() end) end`);
  project.write('my values.yaml', '');
  fs.mkdirSync(project.path('bin'));
  fs.symlinkSync(runbook, project.path('bin/runbook'));
  await project.exits(0, 'run', 'deploy');
  return project;
}

// What is typed before Tab, and the last argument after it.
const COMPLETIONS = [
  ['runbook resu', 'resume'],
  ['runbook runs --fa', '--failed'],
  ['runbook status @l', '@last'],
  ['runbook run deploy -p reg', 'region='],
  ['runbook run deploy -p region=u', 'region=us'],
  ['runbook run deploy --param=region=u', '--param=region=us'],
  ['runbook show @last ro', 'roll out'],
  ['runbook show @last roll\\ o', 'roll out'],
  ['runbook show @last db', 'db:migrate'],
  ['runbook show @last it', "it's late"],
  ["runbook show @last 'roll o", 'roll out'],
  ['runbook completion "z', 'zsh'],
  ['runbook run deploy --params-file my', 'my values.yaml'],
  ['runbook run deploy --params-file=my', '--params-file=my values.yaml'],
];

test('fish completes commands, options, runs, steps, parameters and files', needs('fish'), async (t) => {
  const project = await projectWithRun(t);
  const offers = async (line) => {
    const script = 'runbook completion fish | source; complete --do-complete $argv[1]';
    const { code, stdout, output } = await project.start('fish', '--no-config', '-c', script, line).ended;
    assert.deepEqual([code, output], [0, stdout]);
    return stdout.split('\n').filter(Boolean).map((offer) => offer.split('\t')[0]);
  };
  for (const [line, expected] of COMPLETIONS) assert.deepEqual(await offers(line), [expected], line);
  assert.deepEqual(await offers('runbook completion '), ['bash', 'zsh', 'fish']);
  assert.ok((await offers('runbook run deploy --params-file ')).includes('my values.yaml'));
});

// zsh completes only in its line editor, so this types each argument into a terminal, followed by Tab and Ctrl-T.
const ZSH_TERMINAL = String.raw`zmodload zsh/zpty
zpty shell zsh -i
zpty -r shell output '*ready>*'
for line in "$@"; do
  zpty -w -n shell "$line"$'\t\C-t'
  zpty -r shell output '*<recorded>*'
done
zpty -d shell`;
const ZSH_RECORDER = `PS1='ready>'
record() { print -r -- "\${(Q)\${(z)BUFFER}[-1]}" >>completed; BUFFER=; print '<recorded>' }
zle -N record; bindkey -e '^T' record`;

for (const [way, setup] of [
  ['from $fpath', 'mkdir functions; runbook completion zsh >functions/_runbook; fpath=(~/functions $fpath); compinit -u -D'],
  ['sourced', 'compinit -u -D; source <(runbook completion zsh)'],
]) {
  test(`zsh completes commands, options, runs, steps, parameters and files (${way})`, needs('zsh'), async (t) => {
    const project = await projectWithRun(t);
    project.write('.zshrc', `autoload -U compinit; ${setup}\n${ZSH_RECORDER}\n`);
    const lines = COMPLETIONS.map(([line]) => line);
    const { code, output } = await project.start('zsh', '-f', '-c', ZSH_TERMINAL, 'zsh', ...lines).ended;
    assert.equal(code, 0, output);
    assert.deepEqual(project.lines('completed'), COMPLETIONS.map(([, expected]) => expected));
  });
}

test('groff formats the manual page without a warning', needs('groff'), async (t) => {
  const project = new Project(t);
  project.write('runbook.1', (await project.runbook('man')).stdout);
  const { code, stdout, output } = await project.start('groff', '-man', '-ww', '-Tascii', '-P-cbou', 'runbook.1').ended;
  assert.deepEqual([code, output], [0, stdout]);
  assert.match(stdout, /EVERYDAY COMMANDS[^]*--params-file/);
});
