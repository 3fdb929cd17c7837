// The commands in the engine's hints and notices are data, so that no scanner has to find them.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../support/paths.mjs';

// The errors of these folders arise in a step, and are shown from the journal.
const FOLDERS_WITH_STORED_ERRORS = /^(io|lua|step)\//;
const EXCEPTIONS = {
  'cli/commands/demo.cc': 'the command is for another directory',
  'cli/shared/if_head.cc': 'the command is part of the prose',
  'cli/shared/recorded_run.cc': 'the command is in the message',
  'journal/load.cc': 'the command is in the message',
  'store/sqlite_store.cc': 'the command is in the message',
  'web/model/live_run.cc': 'the web UI prints a hint as it is',
};
const SCANNING_FILES = {
  'advice/command_scanner.cc': 'the scanner',
  'advice/offered_commands.cc': "a recipe's hint",
  'advice/repeating_commands.cc': 'a stored hint',
  'advice/suggested_commands.cc': 'a ForeignText, and a hint without advice',
  'view/ending.cc': 'stored hints and notes',
  'view/errors/decision_cards.cc': 'a stored hint',
  'view/errors/failure_card.cc': 'a stored hint',
  'view/run_page.cc': "stored warnings, and a job's hint",
  'web/pages/conflict_forms.cc': 'the commands of a stored stop',
};

const ERROR = /\b(?:Error(?: \w+)?|refuse\w*|a\w+_error|format_advice|add_answer|set_decision)\(|\bhint \+?= /;
const NOTICE = /\b(?:format_sentence|Notice::\w+|tell)\(|\.(?:print|warn|notice|show|report)\(|notices\.\w+_back\(/;
const COMMANDS = 'answer|approve|cancel|deny|doctor|files|logs|mark|prune|resume|rewind|runs?|schedule|services|show|skip|state|status|stop|store|undo';
const AS_TEXT = new RegExp(`\\b(?:command_text|line_text)\\(|\\brunbook (?:${COMMANDS})\\b`);
const SCAN = /\b(?:commands_in|put_into|render_suggestions|take_command)\(/;

const statementsOf = (source) => source.replace(/\/\/ .*/g, '').replace(/"\n\s*"/g, '').split(/;\n|\) \{\n/);
const hasCommandAsText = (file, source) => statementsOf(source).some((statement) => AS_TEXT.test(statement)
  && (NOTICE.test(statement) || (ERROR.test(statement) && !FOLDERS_WITH_STORED_ERRORS.test(file))));
const filesIn = (directory) => readdirSync(join(top, 'engine', directory), { withFileTypes: true })
  .flatMap((entry) => (entry.isDirectory() ? filesIn(join(directory, entry.name)) : [join(directory, entry.name)]));
const sources = filesIn('.').filter((file) => file.endsWith('.cc')).sort().map((file) => [file, readFileSync(join(top, 'engine', file), 'utf8')]);

test('hints and notices mention commands as data', () => {
  const found = sources.filter(([file, source]) => hasCommandAsText(file, source)).map(([file]) => file);
  assert.deepEqual(found, Object.keys(EXCEPTIONS), 'pass a CommandLine to format_advice() or format_sentence()');
});

test('only the readers of foreign text use the scanner', () => {
  const found = sources.filter(([, source]) => SCAN.test(source)).map(([file]) => file);
  assert.deepEqual(found, Object.keys(SCANNING_FILES), "show a Sentence, with a ForeignText for a recipe's, a module's or a stored text");
});

test('a command that is text is found', () => {
  assert.ok(hasCommandAsText('cli/a.cc', 'refuse(Code::usage, "no", "see: " + command_text("status", {run}));\n'));
  assert.ok(hasCommandAsText('session/a.cc', 'error.hint += "\\nor: runbook cancel";\n'));
  assert.ok(hasCommandAsText('cluster/a.cc', 'cluster.print("see: runbook "\n  "runs");\n'));
  assert.ok(hasCommandAsText('step/a.cc', 'session.notice("to repeat it: " + line_text(rerun));\n'));
  assert.ok(!hasCommandAsText('step/a.cc', 'throw Error(Code::cancelled, "no", "then runbook resume");\n'));
  assert.ok(!hasCommandAsText('cli/a.cc', 'refuse_with_advice(Code::usage, "no", format_advice("see: {}", CommandLine{"runs"}));\n'));
});
