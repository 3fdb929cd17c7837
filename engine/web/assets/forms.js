// Submits the forms of actions, and shows their equivalent commands.
import { get, post } from './api.js';
import { element } from './dom.js';

const pasted = new WeakSet();

/** An <input> removes line breaks, which would corrupt a pasted key or certificate. */
export function keepLineBreaks(event) {
  const text = event.clipboardData.getData('text');
  if (!event.target.name?.match(/^[ps]\./) || event.target.tagName !== 'INPUT' || !text.trim().includes('\n')) return;
  event.preventDefault();
  const isList = event.target.dataset.type === 'list' && !text.trim().startsWith('[');
  event.target.value = isList ? text.trim().replace(/,?\s*\n/g, ', ') : text.replace(/\r?\n/g, '⏎');
  pasted.add(event.target);
  event.target.dispatchEvent(new Event('input', { bubbles: true }));
}

function fieldsOf(form, action) {
  const fields = new URLSearchParams(new FormData(form));
  for (const input of form.elements) {
    if (pasted.has(input)) fields.set(input.name, input.value.replaceAll('⏎', '\n'));
    if (![undefined, 'string', 'secret'].includes(input.dataset.type)) fields.set(input.name, fields.get(input.name).trim());
  }
  fields.set('action', action);
  return fields;
}

export async function showCommand(form) {
  const fields = fieldsOf(form, form.dataset.action);
  for (const { name, value } of form.querySelectorAll('[type=password]')) fields.set(name, value && 'not sent yet');
  const pending = post('command', fields).then(({ command }) => command, (error) => error.message);
  form.pendingCommand = pending;
  const text = await pending;
  if (form.pendingCommand === pending) form.querySelector('.equivalent code').textContent = text;
}

function showProblems(form, problems = {}) {
  for (const field of form.querySelectorAll('.field')) {
    const control = field.querySelector('[name]');
    field.querySelector('.problem').textContent = problems[control.name] ?? '';
    control.ariaInvalid = control.name in problems;
  }
  form.querySelector('[aria-invalid=true]')?.focus();
}

/** Shows the answers to a rejected resume, of which none is selected. */
function showAnswers(form, html) {
  const answers = form.querySelector('.answers');
  answers.innerHTML = html;
  answers.querySelector('input').focus();
  answers.scrollIntoView({ block: 'nearest' });
  showCommand(form);
}

/** The server executes a key only once. The button keeps it until the outcome is known, so a retry is safe. */
async function send(form, button) {
  button.key ??= crypto.getRandomValues(new Uint32Array(4)).join('-');
  const fields = fieldsOf(form, button.value);
  fields.set('key', button.key);
  try {
    let outcome = await post('action', fields);
    while (outcome.pending) outcome = await get(`outcome?key=${button.key}`);
    button.key = null;
    return outcome;
  } catch (error) {
    if (error.status) button.key = null;
    else error.message += ' The action may have been executed: check the run before you try again.';
    throw error;
  }
}

/** Calls `done` with { run, message } if the action has changed a run. Shows plans and errors in the form. */
export async function submit(form, button, { done, report }) {
  if (form.inProgress) return;
  const response = form.querySelector('.response');
  form.inProgress = button.ariaDisabled = true;
  response.replaceChildren(element('p', 'muted', 'Working…'));
  showProblems(form);
  try {
    const outcome = await send(form, button);
    response.innerHTML = outcome.html ?? '';
    if (outcome.html === undefined) await done(outcome);
    else response.scrollIntoView({ block: 'nearest' });
  } catch (error) {
    if (!form.isConnected) report(error.message);
    response.replaceChildren(element('pre', 'problem', error.answers ? 'The run was not resumed. Choose an answer above.' : error.message));
    response.scrollIntoView({ block: 'nearest' });
    showProblems(form, error.problems);
    if (error.answers) showAnswers(form, error.answers);
  } finally {
    form.inProgress = button.ariaDisabled = false;
  }
}
