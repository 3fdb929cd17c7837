// One project whose recipe is edited, with a skip before or after the edit. A truthful operator then brings the run to its end.
import assert from 'node:assert/strict';

import { Move } from './moves.mjs';
import { NOTIFY, PEOPLE, baseTree, editedTree, editsOf, filesOf, pathsOf } from './recipe_edits.mjs';
import { GATE, isBelow } from './shapes.mjs';
import { Commands } from './trial.mjs';

const MOST_COMMANDS = 12;
const RESUME = `resume --approve ${GATE}`;
/** The operator means carol, but uses a name that the recipe does not have. */
const TYPO = 'typo';

/** Returns the sequences of a container, such as `['skip carol', 'rename alice']`. A skip names the step that it means. */
export function sequencesOfEdits(container) {
  const withSkips = (edit) => [[edit], ...['skip bob', 'skip carol'].flatMap((skip) => [[skip, edit], [edit, skip]])];
  return [...editsOf(container).flatMap(withSkips), ...container === 'each' ? [[`skip ${TYPO}`]] : []];
}

export class EditTrial {
  /** `report(moves, kind, detail)` receives the faults. */
  constructor(scenario, store, world, report) {
    Object.assign(this, { scenario, store, world, report, commands: new Commands(store, world) });
    this.tree = baseTree(scenario.container);
    this.paths = pathsOf(this.tree);
  }

