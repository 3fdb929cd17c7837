// A truthful operator: which marks are true, and which command brings a run closer to its end.
import { Move } from './moves.mjs';
import { GATE } from './shapes.mjs';

/** Marks that claim work are always true, because the operator makes the missing effects by hand. See checks.mjs. */
export function isTruthful({ text, decision }, known, world) {
  // It would declare a Safe proposal to be new work.
  if (text.includes('proposal=new')) return false;
  if (!decision) return true;
  const effects = known.effectsDecidedBy(decision.step).filter(({ precedesCall }) => !precedesCall);
  // The run does not use this name yet, or no longer does, or the step is only a part of an effect.
  if (effects.length === 0) return false;
  if (decision.kind === 'call-done') return effects.length === 1;
  if (decision.kind !== 'not-done') return true;
  // A pending payment has not taken effect. Nested steps that have finished are not affected.
  const executions = (effect) => world.done.filter((one) => one.effect === effect.id && !known.foreign.includes(one.id));
  const isByHand = (effect) => known.byHand.some((one) => one.effect === effect.id && one.run === known.run);
  return effects.some((effect) => executions(effect).length === 0) &&
    effects.every((effect) => !isByHand(effect) && executions(effect).every(({ id }) => known.returned.includes(id)));
}


/** Returns the next move towards the run's end, after `reply`. It repeats nothing, and leaves out nothing. */
export function nextMove(reply, known, world) {
  const printed = reply.printed.map((line) => Move.printed(line, known.run)).filter(({ run }) => run === '@last');
  if (reply.error === 'RB1207') {
    const mark = (kind) => printed.find((move) => move.decision?.kind === kind && isTruthful(move, known, world));
    const answer = mark('not-done') ?? mark('call-done');
    if (answer) return answer;
  }
  const answer = printed.find((move) => move.has('--same')) ?? printed.find((move) => move.has('--reuse'));
  if (answer) return answer;
  if (known.ending && reply.failsPermanently && reply.move.command === known.ending.command) return new Move('cancel --force');
  if (known.ending) return new Move(known.ending.command === 'undo' ? 'undo --yes' : 'cancel');
  if (reply.failsPermanently || printed.some(({ command }) => command === 'answer')) return new Move('cancel');
  return new Move(reply.isRefusal && reply.move.has('--approve') ? 'resume' : `resume --approve ${GATE}`);
}
