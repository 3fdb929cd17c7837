// For each row of the table of stops, the resume form offers the `resume` answers that the command line prints.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { stopTable } from '../../docs/declared.mjs';
import { sampled } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { cases, StopProject } from '../stops/cases.mjs';
import { commandLines } from '../stops/printed_commands.mjs';
import { serve } from './server.mjs';

/** Returns the last flag of each printed `resume`. The form cannot give an answer that needs a step's name or a pattern. */
function printedFlags(output) {
  const resumes = commandLines(output).filter((line) => line.startsWith('runbook resume ') && !/STEP|PATTERN/.test(line));
  return resumes.map((line) => line.match(/--(?!yes)[a-z-]+/g)?.at(-1)).filter(Boolean);
}

/** Resumes from the form, and returns the answers that it then has. */
async function offeredChoices(project, run) {
  const server = await serve(project);
  const { fields } = await server.form(run, 'resume');
  const { answers = '', body } = await server.submit({ ...fields, ...project.env.TOKEN && { 's.token': project.env.TOKEN } });
  await waitUntil(() => /runbook resume \(pid \d+\) exited/.test(server.process.output), { describe: () => body });
  const { html } = await server.form(run, 'resume');
  return (answers + html).match(/<input type="(?:radio|checkbox)"[^]*?<\/label>/g) ?? [];
}

/** The radio button of a conflict has the flag as its value, and a checkbox has it as its name. */
function offers(choice, flag) {
  return choice.includes(flag) || choice.includes(`name="${flag.slice(2)}"`) || (flag === '--from' && choice.includes('value="rewind"'));
}

/** Only `run`, `undo`, `resume --rerun` or a `resume` that names no run reaches these. The resume form sends none of them. */
const OF_OTHER_COMMANDS = ['ambiguous_root', 'failed_command', 'ignored_setting', 'later_run', 'mistyped_limit', 'other_clone', 'other_commit',
  'other_run', 'read_of_store', 'removed_item', 'stopped_run'];

describe('the resume form', { concurrency: 2 }, () => {
  for (const row of sampled(stopTable().filter(({ kind, stopsUnattended }) => stopsUnattended && !OF_OTHER_COMMANDS.includes(kind)))) {
    test(row.kind, { skip: cases[row.kind].skip }, async (t) => {
      const project = new StopProject(t);
      const [command, run = (await project.json('status')).run, ...flags] = await cases[row.kind].prepare(project, true);
      assert.deepEqual([command, flags], ['resume', []]);
      const restore = project.snapshot();
      const output = await project.exits(row.exit, 'resume', run);
      restore();
      const choices = await offeredChoices(project, run);
      const missing = printedFlags(output).filter((flag) => !choices.some((choice) => offers(choice, flag)));
      assert.deepEqual(missing, [], `${output}\n${choices.join('\n')}`);
    });
  }
});
