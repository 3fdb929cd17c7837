// The time per call in a step with 10,000 calls, compared with a step with 1,000. It stays the same if the time is linear.
import { create, exits } from '../crash/replay/session.mjs';

const [SMALL, LARGE] = [1_000, 10_000];
const ROUNDS = Number(process.env.ROUNDS ?? 5);
const GOAL = 2;

// With `creates`, a once call is recorded without the cost of a process.
const ONCE = `process.run { 'true', tostring(i), creates = 'a.lua' }`;
const READ = `fs.exists('input' .. i)`;
const WRITE = `fs.write('output' .. i, 'x')`;
const CALLS = {
  reads: READ,
  'file changes': WRITE,
  'once calls': ONCE,
  // With more than 256 paths, the resume would stop and ask.
  'all three in turn': `if i % 3 == 2 then ${ONCE} else local kind, i = i % 3, i % 100; if kind == 0 then ${READ} else ${WRITE} end end`,
};

/** Returns the microseconds per call of a first attempt, which fails at its end, and of the resume. */
async function measure(call, count) {
  let remove;
  const project = create({ after: (cleanup) => (remove = cleanup) }, { body: `for i = 1, ${count} do ${call} end finish()` });
  async function time(code, command) {
    const { events } = await exits(project, code, command);
    const at = (type) => Date.parse(events.find((event) => event.type === type).ts);
    return ((at('session.ended') - at('session.started')) * 1000) / count;
  }
  try {
    const first = await time(1, 'run a.lua');
    project.write('online', '');
    return { 'first attempt': first, resume: await time(0, 'resume') };
  } finally {
    await remove();
  }
}

for (const [name, call] of Object.entries(CALLS)) {
  const rounds = [];
  while (rounds.length < ROUNDS) rounds.push([await measure(call, SMALL), await measure(call, LARGE)]);
  for (const attempt of ['first attempt', 'resume']) {
    const results = rounds.map(([small, large]) => ({ time: large[attempt], ratio: large[attempt] / small[attempt] }));
    const { time, ratio } = results.sort((a, b) => a.ratio - b.ratio)[Math.floor(ROUNDS / 2)];
    const figure = `${name}, ${attempt}: ${time.toFixed(0)} µs per call, ratio ${ratio.toFixed(2)}`;
    console.log(ratio <= GOAL ? figure : `!! MISSED: ${figure}, wanted ${GOAL}`);
  }
}
