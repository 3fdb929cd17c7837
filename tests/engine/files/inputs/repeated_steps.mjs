// Compares the steps that a plan has repeated with those that it names.
import assert from 'node:assert/strict';

const isUnder = (path, outer) => path === outer || path.startsWith(`${outer}/`);

/** Returns the steps that have finished in these JSON events, and those that have made a non-idempotent call. */
export function workIn(events) {
  const paths = (select) => [...new Set(events.filter(select).map(({ step }) => step))];
  return {
    finished: paths((event) => event.type === 'step.finished' && event.state === 'ok'),
    started: paths((event) => event.type === 'step.started'),
    once: paths((event) => event.type === 'call.begun'),
  };
}

/**
 * `named` are the steps that the plan reruns, and `report` is the question or the note that showed it.
 * `before` and `after` are workIn() the sessions before the plan, and from it to the end of the run.
 */
export function assertRepeatsAsNamed(named, report, before, after) {
  const isNamed = (path) => named.some((name) => isUnder(path, name));
  const repeated = before.finished.filter((path) => after.started.includes(path));
  assert.deepEqual(before.finished.filter((path) => isNamed(path) && !repeated.includes(path)), [], `not repeated:\n${report}`);
  const enclosesNamed = (path) => named.some((name) => isUnder(name, path));
  assert.deepEqual(repeated.filter((path) => !isNamed(path) && !enclosesNamed(path)), [], `also repeated:\n${report}`);
  for (const path of before.once.filter((step) => after.once.includes(step))) {
    assert.ok(isNamed(path), `${path} has paid again:\n${report}`);
    // A long plan explains only its first entries.
    assert.match(report, new RegExp(`"${path.split('/')[0]}[/"].*it is not idempotent|The command below has \\d+ more`));
  }
}
