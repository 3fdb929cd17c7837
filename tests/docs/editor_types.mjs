// Runs lua-language-server on the generated definitions and on every recipe in the manual, with the settings that
// `runbook new` writes. tests/real/linters.sh runs this file, after `sh tests/real/setup.sh lua_language_server`.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache } from '../support/paths.mjs';
import { emptyProject, markdownFiles, parse, read } from './pages.mjs';

/** These prove that the definitions are loaded, and do not accept everything. */
const MISTAKES = [
  ['undefined-field', `require('process').rum { 'ls' }`],
  ['undefined-field', `log(require('process').sh { 'ls' }.returncode)`],
  ['undefined-field', `log(require('ssh').host('web'):sh('ls').returncode)`],
  ['missing-fields', `require('eth').chain { chain_id = 1 }`],
  ['missing-fields', `require('process').sh { cwd = 'app' }`],
  ['assign-type-mismatch', `require('process').run { 'ls', cwd = true }`],
];

/** Returns the findings in the project as "FILE:LINE: CODE: MESSAGE". */
function findings(project) {
  const report = project.path('report.json');
  const server = spawnSync(join(cache, 'bin/lua-language-server'), ['--check', project.path('.'), '--checklevel=Warning',
    '--check_format=json', `--check_out_path=${report}`, `--logpath=${project.path('.log')}`], { encoding: 'utf8' });
  assert.ok(fs.existsSync(report), server.error ?? server.stdout + server.stderr);
  return Object.entries(JSON.parse(fs.readFileSync(report))).flatMap(([uri, list]) => list.map(({ range, code, message }) =>
    `${uri.split(`${project.path('.')}/`).pop()}:${range.start.line + 1}: ${code}: ${message.split('\n')[0]}`)).sort();
}

test('the language server accepts the definitions and the manual, and finds mistakes', async (t) => {
  const project = emptyProject(t);
  await project.exits(0, 'new', 'starter.lua');
  // The server does not check a library, so the definitions become files of the workspace.
  fs.renameSync(project.path('.runbook/meta'), project.path('definitions'));
  for (const page of ['README.md', ...markdownFiles('docs')]) {
    for (const { lines, start } of parse(read(page)).blocks.filter(({ language }) => language === 'lua')) {
      const library = /^-- (lib\/\S+\.lua)/.exec(lines[0])?.[1];
      // The padding gives a finding the line number in its page.
      project.write(`${page}/${library ?? `${start}.lua`}`, `${'\n'.repeat(start)}${lines.join('\n')}\n`);
    }
  }
  project.write('mistakes.lua', MISTAKES.map(([, line]) => `${line}\n`).join(''));

  const found = findings(project);
  const unexpected = found.filter((finding) => !finding.startsWith('mistakes.lua:'));
  assert.ok(unexpected.length === 0, unexpected.join('\n'));
  MISTAKES.forEach(([code, line], index) => {
    assert.ok(found.some((finding) => finding.startsWith(`mistakes.lua:${index + 1}: ${code}:`)), `${line}\n${found.join('\n')}`);
  });
});
