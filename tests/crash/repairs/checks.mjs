// The checks. They compare what has happened in the world with what the operator has decided and was told.
import { names } from './reply.mjs';
import { isBelow } from './shapes.mjs';

const ENDED = ['ok', 'cancelled', 'undone'];

const countOf = (executions, effect) => executions.filter((one) => one.effect === effect.id).length;

/** What the operator knows after a sequence of commands. */
export class Knowledge {
  /** Whether the recipe has been edited, and whether the run has reached the edited step since. */
  isEdited = false;
  hasNewName = false;
  /** Whether the last session has asked if the edited step was renamed. Until the answer, its two names are different steps. */
  isRenameOpen = false;
  /** The ID of the latest run, and the state in which its last session has left it. */
  run;
  state;
  /** Whether `--fresh` has left an earlier run unfinished. */
  hasOtherRun = false;
  /** The move that has begun to end the run. */
  ending;
  /** The skips and marks in force: `{ step, kind, effects }`. */
  decisions = [];
  /** Every `done` mark of the latest run, in force or not: `{ step, effects }`. */
  doneMarks = [];
  /** The effects that a `done` or `call-done` in force declares finished. */
  markedDone = [];
  /** The effects that the operator has declared new, which lasts for the run, and that have not acted since. */
  declaredNew = [];
  /** Whether the operator has declared the edited step new in this run. */
  isDeclaredNew = false;
  /** The effects that the operator has made by hand, so that a mark is true. */
  byHand = [];
  /** By effect: how often it may have occurred. */
  allowed = {};
  /** The effect of a command that has failed, and whose report says that a resume repeats it. */
  failedCommand;
  /** The IDs of the executions that earlier runs have started, and of those that a step has returned as its result. */
  foreign = [];
  returned = [];
  /** The effects whose steps have succeeded. */
  succeeded = [];
  /** The IDs of the executions that have been reverted. */
  reverted = [];
  /** The number of undo calls before the latest run. */
  foreignUndos = 0;

  constructor(shape) {
    this.shape = shape;
  }

  /** The members are replaced, never modified, so a shallow copy is independent. */
  copy() {
    return Object.assign(new Knowledge(), this);
  }

  get hasEnded() {
    return ENDED.includes(this.state);
  }

  effectsBelow(step) {
    return this.shape.effectsBelow(step, this.isEdited);
  }

  /** The effects that a skip or mark of this step is about. Until the run reaches the edited step, it knows only the former path. */
  effectsDecidedBy(step) {
    return this.shape.effects.filter((effect) => isBelow(effect.path(this.hasNewName), step));
  }

  pathOf(effect) {
    return effect.path(this.isEdited);
  }

  count(world, effect) {
    return countOf(world.done, effect) + countOf(this.byHand, effect);
  }

  /** Whether the effect has occurred in the latest run, or is on its way. */
  isMade(world, effect) {
    return countOf([...world.done, ...world.open].filter(({ id }) => !this.foreign.includes(id)), effect) > 0 ||
      this.byHand.some((one) => one.effect === effect.id && one.run === this.run);
  }

  allow(effect, count) {
    this.allowed = { ...this.allowed, [effect.id]: Math.max(this.allowed[effect.id] ?? 1, count) };
  }

  /** Whether the text names the effect's step, or an enclosing step that the operator has marked as done. */
  isNamed(text, effect) {
    const marked = this.doneMarks.filter(({ effects }) => effects.includes(effect));
    return effect.paths.slice(0, this.isEdited ? 2 : 1).some((path) => names(text, path)) ||
      marked.some(({ step }) => names(text, step, false));
  }
}

/** A call that an edit takes from a step that has succeeded is new work: the recipe could mean to make it again. */
export function noteEdit(known, world) {
  const { focus, editedStep } = known.shape;
  const isMoved = known.shape.namesOf(editedStep, true).length === 1;
  if (isMoved && known.succeeded.includes(focus.id)) known.allow(focus, known.count(world, focus) + 1);
  known.isEdited = true;
}

/** Returns the effects that the move declares to be new work, although the edit has only renamed or moved them. */
function declaredNew(known, move) {
  return (move.has('--accept-new') ? [known.shape.editedStep] : move.values('--new')).flatMap((step) => known.effectsBelow(step));
}

