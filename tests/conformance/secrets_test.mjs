// Every primitive that accepts a secret gets an awkward one, and a tool or server that repeats it in an error. No part
// of the secret may appear in a log, the journal, an error or a command line.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { FORMS, MARKER, installEchoingTools, startEchoingServer } from './echoing.mjs';
import { Project, declarations } from '../support/project.mjs';
import { secretCalls } from './secret_calls.mjs';
import { sampled } from '../support/share.mjs';

const TOOLS = ['echoing', 'aws', 'devspace', 'docker', 'git', 'helm', 'kubectl', 'minikube', 'nix', 'node', 'sops', 'ssh', 'terraform', 'vault'];

/** About 1,100 bytes: runbook shortens messages to 1,000 bytes or fewer. */
function awkwardSecret(lineBreak) {
  const specials = ['"', "'", '%{', '${', '\\', ' ', '&<', 'é', lineBreak];
  return Array.from({ length: 100 }, (_, i) => `${MARKER}${i}${specials[i % specials.length]}`).join('') + MARKER;
}

/** An HTTP header cannot hold a newline, so each call also gets the secret on one line. */
const SECRETS = [awkwardSecret('\n'), awkwardSecret('-')];

/** The calls in which no mock can receive the secret. Their results and errors are searched all the same. */
const NEVER_SENT = [
  [/^eth\.\w+ (key|password|mnemonic|passphrase)$/, 'keys are used locally'],
  [/^chainlink\.(health|metrics) (?!token)/, 'it needs no credentials'],
  [
    /^(devspace\.connect|terraform\.connect|compose\.status) |^(docker\.remove logins|git\.commit password)$/,
    'the option comes from the handle, and the command of this primitive does not need it',
  ],
  [/^terraform\.(output|unlock) vars$/, 'only OpenTofu takes variables in these commands'],
  [/^(fs|template|yaml)\./, 'they contact nothing'],
];

function recipe(calls, url) {
  const steps = calls.map(
    ({ name, lua }) => `step('announce ${name}', function() require('fs').write('case', '${name}\\n') end)
pcall(step, '${name}', { on_unknown = 'fail', timeout = '2m' }, function() return ${lua} end)`,
  );
  return `local s, url = secret('s', { env = 'TEST_ECHO' }), '${url}'\n${steps.join('\n')}\n`;
}

function filesUnder(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return filesUnder(path);
    return entry.isFile() ? [path] : [];
  });
}

function assertClean(where, text) {
  for (const form of FORMS) {
    const at = text.indexOf(form);
    assert.ok(at < 0, `${where} has a part of the secret: ${text.slice(Math.max(0, at - 300), at + 60)}`);
  }
}

/** Makes the calls in one run, and returns the names of those that sent the secret, and the run's output. */
async function run(t, calls, secret) {
  const project = new Project(t, { TEST_ECHO: secret, KEY: `0x${'7'.repeat(64)}` });
  installEchoingTools(project, TOOLS);
  project.write('node_modules/.bin/hardhat', project.read('bin/echoing'), 0o755);
  project.write('template', '{{value}}');
  project.write('main.tf', 'variable "value" {}\n');
  project.write('recipe.lua', recipe(calls, await startEchoingServer(project)));

  const { code, output } = await project.runbook('run', 'recipe.lua');
  assertClean('the output of run', output);
  assert.equal(code, 0, output);
  assertClean('a command line', project.read('command_lines'));
  for (const file of filesUnder(project.path('.runbook')).filter((path) => !path.endsWith('/secrets.json'))) {
    assertClean(file, readFileSync(file, 'latin1'));
  }
  return { received: project.lines('received'), output };
}

test('secrets', { concurrency: 4 }, async (t) => {
  const calls = declarations().flatMap(secretCalls);
  const modules = new Set(process.env.CONFORMANCE?.split(' ') ?? calls.map(({ name }) => name.split('.')[0]));
  const check = async (own, module) => {
    const mine = calls.filter(({ name }) => name.startsWith(`${module}.`));
    const runs = await Promise.all(SECRETS.map((secret) => run(own, mine, secret)));
    const untested = mine
      .map(({ name }) => name)
      .filter((name) => !runs.some(({ received }) => received.includes(name)) && !NEVER_SENT.some(([names]) => names.test(name)));
    const why = runs[1].output.split('\n').filter((line) => untested.some((name) => line.includes(`   ${name} `)));
    assert.equal(untested.length, 0, `no mock received the secret of these calls: ${untested.join(', ')}\n${why.join('\n')}`);
  };
  await Promise.all(sampled([...modules]).map((module) => t.test(module, (own) => check(own, module))));
});
