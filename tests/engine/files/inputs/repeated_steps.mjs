// Compares the steps that a suggested command has repeated with those that its explanation names.
import assert from 'node:assert/strict';

const isUnder = (path, outer) => path === outer || path.startsWith(`${outer}/`);
const namesIn = (text) => [...text.matchAll(/"([^"]+)"/g)].map(([, name]) => name);
const outermost = (paths) => paths.filter((path) => !paths.some((other) => other !== path && isUnder(path, other)));

/** Returns the steps that have finished in these JSON events, and those that have made a non-idempotent call. */
export function workIn(events) {
  const paths = (select) => [...new Set(events.filter(select).map(({ step }) => step))];
  return {
    finished: paths((event) => event.type === 'step.finished' && event.state === 'ok'),
    started: paths((event) => event.type === 'step.started'),
    once: paths((event) => event.type === 'call.begun'),
  };
}

/** Checks a list such as `"a", "b" and 2 more`. */
function assertListed(text, paths) {
  const names = namesIn(text);
  const counted = [...text.matchAll(/and (\d+) (more|idempotent step)/g)].reduce((sum, [, count]) => sum + Number(count), 0);
  for (const name of names) assert.ok(paths.some((path) => isUnder(path, name)), `${name} was not repeated: ${text}`);
  const unnamed = outermost(paths).filter((path) => !names.some((name) => isUnder(path, name)));
  assert.equal(unnamed.length, counted, `also repeated ${unnamed}: ${text}`);
}

/** `before` and `after` are workIn() the sessions before the command, and from it to the end of the run. */
export function assertRepeatsAsNamed(suggestion, before, after) {
  const [command, text] = suggestion.split('  # ');
  const paidAgain = before.once.filter((path) => after.once.includes(path));
  const repeated = [...new Set([...before.finished.filter((path) => after.started.includes(path)), ...paidAgain])];
  const [list, enclosing = ''] = (/(?:repeats|may repeat) (.*?)(;|\. |$)/.exec(text)?.[1] ?? '').split(', with the idempotent calls of');
  if (command.startsWith('runbook cancel')) return assert.deepEqual(repeated, []);
  if (command.includes('--restart')) {
    assert.deepEqual(before.finished.filter((path) => !repeated.includes(path)), []);
    return assertListed(list.replace(/"[^"]+"( and \d+ more)? \(which would see the later changes of this run\)/, ''), paidAgain);
  }
  const isNamed = (path) => namesIn(list).some((name) => isUnder(path, name));
  assert.deepEqual(before.finished.filter((path) => isNamed(path) && !repeated.includes(path)), [], suggestion);
  const around = enclosing ? repeated.filter((path) => !isNamed(path) && namesIn(list).some((name) => isUnder(name, path))) : [];
  assertListed(enclosing, around);
  assertListed(list, repeated.filter((path) => !around.includes(path)));
  const marked = /.*\(none is idempotent\)/.exec(list) ?? list.match(/"[^"]+" \(not idempotent\)/g) ?? [];
  return assertListed(marked.join(), paidAgain);
}