function noteRepetitions(known, reply, before) {
  const { move, newRun } = reply;
  const needsYes = move.command === 'rewind' || move.has('--from') || move.has('--restart');
  known.declaredNew = [...(newRun ? [] : known.declaredNew), ...declaredNew(known, move)];
  known.isDeclaredNew = !newRun && known.isDeclaredNew || declaredNew(known, move).length > 0;
  const repeats = needsYes ? move.has('--yes') : move.has('--rerun') || move.has('--fresh');
  for (const effect of known.shape.effects) {
    const count = known.count(before, effect);
    if (newRun && (known.hasEnded || !known.run) || declaredNew(known, move).includes(effect)) {
      // The operator has asked for new work, so even an open payment does not stand for it.
      // Neither does a dropped one, which its former step sends again.
      const isDropped = !newRun && count === 0 && countOf(before.acts, effect) > 0;
      known.allow(effect, count + Math.max(countOf(before.open, effect), isDropped ? 1 : 0) + 1);
    } else if (newRun && effect.isHandler) {
      known.allow(effect, (known.allowed[effect.id] ?? 1) + 1);
    } else if (repeats && known.isNamed(reply.announcement, effect)) {
      const isFinished = move.has('--fresh') && known.markedDone.includes(effect);
      known.allow(effect, count + (isFinished ? countOf(before.open, effect) : 0) + 1);
    }
  }
}

/** Returns the effect whose call is open. That is the first of `effects`, unless the step has begun again and not yet reached it. */
function openEffects(effects, { acts }) {
  const started = acts.map((act) => effects.find(({ id }) => id === act.effect)).filter(Boolean);
  return started.includes(effects[0]) ? started.slice(-1) : effects.slice(0, 1);
}

/** Whether the move has --same for this step, with or without its former name. */
const namesSame = (move, step) => move.values('--same').some((value) => value.split('=')[0] === step);

/** --same gives the step of a moved call a skip of its own, which lasts until a command names that step. */
function transferredSkips(known, move) {
  const { editedStep: step, focus } = known.shape;
  if (!namesSame(move, step) || known.shape.namesOf(step, true).length > 1) return [];
  return known.decisions.filter(({ kind, effects }) => kind === 'skip' && effects.includes(focus)).map((skip) => ({ ...skip, step }));
}

function noteDecisions(known, { move, stderr }, before) {
  const { decision } = move;
  const named = [...move.values('--rerun', '--from', '--to'), ...(decision ? [decision.step] : [])];
  known.decisions = known.decisions.filter(({ step, effects, isTransferred }) => {
    const names = known.isRenameOpen ? [step] : known.shape.namesOf(step, known.isEdited).slice(0, known.hasNewName ? 1 : 2);
    // `finally` is the name of all handlers together.
    const isNamed = names.some((name) => named.includes(name) || named.includes('finally') && isBelow(name, 'finally'));
    // Until --same, a renamed step's decision stays with its former name.
    const isDiscarded = named.includes(step) && stderr.includes('skips and marks are discarded');
    const isAboutFormerStep = !isTransferred && !isBelow(step, known.shape.editedStep);
    return !isNamed && !isDiscarded && !(isAboutFormerStep && effects.some((effect) => declaredNew(known, move).includes(effect)));
  });
  known.markedDone = known.markedDone.filter((effect) => !named.some((step) => known.effectsBelow(step).includes(effect)));
  known.decisions = [...known.decisions, ...transferredSkips(known, move)];
  // After --same, the decisions about a renamed step are about its new name, so a later --new does not end them.
  const { editedStep } = known.shape;
  if (namesSame(move, editedStep) && known.shape.namesOf(editedStep, true).length > 1) {
    known.decisions = known.decisions.map((one) => ({ ...one, isTransferred: true }));
  }
  if (!decision) return;
  const effects = known.effectsDecidedBy(decision.step);
  if (['skip', 'done', 'failed'].includes(decision.kind)) known.decisions = [...known.decisions, { ...decision, effects }];
  if (decision.kind === 'done') known.doneMarks = [...known.doneMarks, { ...decision, effects }];
  const claimed = { done: effects, 'call-done': openEffects(effects, before) }[decision.kind] ?? [];
  known.markedDone = [...known.markedDone, ...claimed];
  const missing = claimed.filter((effect) => !known.isMade(before, effect));
  for (const effect of missing) known.allow(effect, known.count(before, effect) + (known.declaredNew.includes(effect) ? 2 : 1));
  known.byHand = [...known.byHand, ...missing.map(({ id }) => ({ effect: id, run: known.run }))];
  if (claimed.includes(known.failedCommand)) known.failedCommand = undefined;
}

function* checkActs(known, acts) {
  for (const effect of known.shape.effects.filter((one) => countOf(acts, one) > 0)) {
    const path = known.pathOf(effect);
    const decision = known.decisions.find(({ step, effects }) => effects.includes(effect) && known.effectsBelow(step).includes(effect));
    if (decision) yield ['acts below a skipped or marked step', `${path} acts after "${decision.kind}" of ${decision.step}`];
    if (known.ending && !effect.isHandler) yield ['acts after undo or cancel', `${path} acts after "${known.ending.command}"`];
  }
}

export function* checkRepetitions(known, world) {
  for (const effect of known.shape.effects) {
    const count = known.count(world, effect);
    if (count <= (known.allowed[effect.id] ?? 1)) continue;
    known.allow(effect, count);
    if (effect === known.failedCommand) known.failedCommand = undefined;
    else yield ['repeats an effect unannounced', `${known.pathOf(effect)} has taken effect ${count} times`];
  }
}

