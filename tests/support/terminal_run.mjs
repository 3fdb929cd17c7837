// Runs runbook in a tmux terminal, and answers its prompts.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { runbook } from './project.mjs';
import { waitUntil } from './wait.mjs';

export class TerminalRun {
  static #count = 0;
  #seen = 0;

  /** Starts `runbook ARGS` in the project. Plain output keeps the answered prompts on the screen; null omits -o. */
  constructor(project, args, output = 'plain', { columns = 120, rows = 300 } = {}) {
    const socket = project.path(`tmux${TerminalRun.#count++}`);
    const options = { cwd: project.root, env: project.env, encoding: 'utf8' };
    this.tmux = (...words) => execFileSync('tmux', ['-S', socket, '-f', '/dev/null', ...words], options);
    const script = 'trap : INT; "$@"; echo "exit $?."; exec sleep 600';
    this.tmux('new-session', '-d', '-x', `${columns}`, '-y', `${rows}`, 'sh', '-c', script, 'sh', runbook, ...args, ...(output ? ['-o', output] : []));
    project.defer(() => this.tmux('kill-server'));
  }

  get screen() {
    return this.tmux('capture-pane', '-p', '-J');
  }

  /** Waits for `text` after the previously expected text. Returns the screen between the two. */
  async expect(text) {
    const describe = () => `"${text}" did not appear:\n${this.screen.trimEnd()}`;
    await waitUntil(() => this.screen.includes(text, this.#seen), { describe });
    const screen = this.screen;
    const start = this.#seen;
    this.#seen = screen.indexOf(text, start) + text.length;
    return screen.slice(start, this.#seen);
  }

  /** Waits until the visible screen matches `pattern`. */
  async shows(pattern) {
    await waitUntil(() => pattern.test(this.screen), { describe: () => `${pattern} did not appear:\n${this.screen.trimEnd()}` });
  }

  /** Sends keys by their tmux names. */
  press(...keys) {
    this.tmux('send-keys', ...keys);
  }

  /** Waits for the next prompt, checks that it matches `pattern`, and types a line. Returns the prompt. */
  async answer(pattern, line) {
    const prompt = await this.expect('your choice:');
    assert.match(prompt, pattern);
    this.press(line, 'Enter');
    return prompt;
  }

  /** Waits for the program's end, and checks its exit code and that it did not prompt again. */
  async exits(code) {
    assert.doesNotMatch(await this.expect(`exit ${code}.`), /your choice:/);
  }
}
