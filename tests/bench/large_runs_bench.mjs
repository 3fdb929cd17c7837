// Prints the rows of "Large runs" in README.md. ROWS is a regular expression for the names of the scenarios.
import { Project } from '../support/project.mjs';
import { LOOPS, largeResult, longSource } from './large_runs.mjs';

const ROUNDS = Number(process.env.ROUNDS ?? 3);
const ROWS = new RegExp(process.env.ROWS ?? '');

async function measure(scenario, size) {
  let remove;
  try {
    return await scenario(new Project({ after: (cleanup) => (remove = cleanup) }), size);
  } finally {
    await remove();
  }
}

/** Prints the round with the median ratio. Each round is a pair of times. */
function print(work, rounds, goal) {
  const [base, time] = rounds.sort((a, b) => a[1] / a[0] - b[1] / b[0])[Math.floor(ROUNDS / 2)];
  const cells = [base, time].map((seconds) => seconds.toFixed(2));
  console.log(`| ${[work, ...cells, (time / base).toFixed(1), `≤ ${goal}`, time <= goal * base ? 'yes' : 'no'].join(' | ')} |`);
}

async function compare(scenario, small, large, prefix = '') {
  const rounds = [];
  while (rounds.length < ROUNDS) rounds.push([await measure(scenario, small), await measure(scenario, large)]);
  for (const work of Object.keys(rounds[0][0])) print(prefix + work, rounds.map((pair) => pair.map((times) => times[work])), 12);
}

for (const [name, scenario] of Object.entries(LOOPS)) {
  if (ROWS.test(name)) await compare(scenario, 10_000, 100_000);
}
if (ROWS.test('result')) await compare(largeResult, 6.4, 64, 'A large result: ');
if (ROWS.test('source')) {
  const rounds = [];
  while (rounds.length < ROUNDS) rounds.push(await measure(longSource, 2000));
  print('A source with 2,000 steps', rounds.map(({ resume, status }) => [resume, status]), 2);
}
