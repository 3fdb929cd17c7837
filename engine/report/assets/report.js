'use strict';
// Adds filtering and "Expand all". The report is complete without this script.
const steps = [...document.querySelectorAll('details.step')];
const filter = document.getElementById('filter');
const expand = document.getElementById('expand');
const foldedLines = new Map();
document.querySelector('.tools').hidden = false;

/** Shows only the matching lines of a folded group, and returns their number. */
function filterFold(fold, query) {
  const list = fold.querySelector('pre');
  if (!foldedLines.has(fold)) foldedLines.set(fold, list.textContent.trimEnd().split('\n'));
  const lines = foldedLines.get(fold).filter((line) => line.toLowerCase().includes(query));
  list.textContent = lines.join('\n');
  fold.open = query !== '' && lines.length <= 50;
  return lines.length;
}

function applyFilter() {
  const query = filter.value.trim().toLowerCase();
  let total = 0;
  for (const step of steps) {
    const isFold = step.classList.contains('fold');
    const count = isFold ? filterFold(step, query) : Number(step.textContent.toLowerCase().includes(query));
    step.hidden = count === 0;
    total += count;
  }
  document.getElementById('matches').textContent = query === '' ? '' : `${total} matching`;
}

function openLinkedStep(hash) {
  const step = steps.find((candidate) => candidate.id !== '' && `#${candidate.id}` === hash);
  if (!step) return;
  if (step.hidden) {
    filter.value = '';
    applyFilter();
  }
  step.open = true;
  step.querySelector('summary').focus();
}

filter.addEventListener('input', applyFilter);
expand.addEventListener('click', () => {
  const open = expand.textContent === 'Expand all';
  for (const step of steps) step.open = open;
  expand.textContent = open ? 'Collapse all' : 'Expand all';
});
document.addEventListener('click', (event) => openLinkedStep(event.target.hash));
addEventListener('hashchange', () => openLinkedStep(location.hash));
openLinkedStep(location.hash);
