// One project whose run fails, and whose file or recipe is then corrected. A truthful operator ends the run, also after a kill.
import { isDeepStrictEqual } from 'node:util';

import { CorrectionRecipe, isDeclared, isKept, stateOf } from './correction_recipes.mjs';
import { Move } from './moves.mjs';
import { fillAnswers } from './reply.mjs';
import { Commands } from './trial.mjs';

const MOST_COMMANDS = 6;
const COMMIT = 'git add . && git -c user.name=a -c user.email=a@example.com commit -qm change';

export class CorrectionTrial {
  /** What the trial has covered. */
  counts = { 'automatic plans': 0, 'answered plans': 0, 'replaced runs': 0, kills: 0, 'kills between two sessions': 0 };

  /** `report(moves, kind, detail)` receives the faults. */
  constructor(scenario, store, world, report) {
    Object.assign(this, { scenario, store, world, report, project: store.project, commands: new Commands(store, world) });
    this.recipe = new CorrectionRecipe(scenario.random, scenario.shape, scenario.declaration);
  }

  get #ledger() {
    return this.world.directory.lines('ledger');
  }

  #write(version) {
    for (const [name, text] of Object.entries(this.recipe.files(version))) this.project.write(name, text);
  }

  async #snapshot() {
    const restorers = [await this.store.snapshot(), await this.world.snapshot()];
    return async () => {
      for (const restore of restorers) await restore();
    };
  }

  /** Fails and corrects a run. Beforehand, an uninterrupted run of the corrected project shows the expected state. */
  async #begin() {
    Object.assign(this.project.env, this.world.env);
    this.#write('fixed');
    this.world.directory.write('online', '');
    await this.project.exits(0, 'run', 'r.lua');
    this.expected = stateOf(this.#ledger);
    this.#write('broken');
    if (process.env.REPAIRS_SEQUENCE) console.error(Object.values(this.recipe.files('broken')).join('\n'));
    await this.project.sh(`rm "$LEDGER/online" "$LEDGER/ledger"; git init -q; ${COMMIT}`);
    await this.project.exits(1, 'run', 'r.lua');
    this.before = this.#ledger;
    this.#write('fixed');
    this.world.directory.write('online', '');
    if (this.recipe.correction === 'commit') await this.project.sh(COMMIT);
  }

  /** Ends the run without a kill, starting with this command. */
  async #repair(command) {
    const run = await this.#end({ typed: [], allowed: [] }, new Move(command));
    if (!run) return undefined;
    if (run.reply.hasFollowedPlan) this.counts['automatic plans'] += 1;
    if (run.hasAnswered) this.counts['answered plans'] += 1;
    if (run.reply.newRun) this.counts['replaced runs'] += 1;
    const needsReplacement = command === 'run' && this.before.every((line) => line.startsWith('build'));
    if (this.scenario.declaration === 'declared' && (run.hasAnswered || needsReplacement && !run.reply.newRun)) {
      this.report(run.typed, 'asks although every step has its option', `${run.typed.length} commands were needed`);
    }
    return run;
  }

  /** Repairs the run, and then repeats the last command with a kill at up to `kills` journal writes. */
  async explore(runKilled, kills) {
    await this.#begin();
    const { random } = this.scenario;
    const mayBeReplaced = !this.before.some((line) => /^(payment|restart)/.test(line));
    if (mayBeReplaced) {
      const restore = await this.#snapshot();
      await this.#repair('run');
      await restore();
    }
    const run = await this.#repair(mayBeReplaced ? 'resume' : random.pick('resume', 'resume', 'run'));
    if (!run) return;
    const uninterrupted = this.#onceCalls();
    const stride = () => (kills === Infinity ? 1 : 1 + random.below(8));
    for (let point = stride(); this.counts.kills < kills; point += stride()) {
      await run.restore();
      const reply = await this.commands.run(run.reply.move, (argv) => runKilled(this.project, point, argv));
      if (reply.signal !== 'SIGKILL') return;
      this.counts.kills += 1;
      if (reply.hasFollowedPlan && reply.resumes === 1) this.counts['kills between two sessions'] += 1;
      const killed = { typed: [...run.typed, `(kill at write ${point})`], allowed: [...run.allowed], isKilled: true };
      if (await this.#end(killed, new Move('resume')) && !isDeepStrictEqual(this.#onceCalls(), uninterrupted)) {
        this.report(killed.typed, 'makes other calls after a kill', `${this.#onceCalls()} instead of ${uninterrupted}`);
      }
    }
  }

  #stepOf(line) {
    return this.recipe.stepsBelow(line.split(' ')[1])[0];
  }

  /** The lines of the calls that an interruption must not repeat. */
  #onceCalls(ledger = this.#ledger) {
    return ledger.filter((line) => line.startsWith('payment') || line.startsWith('restart') && !isDeclared(this.#stepOf(line)));
  }

  /** Returns `run` if it has succeeded. Its `restore` then returns to the state before the last command. */
  async #end(run, first) {
    for (let move = first, count = 0; move && count < MOST_COMMANDS; count++) {
      if (!run.isKilled) run.restore = await this.#snapshot();
      run.typed.push(move);
      run.reply = await this.commands.run(move);
      if (run.reply.code === 0 && !move.decision) {
        for (const [kind, detail] of this.#check(run)) this.report(run.typed, kind, detail);
        return run;
      }
      move = this.#nextMove(run);
    }
    this.report(run.typed, 'cannot be ended', `"${run.reply.move}" gives ${run.reply.error}`);
    return undefined;
  }

  #nextMove(run) {
    const { reply } = run;
    const parse = (line) => Move.printed(line, line.split(' ')[2]);
    if (reply.error === 'RB1207') {
      const { step } = reply.printed.map(parse).find(({ decision }) => decision?.kind === 'call-done').decision;
      const key = ` ${this.recipe.stepsBelow(step)[0].name} ${step.includes('/a/') ? 'a' : 'b'}`;
      const hasActed = this.#ledger.slice(this.before.length).some((line) => line.endsWith(key));
      return new Move(`mark ${step} ${hasActed ? 'call-done' : 'not-done'}`);
    }
    if (reply.move.decision) return new Move('resume');
    if (reply.refersToResume) return reply.printed.map(parse).find(({ command }) => command === 'resume');
    if (!reply.template) return undefined;
    if (reply.error === 'RB0106') return parse(fillAnswers(reply.template, () => false));
    run.hasAnswered = true;
    return parse(fillAnswers(reply.template, (path) => {
      const asked = this.recipe.stepsBelow(path).filter((step) => step.kind !== 'check' && !isDeclared(step));
      if (asked.some(isKept)) return false;
      run.allowed.push(...asked);
      return true;
    }));
  }

  * #check({ allowed }) {
    const added = this.#ledger.slice(this.before.length);
    for (const line of added.filter((one) => one.startsWith('backup') && this.before.includes(one))) yield ['loses a backup', line];
    const calls = this.#onceCalls();
    for (const line of new Set(calls)) {
      const count = calls.filter((one) => one === line).length;
      const most = allowed.includes(this.#stepOf(line)) ? 2 : 1;
      if (count > most) yield ['repeats a call that nobody has allowed', `${line}: ${count} times`];
    }
    const state = stateOf(this.#ledger);
    if (!isDeepStrictEqual(state, this.expected)) {
      yield ['ends unlike an uninterrupted run', `${JSON.stringify(state)} instead of ${JSON.stringify(this.expected)}`];
    }
  }
}
