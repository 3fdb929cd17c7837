// A project with a nightly recipe, and a profile `prod` whose notifications are collected in a file.
import assert from 'node:assert/strict';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

export const ALL_EVENTS = '[failed, waiting, unknown, timed_out, not_started, blocked, crashed, succeeded]';

/** `prepare` fails while the file `broken` exists. `send` is a once call that hangs while `hang` exists. */
export const nightlyRecipe = (options = '') => `local process = require 'process'
local p = recipe { params = { day = param.string { default = 'none' } } }
step('prepare', function()
  process.run { 'sh', '-c', 'if [ -e broken ]; then echo private output >&2; exit 3; fi', idempotent = true }
end)
step('send', { ${options} }, function()
  process.run { 'sh', '-c', 'while [ -e hang ]; do echo $$ >> hanging; sleep 0.05; done; echo "$0" >> sent', p.day }
end)
output { day = p.day }`;

export class NightlyProject extends Project {
  #seen = 0;

  constructor(t, options = '') {
    super(t);
    this.write('nightly.lua', nightlyRecipe(options));
    this.notify(`{ command: [sh, -c, 'cat >> messages'], on: ${ALL_EVENTS} }`);
  }

  notify(...targets) {
    this.write('runbook.yaml', `version: 1\nprofiles:\n  staging: {}\n  prod:\n    notify: [${targets.join(', ')}]\n`);
  }

  async exits(code, ...args) {
    const ran = await this.runbook(...args);
    assert.equal(ran.code, code, `${args.join(' ')}\n${ran.output}`);
    return ran;
  }

  /** Returns the notifications since the previous call. */
  messages() {
    const all = this.lines('messages').map((line) => JSON.parse(line));
    const fresh = all.slice(this.#seen);
    this.#seen = all.length;
    return fresh;
  }

  /** Asserts the events since the previous call, and returns their messages. */
  expect(...events) {
    const messages = this.messages();
    assert.deepEqual(messages.map((message) => message.event), events, JSON.stringify(messages));
    return messages;
  }

  /** Starts a command, and returns it when it hangs inside the once call. */
  async hang(...args) {
    await this.sh('rm -f hanging; touch hang');
    const started = this.start(runbook, ...args);
    this.defer(() => started.child.kill('SIGKILL'));
    await waitUntil(() => this.read('hanging'), { process: started });
    return started;
  }

  /** Sends a signal to a command inside the once call, before the call has taken effect. */
  async interrupt(signal, ...args) {
    const started = await this.hang(...args);
    started.child.kill(signal);
    const ended = await started.ended;
    const isGone = async () => !(await this.sh('cat /proc/$(tail -n 1 hanging)/cmdline || true'));
    await waitUntil(isGone);
    await this.sh('rm hang hanging');
    return ended;
  }
}

export const night = (day, ...more) => ['run', 'nightly.lua', '--profile', 'prod', '-p', `day=${day}`, '--once-for', day, ...more];
