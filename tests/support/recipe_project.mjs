// A project with one recipe, and an operator who follows the commands that runbook prints.
import assert from 'node:assert/strict';

import { Project, cache, runbook } from './project.mjs';
import { parse, read } from '../docs/pages.mjs';

/** Returns the recipe of this name in docs/deployment-patterns.md. */
export function pattern(name) {
  return parse(read('docs/deployment-patterns.md')).blocks.find((block) => block.lines[0] === `-- ${name}`).lines.join('\n');
}

export class RecipeProject extends Project {
  /** The output of the last command that `exits` or `follow` ran. */
  output = '';

  constructor(t, env) {
    super(t, { PATH: `${cache}/bin:${process.env.PATH}`, ...env });
    this.install('runbook', `exec '${runbook}' "$@"`);
  }

  /** Prints `text` if the environment variable RUNBOOK_TEST_TRANSCRIPT is set. */
  diagnostic(text) {
    if (process.env.RUNBOOK_TEST_TRANSCRIPT) console.error(text);
  }

  /** Runs a shell command, checks its exit code, and returns its output on one line. */
  async exits(expected, command) {
    const { code, output } = await this.start('sh', '-c', command).ended;
    this.diagnostic(`$ ${command}\n${output}`);
    assert.equal(code, expected, `${command}\n${output}`);
    this.output = output;
    return output.replace(/\s+/g, ' ');
  }

  run(expected, flags = '') {
    return this.exits(expected, `runbook run r.lua ${flags}`);
  }

  /** Returns the suggested runbook commands in the last output. */
  suggestions() {
    const next = this.output.slice(this.output.lastIndexOf('Next:'));
    return [...next.matchAll(/^(?:Next:)? +(runbook .*)$/gm)].map((match) => match[1].replace("'...'", 'checked'));
  }

  /** Runs the first suggested command that contains `text`. */
  follow(expected, text = '') {
    const command = this.suggestions().find((line) => line.includes(text));
    assert.ok(command, `no suggestion contains "${text}"\n${this.output}`);
    return this.exits(expected, command);
  }

  /** Runs the `kubectl delete` command of the last hint. */
  followDeletion() {
    const command = /kubectl [^;:]* delete job\/[\w-]+/.exec(this.output.replace(/\s+/g, ' '));
    assert.ok(command, this.output);
    return this.sh(command[0]);
  }
}
