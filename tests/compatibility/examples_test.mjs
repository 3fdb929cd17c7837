// Runs the README, the manual and the examples of the last release with this build, and judges exit codes. See README.md.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { parse, read } from '../docs/pages.mjs';
import { Project, runbook, top } from '../support/project.mjs';
import { releasedCommit } from '../support/released.mjs';

const LIST = 'tests/compatibility/differences.txt';
const listed = (read(LIST).match(/^[^#\n].*/gm) ?? []).map((line) => line.split(' | '));

/** Replaces the release's tests/docs/transcript.mjs, so that any output is accepted. */
const ANY_OUTPUT = 'export const completeLines = () => [], haveSameWords = () => true, missingLines = () => [];\n';
/** How the release's tests/docs/examples_test.mjs reports a command with another exit code, and its output. */
const WRONG_EXIT = /(\S+\.md:\d+: exit code \d+, expected \d+)\. The output was:([^]*?)(?=^ *\S+\.md:\d+: exit code|^ *code: )/gm;

/** Returns a project with the files of the release. As in the default tests, its PATH lacks the tools that tests must mock. */
async function unpackRelease(t) {
  const home = new Project(t, { TOP: top });
  const release = new Project(t, { RUNBOOK_BINARY: runbook });
  await home.sh('sh "$TOP/tests/support/make_home.sh" "$HOME"');
  await home.sh(`git -C "$TOP" archive -o "$HOME/release.tar" ${releasedCommit} ||
    { echo 'This clone may lack the commit. To get it: git fetch --unshallow'; exit 1; }`);
  Object.assign(release.env, { HOME: home.root, PATH: home.path('bin'), TZ: 'UTC' });
  await release.sh('tar -xf "$HOME/release.tar"');
  assert.ok(fs.existsSync(join(top, 'examples/node_modules')), 'the examples need anvil: sh examples/setup.sh node');
  fs.symlinkSync(join(top, 'examples/node_modules'), release.path('examples/node_modules'));
  release.write('tests/docs/transcript.mjs', ANY_OUTPUT);
  return release;
}

// Each of these functions returns its differences, as [the text for differences.txt, the output].

/** Runs the matching cases of one of the release's tests of its manual, which know that release's conventions for examples. */
async function runManual(release, file, pattern) {
  const { output } = await release.start('node', '--test-reporter=tap', `--test-name-pattern=${pattern.source}`, file).ended;
  const cases = [...output.matchAll(/^ *(ok|not ok) \d+ - (.+)\n( +)---\n([^]*?)^\3\.\.\.$/gm)].filter(([, , name]) => pattern.test(name));
  assert.ok(cases.length > 0 && /^# tests \d/m.test(output), output);
  return cases.filter(([, result]) => result !== 'ok').flatMap(([, , name, , report]) => {
    const commands = [...report.matchAll(WRONG_EXIT)];
    return commands.length > 0 ? commands.map(([, difference, printed]) => [difference, printed]) : [[`${name}: fails`, report]];
  });
}

/** The examples of the reference need files and servers, so they are only checked. A call of another recipe cannot even be checked. */
async function checkReference(release) {
  const differences = [];
  for (const page of ['docs/language.md', ...fs.readdirSync(release.path('docs/modules')).map((name) => `docs/modules/${name}`)]) {
    const directory = page.replace(/\.md$/, '');
    const ending = page.endsWith('/test.md') ? '_test.lua' : '.lua';
    for (const { language, lines, start } of parse(release.read(page)).blocks) {
      const text = lines.join('\n');
      if (language === 'lua' && !text.includes('run_recipe(')) release.write(`${directory}/line_${start}${ending}`, text);
    }
    differences.push(...await runCommand(release, 'check', directory));
  }
  return differences;
}

async function runCommand(release, ...args) {
  const { code, signal, output } = await release.runbook(...args);
  return code === 0 ? [] : [[`runbook ${args.join(' ')}: exit code ${code ?? signal}, expected 0`, output]];
}

/** Each failed test is a difference of its own, so that a listed one does not hide the others. */
async function testExamples(release) {
  const { code, stdout, output } = await release.runbook('test', 'examples', '--output', 'json');
  const results = stdout.split('\n').filter(Boolean).map((line) => JSON.parse(line));
  const failures = results.filter(({ ok }) => !ok);
  assert.ok(results.length > 0, output);
  assert.equal(code, failures.length > 0 ? 1 : 0, output);
  return failures.map(({ file, test: name, error }) => [`${file}: ${name}: fails`, error.message]);
}

test('each listed difference names a heading of docs/upgrading.md', () => {
  const headings = parse(read('docs/upgrading.md')).prose.match(/(?<=^#+ ).+/gm);
  assert.deepEqual(listed.filter(([, heading]) => !headings.includes(heading)), []);
});

test('the examples of the last release end as they did, except for the listed differences', async (t) => {
  const release = await unpackRelease(t);
  const differences = new Map([
    ...await runManual(release, 'tests/docs/examples_test.mjs', /\.md$/),
    ...await runManual(release, 'tests/docs/configuration_test.mjs', /^each runbook\.yaml/),
    ...await checkReference(release),
    ...await runCommand(release, 'check', 'examples'),
    ...await testExamples(release),
  ]);
  const known = listed.map(([difference]) => difference);
  const problems = [
    ...[...differences].filter(([text]) => !known.includes(text)).map(([text, output]) => `Not in ${LIST}: ${text}\n${output}`),
    ...known.filter((text) => !differences.has(text)).map((text) => `No longer occurs; remove it from ${LIST}: ${text}`),
  ];
  assert.ok(problems.length === 0, problems.join('\n\n'));
});
