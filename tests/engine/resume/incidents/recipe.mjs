// The kinds of steps, and the recipe that an author writes for them in each form.

export const FORMS = ['undeclared', 'declared', 'on_change'];

const kind = (truth) => (name, command) => ({ name, command, ...truth });

/** Only reads. */
export const check = kind({ declaration: 'reads' });
/** Only reads, and holds only before the later steps. */
export const precondition = kind({ declaration: 'reads', mustKeep: true });
/** Only reads. Later commands get its output as $VALUE. */
export const value = kind({ declaration: 'reads', returns: true });
/** Like `value`, but a later step overwrites what it has read. */
export const savedValue = kind({ declaration: 'reads', returns: true, mustKeep: true });
/** May run at any time. */
export const repeatable = kind({ declaration: 'idempotent' });
/** May run at any time, but the author has forgotten to declare it. */
export const undeclared = kind({});
/** Is idempotent, but must not run again after the later steps. */
export const backup = kind({ declaration: 'idempotent', mustKeep: true });
/** Must not happen twice. */
export const once = kind({ mustKeep: true });

function stepSource({ name, command, declaration, returns, mustKeep }, form, env) {
  const declared = declaration && form !== 'undeclared' ? `${declaration} = true, ` : '';
  const call = `sh { [[${command} ]], ${declared}env = { VALUE = value, ${env} } }`;
  const step = `step('${name}', { ${mustKeep ? '@REUSE' : '@RERUN'} }, function() ${returns ? `return ${call}.text` : call} end)`;
  return returns ? `value = ${step}` : step;
}

/** A step is one of the kinds above, or Lua. @RERUN, @REUSE and @MAY_CHANGE become options in the form `on_change`. */
export function recipeSource({ steps, header = '', env = '' }, form) {
  const options = { RERUN: "on_change = 'rerun'", REUSE: "on_change = 'reuse'", MAY_CHANGE: 'may_change = true' };
  return [
    "local fs, sh = require 'fs', require('process').sh",
    `local p = recipe { ${header} }`,
    'local value',
    'local function change(command) return function() sh { command, idempotent = true } end end',
    'local function read(command) return function() sh { command, reads = true } end end',
    ...steps.map((step) => (typeof step === 'string' ? step : stepSource(step, form, env))),
  ].join('\n').replace(/@(RERUN|REUSE|MAY_CHANGE)/g, (_, name) => (form === 'on_change' ? options[name] : ''));
}
