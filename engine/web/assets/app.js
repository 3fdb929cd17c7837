// Navigation and polling. The query string holds the whole state of a page, and the server renders it.
import { get, request, saveToken } from './api.js';
import { keepLineBreaks, showCommand, submit } from './forms.js';
import { updateLog } from './log.js';
import { element, morph, saveFile } from './dom.js';

const $ = (selector) => document.querySelector(selector);
const main = $('main');
const dialog = $('dialog');
const RETRY_MS = 2000;
const timers = {};
let shown = {}; // the response that is displayed, with its `subject`, `search` and `time`
let requests = 0;

function schedule(name, milliseconds, task) {
  clearTimeout(timers[name]);
  timers[name] = setTimeout(task, milliseconds);
}

function setText(selector, text) {
  if ($(selector).textContent !== text) $(selector).textContent = text;
}

function toast(text) {
  setText('#toast', text);
  schedule('toast', 4000 + 80 * text.length, () => setText('#toast', ''));
}

/** Returns what a page is about. Pages with the same subject are updated in place. */
function subjectOf(search) {
  const query = new URLSearchParams(search);
  const name = ['recipe', 'view', 'run'].find((key) => query.has(key));
  return name ? `${name} ${query.get(name)}` : `runs ${query.get('state')} ${query.get('before')}`;
}

function revealSelectedStep() {
  const row = $('.tree [aria-current=true]').getBoundingClientRect();
  const tree = $('.tree').getBoundingClientRect();
  if (row.top < tree.top || row.bottom > tree.bottom) $('.tree').scrollBy(0, row.top - tree.top - tree.height / 2);
}

function render(page) {
  const subject = subjectOf(location.search);
  if (subject !== shown.subject) {
    main.replaceChildren();
    if (shown.subject) main.focus();
    scrollTo(0, 0);
  }
  const selected = $('.tree [aria-current=true]');
  morph(main, page.html);
  if (![null, selected].includes($('.tree [aria-current=true]')) && !$('.tree:hover')) revealSelectedStep();
  shown = { ...page, subject, search: location.search };
  document.title = `${page.title} · runbook`;
  setText('#announcement', page.title);
  setText('#project', page.project);
  setText('#user', page.user);
  $('#nav-runs').ariaCurrent = subject.startsWith('run');
  $('#nav-recipes').ariaCurrent = /^(view )?recipe/.test(subject);
  $('#nav-schedules').ariaCurrent = subject === 'view schedules';
  main.querySelectorAll('form').forEach(showCommand);
}

function showFailure(error) {
  if (error.status !== 401 && shown.search === location.search) {
    setText('#connection', `Not updated since ${shown.time.toLocaleTimeString()}. ${error.message}`);
    return;
  }
  shown = {};
  document.title = 'runbook';
  setText('#connection', '');
  if (error.status === 401) morph(main, $('#sign-in').innerHTML);
  else morph(main, `<h1>This page is not available</h1>${element('pre', 'problem', error.message).outerHTML}`);
}

/** Fetches the page. With `after`, the server sends it only if it has changed since that version. */
async function refresh(after = '') {
  const number = ++requests;
  clearTimeout(timers.poll);
  const page = await get(`page?${location.search.slice(1)}&after=${after}`).catch((error) => ({ error }));
  if (number !== requests) return;
  main.ariaBusy = false;
  if (page.error) {
    showFailure(page.error);
    schedule('poll', RETRY_MS, poll);
    return;
  }
  if (page.html) render(page);
  shown.time = new Date();
  setText('#connection', '');
  if (shown.poll) schedule('poll', shown.poll, poll);
  updateLog();
}

function poll() {
  if (!document.hidden) refresh(shown.search === location.search ? shown.version : '');
}

function navigate(search) {
  if (subjectOf(search) === subjectOf(location.search)) history.replaceState(null, '', search);
  else history.pushState(null, '', search);
  main.ariaBusy = true;
  return refresh();
}

