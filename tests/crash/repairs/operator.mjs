// A truthful operator: which marks are true, and which command brings a run closer to its end.
import { Move } from './moves.mjs';
import { GATE, isBelow } from './shapes.mjs';

const executions = (effect, known, world) => world.done.filter((one) => one.effect === effect && !known.foreign.includes(one.id));
const unreturned = (effect, known, world) => executions(effect, known, world).filter(({ id }) => !known.returned.includes(id));
const isByHand = (effect, known) => known.byHand.some((one) => one.effect === effect && one.run === known.run);

/** Marks that claim work are always true, because the operator makes the missing effects by hand. See checks.mjs. */
function isTruthful(decision, known, world) {
  const effects = known.effectsDecidedBy(decision.step).filter(({ precedesCall }) => !precedesCall);
  // The run does not use this name yet, or no longer does, or the step is only a part of an effect.
  if (effects.length === 0) return false;
  if (decision.kind === 'call-done') return effects.length === 1;
  if (decision.kind !== 'not-done') return true;
  // A pending payment has not taken effect. Nested steps that have finished are not affected.
  return effects.some(({ id }) => executions(id, known, world).length === 0) &&
    effects.every(({ id }) => !isByHand(id, known) && unreturned(id, known, world).length === 0);
}


/** The operator makes no false mark, does not declare a Safe proposal to be new work, and addresses only the latest run. */
export function wouldType(move, known, world) {
  if (move.decision) return isTruthful(move.decision, known, world);
  const addressesOtherRun = known.hasOtherRun && known.hasEnded && (move.has('--restart') || move.has('--continue'));
  return !addressesOtherRun && !move.text.includes('proposal=new');
}

/** Whether a step's interrupted call has taken effect. An edit may have removed the step. */
function hasTakenEffect(step, known, world) {
  const { id } = known.shape.effects.find(({ paths, precedesCall }) => !precedesCall && paths.some((path) => isBelow(step, path)));
  return unreturned(id, known, world).length > 0 || isByHand(id, known);
}

/** The former work is renamed, unless the operator has declared its step to be new, or has marked it as done. */
function answerWithoutEvidence(printed, known) {
  const [now, formerly] = known.shape.namesOf(known.shape.editedStep ?? '', true);
  const hasOwnWork = known.isDeclaredNew || known.doneMarks.some(({ step }) => step === now);
  if (formerly && !hasOwnWork) return new Move(`resume --same ${now}=${formerly}`);
  return printed.find((move) => move.has('--removed') || move.decision);
}

/** The edited step replaces the former one, which matters only if that was skipped or marked. */
function answerToUnusedSame({ shape, decisions }) {
  const former = shape.namesOf(shape.editedStep, true)[1] ?? shape.focus.path(false);
  const isDecided = decisions.some(({ step }) => isBelow(step, former));
  return new Move(isDecided ? `resume --same ${shape.editedStep}=${former}` : `resume --new ${shape.editedStep}`);
}

/** Returns the next move towards the run's end, after `reply`. It repeats nothing, and leaves out nothing. */
export function nextMove(reply, known, world) {
  const printed = reply.printed.map((line) => Move.printed(line, known.run)).filter(({ run }) => run === '@last');
  const open = printed.find(({ decision }) => decision?.kind === 'call-done')?.decision.step;
  if (reply.error === 'RB1207' && open) return new Move(`mark ${open} ${hasTakenEffect(open, known, world) ? 'call-done' : 'not-done'}`);
  if (reply.error === 'RB1208' && reply.stderr.includes('--same does not say') && !known.ending) return answerToUnusedSame(known);
  const answer = printed.find((move) => move.has('--same')) ?? printed.find((move) => move.has('--reuse'));
  if (answer) return answer;
  if (reply.error === 'RB1208' && !known.ending) return answerWithoutEvidence(printed, known);
  const givesUp = reply.failsPermanently || printed.some(({ command }) => command === 'answer');
  if (givesUp && reply.move.command === known.ending?.command) return new Move('cancel --force');
  if (known.ending) return new Move(known.ending.command === 'undo' ? 'undo --yes' : 'cancel');
  if (givesUp) return new Move('cancel');
  return new Move(reply.isRefusal && reply.move.has('--approve') ? 'resume' : `resume --approve ${GATE}`);
}
