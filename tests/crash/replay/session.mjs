// Writes a recipe, runs one session of it, and extracts the questions and warnings from its events.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';

import { Project, runbook } from '../../support/project.mjs';

// Every session syncs files, which is slow on a disk.
if (fs.existsSync('/dev/shm')) process.env.TMPDIR = '/dev/shm';

// `verify()` and `finish()` fail until the file `online` exists. The first is a read, and the second a once call.
const PRELUDE = `local fs, process, state = require 'fs', require 'process', require 'state'
local function once(script) return process.run { 'sh', '-ec', script } end
local function idempotent(script) return process.run { 'sh', '-ec', script, idempotent = true } end
local function query(script) return process.run { 'sh', '-ec', script, reads = true }.text end
local function verify(file) query('test -e ' .. (file or 'online')) end
local function finish() once 'test -e online' end`;

const header = (onReplay) => (onReplay ? `recipe { on_replay = '${onReplay}' }` : '');

/** Writes a situation's `files`, and a.lua: its `recipe`, or the step `s` with its `options` and `body`. */
export function prepare(project, { files = {}, options = '', body, recipe }, onReplay) {
  for (const [name, content] of Object.entries(files)) project.write(name, content);
  const steps = recipe ?? `step('s', { ${options} }, function()\n${body}\nend)`;
  project.write('a.lua', `${header(onReplay)}\n${PRELUDE}\n${steps}\n`);
  return project;
}

export const create = (t, situation, onReplay) => prepare(new Project(t), situation, onReplay);

/** Runs `run` or `resume`. In the result, `code` is null after a kill, and `conflict` is the kind of the question. */
export async function session(project, args, program = runbook) {
  const { code, stdout, output } = await project.start(program, ...args, '--output', 'json').ended;
  // A killed process can leave its last line incomplete.
  const events = stdout.split('\n').slice(0, -1).map((line) => JSON.parse(line));
  const error = events.find(({ type }) => type === 'session.ended')?.error;
  const warnings = events.filter((event) => event.function === 'replay warning').map(({ value }) => value);
  const rollbacks = events.filter(({ key }) => key?.startsWith('rollback ')).map(({ value }) => value);
  const outputs = events.find(({ type }) => type === 'output.set')?.values;
  const report = output.replace(/^\{"v":.*\n/gm, '');
  return { code, events, error, conflict: error?.detail?.conflict, warnings, rollbacks, outputs, report };
}

/** Runs a session that must end with `code`. */
export async function exits(project, code, command, program) {
  const ended = await session(project, command.split(' '), program);
  assert.equal(ended.code, code, `runbook ${command} exited with ${ended.code}, not ${code}:\n${ended.report}`);
  return ended;
}

/** Runs a session that must stop with a question about a conflict of this kind. */
export async function asks(project, kind, command = 'resume') {
  const ended = await exits(project, 11, command);
  assert.equal(ended.conflict, kind, ended.report);
  return ended;
}

/** Answers `question` and all further questions with --reuse. The run must then succeed. */
export async function reuseAll(project, question) {
  let ended = question;
  for (let answers = 0; ended.conflict && answers < 10; answers++) {
    ended = await session(project, ['resume', '--reuse', ended.error.path]);
  }
  assert.equal(ended.code, 0, ended.report);
}

/** Returns the arguments of each command that an error report suggests, as printed. */
export const suggestions = (report) => report.slice(report.lastIndexOf('Next:')).match(/(?<=runbook )(?!status )[^#\n]*/g) ?? [];

/** Runs the first of a session's suggested commands that matches `pattern`. It must succeed. Returns its output. */
export function follow(project, { report }, pattern, flags = '') {
  const command = suggestions(report).find((line) => pattern.test(line));
  assert.ok(command, report);
  return project.sh(`'${runbook}' ${command} ${flags} 2>&1`);
}

/** Follows a question's suggestion to start over, until the run has succeeded. Returns the last session's output. */
export async function startOver(project, question) {
  if (!question.error.detail.rewind_to) return follow(project, question, /--rerun/);
  await follow(project, question, /^rewind/, '--yes');
  return (await exits(project, 0, 'resume')).report;
}

/** Runs a situation's first session, which ends with `exit`, and then its shell command `repair`. */
export async function failAndRepair(project, { exit = 1, repair } = {}, program = runbook) {
  const ended = await exits(project, exit, 'run a.lua', program);
  project.write('online', '');
  if (repair) await project.sh(repair);
  return ended;
}

/** Compares files with their expected lines, joined by spaces. `null` stands for a missing file. */
export function assertFiles(project, expected) {
  const actual = Object.keys(expected).map((name) => [name, project.exists(name) ? project.lines(name).join(' ') : null]);
  assert.deepEqual(Object.fromEntries(actual), expected);
}

/** Lists the files under a directory of the project, by their paths in the project. */
export function filesUnder(project, directory) {
  return fs.readdirSync(project.path(directory), { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesUnder(project, path) : [path];
  });
}