// An undo call reverts the executions whose IDs it receives, and those that its step has never returned: an undo function
// must cope with partial work. It cannot revert a payment that is still open. The operator reverts the steps of `--except` by hand.
function noteReverts(known, { move }, before, after) {
  const excepted = move.values('--except').flatMap((step) => known.effectsBelow(step)).map(({ id }) => id);
  const isReverted = ({ effect, id }) => excepted.includes(effect) || after.undos.slice(before.undos.length)
    .some(({ effects, ids }) => effects.includes(effect) && (ids.includes(id) || !known.returned.includes(id)));
  known.reverted = [...known.reverted, ...after.done.filter(isReverted).map(({ id }) => id)];
}

function* checkRemainder(known, reply, world) {
  const executions = [...world.done, ...world.open].filter(({ id }) => !known.foreign.includes(id) && !known.reverted.includes(id));
  const remaining = known.shape.effects.filter((effect) => !effect.isHandler && countOf(executions, effect) > 0);
  const unlisted = executions.filter(({ id }) => !reply.openProposals.includes(id));
  for (const effect of remaining.filter((one) => countOf(unlisted, one) > 0 && !known.isNamed(reply.remainder, one))) {
    yield ['leaves an effect unnamed', `${known.pathOf(effect)} is neither undone nor named`];
  }
  if (remaining.length > 0 && reply.saysNothingIsLeft) {
    yield ['says that nothing is left', `${remaining.map((effect) => known.pathOf(effect)).join(', ')} remains`];
  }
}

function* checkUndoCalls(known, { move }, before, after) {
  const keys = after.undos.map(({ effects, ids }) => `${effects} with ${ids}`);
  for (let index = before.undos.length; index < keys.length && !move.has('--rerun'); index++) {
    if (keys.indexOf(keys[index], known.foreignUndos) < index) yield ['undoes an effect twice', `effect ${after.undos[index].effects}`];
  }
}

/** Checks a run that has ended, once nothing is in progress. */
export function* checkSuccess(known, world) {
  if (known.state !== 'ok') return;
  const skipped = known.decisions.filter(({ kind }) => kind === 'skip').flatMap(({ effects }) => effects);
  for (const effect of known.shape.effects.filter((one) => !skipped.includes(one) && known.count(world, one) === 0)) {
    yield ['succeeds without an effect', `${known.pathOf(effect)} has not taken effect`];
  }
}

/** Updates `known` with a command's reply, and yields each fault as `[kind, detail]`. `before` and `after` describe the world. */
export function* checkCommand(known, reply, hasChanged, before, after) {
  const { move } = reply;
  const acts = after.acts.slice(before.acts.length);
  const isEnding = move.command === 'undo' || move.command === 'cancel';
  if (reply.isRefusal && hasChanged) yield ['changes something although it refuses', `${reply.error}, exit code ${reply.code}`];
  if (hasChanged && !reply.isRefusal) {
    noteRepetitions(known, reply, before);
    noteDecisions(known, reply, before);
    noteReverts(known, reply, before, after);
    if (isEnding || reply.isCancelling && !known.ending) known.ending = move;
  }
  known.declaredNew = known.declaredNew.filter((effect) => countOf(acts, effect) === 0);
  const finished = known.shape.effects.filter((effect) => reply.finishedSteps.includes(known.pathOf(effect))).map(({ id }) => id);
  known.returned = [...known.returned, ...acts.filter(({ effect }) => finished.includes(effect)).map(({ id }) => id)];
  known.succeeded = [...(reply.newRun ? [] : known.succeeded), ...finished];
  if (!reply.newRun) {
    yield* checkActs(known, acts);
    yield* checkUndoCalls(known, reply, before, after);
  }
  if (reply.states.some((state) => state === 'cancelled' || state === 'undone') || isEnding && reply.code === 0) {
    yield* checkRemainder(known, reply, reply.newRun ? { ...before, open: [] } : after);
  }
  if (reply.newRun && known.run && !known.hasEnded && move.text === 'run' && before.acts.some(({ id }) => !known.foreign.includes(id))) {
    yield ['replaces a run that has made a call', `${known.run} was ${known.state}`];
  }
  if (reply.newRun) {
    Object.assign(known, {
      run: reply.newRun,
      hasOtherRun: known.hasOtherRun || move.has('--fresh') && !known.hasEnded,
      state: undefined,
      ending: undefined,
      decisions: [],
      doneMarks: [],
      markedDone: [],
      foreign: before.acts.map(({ id }) => id),
      foreignUndos: after.undos.length,
    });
  }
  const hasNewName = known.isEdited && reply.reachedSteps.some((path) => isBelow(path, known.shape.editedStep));
  known.hasNewName ||= hasNewName;
  if (reply.states.length > 0) known.isRenameOpen = reply.error === 'RB1208';
  known.state = reply.states.at(-1) ?? known.state;
  yield* checkRepetitions(known, after);
}