async function follow(link) {
  const reveals = 'reveal' in link.dataset;
  await navigate(link.getAttribute('href'));
  for (const input of main.querySelectorAll('input[data-query]')) input.value = input.defaultValue;
  if (!reveals) return;
  $('#panel')?.focus({ preventScroll: true });
  if ($('#panel')?.getBoundingClientRect().top > innerHeight * 0.6) $('#panel').scrollIntoView({ block: 'nearest' });
}

async function openForm(query) {
  dialog.innerHTML = (await get(`form${query}`)).html;
  if (!dialog.open) dialog.showModal();
  await showCommand(dialog.querySelector('form'));
}

async function download(button) {
  const response = await request(`attachment${button.dataset.download}`, { signal: null });
  saveFile(button.textContent, await response.blob());
}

async function copy(button) {
  getSelection().selectAllChildren(button.previousElementSibling);
  if (!navigator.clipboard) return; // over plain HTTP
  await navigator.clipboard.writeText(button.previousElementSibling.textContent);
  button.textContent = 'Copied';
  setTimeout(() => (button.textContent = 'Copy'), 1500);
}

async function onClick(event) {
  const target = event.target.closest('a[href^="?"], button');
  if (!target || event.ctrlKey || event.metaKey || event.shiftKey) return;
  // The second click of a double click may land on a dialog that the first one opened.
  if (event.detail > 1 && target.name === 'action') event.preventDefault();
  else if (target.href) {
    event.preventDefault();
    await follow(target);
  } else if ('form' in target.dataset) await openForm(target.dataset.form);
  else if ('download' in target.dataset) await download(target);
  else if ('copy' in target.dataset) await copy(target);
  else if ('close' in target.dataset) dialog.close();
}

function onInput({ target }) {
  target.form?.querySelector('.plan')?.remove(); // it was made for other values
  if (target.name === 'cluster') target.form.noValidate = target.value !== ''; // a job has its own variables and secrets
  schedule(`input ${target.name}`, 200, () => {
    if (!target.isConnected) return;
    if (target.closest('[data-query]')) {
      const query = new URLSearchParams(location.search);
      for (const name of ['before', 'number', target.name]) query.delete(name);
      if (target.value.trim()) query.set(target.name, target.value.trim());
      navigate(`?${query}`);
    } else if (target.form?.dataset.action) showCommand(target.form);
  });
}

function onSubmit(event) {
  event.preventDefault();
  const form = event.target;
  if (!form.dataset.action) {
    saveToken($('#token').value);
    refresh().then(() => $('#token') && toast('The server did not accept this token.'));
    return;
  }
  const done = async ({ run, message }) => {
    toast(message);
    if (!form.isConnected) return;
    dialog.close();
    await navigate(run ? `?run=${run}` : '?');
    main.focus({ preventScroll: true });
  };
  submit(form, event.submitter, { done, report: toast });
}

/** Arrow keys move through the step tree, and Escape returns to it from the details. */
function onKey(event) {
  if (event.key === 'Escape' && event.target.closest('#panel')) $('.tree [aria-current=true]')?.focus();
  const offset = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!offset || !event.target.closest('.tree')) return;
  event.preventDefault();
  const links = [...document.querySelectorAll('.tree a')];
  links[links.indexOf(event.target) + offset]?.focus();
}

function start() {
  if (location.hash.startsWith('#token=')) {
    saveToken(location.hash);
    history.replaceState(null, '', location.pathname + location.search);
  }
  dialog.close();
  refresh();
}

addEventListener('click', (event) => onClick(event).catch((error) => toast(error.message)));
addEventListener('input', onInput);
addEventListener('paste', keepLineBreaks);
addEventListener('submit', onSubmit);
addEventListener('keydown', onKey);
addEventListener('popstate', start);
document.addEventListener('visibilitychange', poll);
dialog.addEventListener('close', () => dialog.open || dialog.replaceChildren()); // it may hold typed secrets
start();