  #write(tree) {
    for (const [name, text] of Object.entries(filesOf(tree, this.world.lua))) this.store.project.write(name, text);
  }

  async begin() {
    const { start, hasUntil } = this.scenario;
    await this.world.begin({ start, focus: PEOPLE.bob, kill: () => this.commands.kill() });
    Object.assign(this.store.project.env, this.world.env);
    this.#write(this.tree);
    let reply = await this.commands.run(new Move(hasUntil ? `run --until ${this.paths[PEOPLE.carol]} --allow-unknown-step` : 'run'));
    for (let sessions = 1; !this.world.hasReachedFocus(); sessions++) {
      assert.ok(sessions < MOST_COMMANDS, `the run does not reach its starting state:\n${reply.output}`);
      reply = await this.commands.run(new Move('resume'));
    }
    await this.world.advance(0);
    this.restorers = [await this.store.snapshot(), await this.world.snapshot()];
  }

  /** Applies a sequence to the starting state, and ends the run. */
  async apply(sequence) {
    for (const restore of this.restorers) await restore();
    const run = {
      typed: [],
      now: this.paths,
      /** The former paths that have a record, each with its effect. */
      former: Object.entries(this.paths).map(([effect, path]) => [path, Number(effect)]),
      /** By effect: how often it had acted when it was skipped. */
      skipped: new Map(),
      isLimited: this.scenario.hasUntil,
      fault: (kind, detail) => this.report([...sequence, ...run.typed], sequence.length, kind, detail),
    };
    for (const text of sequence) {
      if (text.startsWith('skip')) {
        await this.#skip(run, text.split(' ')[1]);
      } else {
        const tree = editedTree(this.tree, text);
        this.#write(tree);
        run.now = pathsOf(tree);
      }
    }
    await this.#end(run);
  }

  #acts(effect) {
    return this.world.observe().acts.filter((one) => one.effect === effect).length;
  }

  async #skip(run, name) {
    const effect = PEOPLE[name] ?? PEOPLE.carol;
    if (name === TYPO && this.#acts(effect) > 0) return;
    const path = name === TYPO ? `payout/${TYPO}` : run.now[effect];
    // A step that has succeeded cannot be skipped, and a deleted one has no name.
    if (!path || (await this.commands.run(new Move(`skip ${path} --allow-unknown-step`))).code !== 0) return;
    run.skipped.set(effect, this.#acts(effect));
    if (name === TYPO) run.former.push([path, effect]);
  }

  async #end(run) {
    let move = new Move(RESUME);
    for (let count = 0; count < MOST_COMMANDS; count++) {
      run.typed.push(move);
      const reply = await this.commands.run(move);
      await this.world.settle();
      if (move.values('--until').includes('/')) run.isLimited = false;
      if (run.isLimited && this.#acts(NOTIFY) > 0) return run.fault('runs past --until', 'notify has acted');
      run.isLimited &&= !/stopped (after|before) /.test(reply.output);
      if (reply.isCrash || reply.isRefusal && !reply.hasSession) return run.fault('refuses a true answer', `"${move}" gives ${reply.error}`);
      if (reply.states.includes('ok')) return this.#checkEffects(run);
      move = this.#nextMove(run, reply);
    }
    return run.fault('cannot be ended', `"${run.typed.at(-1)}" does not help`);
  }

  #checkEffects(run) {
    const { done } = this.world.observe();
    for (const [id, path] of Object.entries({ ...this.paths, ...run.now })) {
      const effect = Number(id);
      const count = done.filter((one) => one.effect === effect).length;
      if (count > 1) run.fault('repeats an effect unannounced', `${path} has taken effect ${count} times`);
      if (this.#acts(effect) > run.skipped.get(effect)) run.fault('acts below a skipped or marked step', `${path} acts after its skip`);
      // --reuse keeps a finished step without the step that was inserted into it.
      const isLeftOut = run.skipped.has(effect) || !this.paths[effect] && run.typed.some((move) => move.values('--reuse').includes('payout'));
      if (count === 0 && run.now[effect] && !isLeftOut) run.fault('succeeds without an effect', `${path} has not taken effect`);
    }
  }

  #nextMove(run, reply) {
    const printed = reply.printed.map((line) => Move.printed(line, /[0-9a-f]{4}-[a-z]+-[a-z]+/.exec(line)?.[0]));
    const open = printed.find(({ decision }) => decision?.kind === 'call-done')?.decision.step;
    if (reply.error === 'RB1207' && open) {
      const hasActed = this.world.observe().done.some(({ effect }) => effect === PEOPLE.bob);
      return new Move(hasActed ? `mark ${open} call-done` : `mark ${open} not-done`);
    }
    if (reply.error === 'RB1208') return this.#answerRename(run, reply, printed);
    if (reply.error === 'RB0107' && printed.some((one) => one.values('--until').includes('/'))) {
      return new Move(`${RESUME} --until ${run.now[PEOPLE.carol] ?? '/'} --allow-unknown-step`);
    }
    return printed.find((one) => one.has('--reuse')) ?? new Move(RESUME);
  }

  /** The operator pastes a suggested rename, which must be true, and otherwise types the renames and removals. */
  #answerRename(run, reply, printed) {
    const suggested = printed.find((one) => one.has('--same'));
    for (const [to, from] of (suggested?.values('--same') ?? []).map((value) => value.split('=')).filter(([, old]) => old)) {
      if (!run.former.some(([path, effect]) => isBelow(path, from) && run.now[effect] === to + path.slice(from.length))) {
        run.fault('suggests a wrong rename', `--same ${to}=${from}`);
      }
    }
    if (suggested) return suggested;
    const flags = reply.missingWork.flatMap((missing) => {
      const below = run.former.filter(([path]) => isBelow(path, missing));
      const [path, effect] = below.find(([old]) => old === missing) ?? [];
      if (path) return run.now[effect] ? [`--same ${run.now[effect]}=${path}`] : [`--removed ${path}`];
      const kept = below.find(([, id]) => run.now[id]);
      return [kept ? `--same ${run.now[kept[1]].replace(/\/[^/]*$/, '')}=${missing}` : `--removed ${missing}`];
    });
    const skip = printed.find(({ decision }) => decision?.kind === 'skip');
    if (skip && !run.now[PEOPLE.bob]) {
      run.skipped.set(PEOPLE.bob, this.#acts(PEOPLE.bob));
      return skip;
    }
    return new Move([RESUME, ...flags].join(' '));
  }
}
