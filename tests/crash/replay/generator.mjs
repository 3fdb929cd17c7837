// Generates recipes whose steps make several calls on the same few files and keys, and the faults to inject into them.
import { Random } from '../../support/random.mjs';
import { alertSteps, jobSteps, rollbackSteps } from './deployments.mjs';

export const INITIAL_FILES = { a: 'A', b: 'B', c: 'C', flag: 'F', 'out/x': 'X', 'due/jan': '', 'due/mar': '' };

// `point` fails between two calls, without making a call itself. `reached` lists the places where a fault can be injected.
// A command reads the faults, which differ between sessions. With `fs.read`, the resume would warn of a corrected input.
const PRELUDE = `local fs, process, state = require 'fs', require 'process', require 'state'
local passes, reached = setup(function() return process.run { 'cat', 'faults/points', reads = true, decode = 'json' }.value end), {}
local function point(id)
  reached[#reached + 1] = id -- runbook: ignore
  passes[id] = (passes[id] or -1) - 1 -- runbook: ignore
  if passes[id] == -1 then fail { 'injected at ' .. id, transient = true } end
end
local function command(id, script, value)
  reached[#reached + 1] = id -- runbook: ignore
  local class = id:match '%a+'
  return { 'sh', 'command.sh', id, script, value or '', reads = class == 'read' or nil, idempotent = class == 'set' or nil }
end`;

const ENDING = `local keys = step('keys', function() return { state.get 'j' or '', state.get 'k' or '' } end)
output { results = results, keys = keys, reached = reached }`;

const RETRY_OPTIONS = {
  none: '',
  call: `retry = { initial = '1ms' }`,
  step: `retry = { initial = '1ms', on = { 'RB0612', 'RB1212' } }`,
};

// In a step's function, `v` is the last value that it has read, and `seen`, its result, lists all of them.
const observe = (expression) => `v = tostring(${expression}) seen[#seen + 1] = v`;
const indent = (lines) => lines.join('\n').replace(/^/gm, '  ');

const CALLS = [
  [6, (g) => observe(`fs.read 'data/${g.file()}'`)],
  [2, (g) => observe(`fs.exists 'data/${g.optionalFile()}'`)],
  [2, (g) => observe(`(pcall(fs.read, 'data/${g.optionalFile()}'))`)],
  [2, () => observe(`table.concat(fs.list 'data/out')`)],
  [4, (g) => observe(`state.get '${g.key()}'`)],
  [3, (g) => observe(`${g.run('read', `read -r text <${g.file()}; echo "$text"`)}.text`)],
  [5, (g) => g.run('read', ':')],
  [9, (g) => `fs.write('data/${g.anyFile()}', ${g.value()})`],
  [4, (g) => `fs.copy(${g.pick(`'data/a', 'data/b'`, `'data/b', 'data/a'`, `'data/a', 'data/c'`, `'data/b', 'data/out/y'`)})`],
  [2, (g) => `fs.remove 'data/${g.optionalFile()}'`],
  [2, () => `fs.remove('data/out', { recursive = true }) fs.make_directory 'data/out'`],
  [5, (g) => `state.put('${g.key()}', ${g.value()})`],
  [5, (g) => g.run('set', `printf %s "$3" >${g.anyFile()}`, g.value())],
  [7, (g) => g.run('once', `printf %s "$3" >>${g.anyFile()}`, g.value())],
  [3, (g) => g.run('once', 'echo paid >>ledger')],
  [3, (g) => g.run('once', `read -r text <${g.file()}; echo "$text" >>ledger`)],
  [1, (g) => `fs.write('data/new', ${g.value()})\n${g.run('read', 'test -e new')}\n${g.run('once', `mv new ${g.file()}`)}`],
  [1, (g) => `if fs.exists 'data/flag' then fs.copy('data/flag', 'data/${g.file()}') fs.remove 'data/flag' end`],
  [1, (g) => `local temp = fs.temp()\n${g.run('once', 'echo built >>"$3/f"', 'temp')}\n${g.run('once', 'cat "$3/f" >>ledger', 'temp')}`],
  [2, (g) => g.fallback()],
];

// A documented limit: an idempotent command that also reads. It logs what it has read.
const HIDDEN_READ = [1, (g) => g.run('set', 'read -r text <a; echo "$1 $text" >>../hidden_reads; printf %s "$text" >c')];

const BLOCKS = [
  [3, (g, place) => `if ${g.pick('', 'not ')}fs.exists 'data/${g.optionalFile()}' then\n${g.block(place)}\nend`],
  [3, (g, place) => `if fs.write('data/${g.anyFile()}', ${g.value()}).changed then\n${g.block(place)}\nend`],
  [1, (g, place) => `if fs.remove('data/${g.optionalFile()}').removed then\n${g.block(place)}\nend`],
  [2, (g, place) => `local ok, problem = pcall(function()\n${g.block(place)}\nend)\nif not ok then error(problem) end`],
  [5, (g, place) => `seen[#seen + 1] = step(${g.name('step', place)}, ${g.stepFunction(place)})`],
  [2, (g, place) => `gate(${g.name('gate', place)})`],
];

const LOOPS = [
  [1, (g, place) => `for item = 1, 2 do\n${g.block(place)}\nend`],
  [2, (g, place) => `for _, item in ipairs(fs.list 'data/due') do\n${g.block(place)}\n  fs.remove('data/due/' .. item)\nend`],
  [2, (g, place) => `seen[#seen + 1] = each('${g.id('each')}', ${g.pick(`{ 'p', 'q' }`, `fs.list 'data/out'`)}, ${g.stepFunction(place, 'item')})`],
].map(([weight, loop]) => [weight, (g, place) => loop(g, { ...place, isInLoop: true })]);

class Generator extends Random {
  #ids = 0;

  id = (prefix) => `${prefix}${++this.#ids}`;
  name = (prefix, { isInLoop }) => `'${this.id(prefix)}'${isInLoop ? ` .. '-' .. item` : ''}`;
  file = () => this.pick('a', 'a', 'a', 'b', 'b', 'c');
  optionalFile = () => this.pick('flag', 'out/x', 'out/y');
  anyFile = () => (this.below(3) === 0 ? this.optionalFile() : this.file());
  key = () => this.pick('j', 'k', 'k');
  value = () => this.pick(`'A'`, `'${this.id('w')}'`, `'${this.id('w')}'`, 'v', `v .. '+'`);
  run = (effect, script, value) => `process.run(command('${this.id(effect)}', '${script}'${value ? `, ${value}` : ''}))`;

  /** Picks from a list of [weight, choice]. */
  weighted(rows) {
    return this.pick(...rows.flatMap(([weight, choice]) => Array(weight).fill(choice)));
  }

  /** A call that fails until its fallback has run. Neither gets a fault, which would rightly change the branch. */
  fallback() {
    const marker = this.id('fallback');
    return `if not pcall(process.run, { 'sh', '-c', 'test -e ${marker} && echo card >>data/ledger' }) then
  process.run { 'sh', '-c', ': >${marker}; echo transfer >>data/ledger' }\nend`;
  }

  block(outer) {
    const place = { ...outer, depth: outer.depth + 1 };
    const rows = place.isInLoop ? [...CALLS] : [...CALLS, HIDDEN_READ];
    if (place.depth < 3) rows.push(...BLOCKS, ...(place.isInLoop ? [] : LOOPS));
    const length = place.depth === 1 ? 3 + this.below(5) : 1 + this.below(3);
    return indent(Array.from({ length }, () => `${this.weighted(rows)(this, place)} point '${this.id('point')}'`));
  }

  stepFunction(place, parameter = '') {
    const last = place.depth === 0 ? `  ${this.run(this.pick('read', 'set', 'once'), ':')}\n` : '';
    return `function(${parameter})\n  local v, seen = v, {}\n${this.block(place)}\n${last}  return seen\nend`;
  }
}

function randomSteps(generator) {
  const names = generator.below(8) === 0 ? ['first', 'second'] : ['first'];
  return names.map((name) => `results.${name} = step('${name}', options, ${generator.stepFunction({ depth: 0 })})`).join('\n');
}

const SHAPES = { random: randomSteps, rollback: rollbackSteps, alert: alertSteps, job: jobSteps };

/** Returns the `steps` of a recipe, and their `shape`, which is one of `shapes`. */
export function generateRecipe(shapes, ...seed) {
  const generator = new Generator(...seed);
  const shape = generator.pick(...shapes);
  return { shape, steps: SHAPES[shape](generator) };
}

/** The whole recipe. The reference run passes its gates without stopping. */
export function recipeText(steps, { retry = 'none', isReference = false }) {
  const first = isReference ? 'local function gate() end' : '';
  return `${first}\n${PRELUDE}\nlocal v, results, options = 'v', {}, { ${RETRY_OPTIONS[retry]} }\n${steps}\n${ENDING}\n`;
}

function generateFault(random, reached) {
  const kind = random.pick('failure', 'failure', 'kill', 'interrupt');
  const candidates = reached.filter((id) => kind === 'failure' || !id.startsWith('point'));
  // A late fault leaves more calls to replay.
  const index = Math.max(random.below(candidates.length), random.below(candidates.length));
  const id = candidates[index];
  // A once call or rollback that fails counts as not done, so it must fail before its side effect.
  const when = kind === 'failure' && /^once|react/.test(id) ? 'before' : random.pick('before', 'after');
  const passes = candidates.slice(0, index).filter((other) => other === id).length;
  return { kind, at: id.startsWith('point') ? id : `${id}.${when}`, passes };
}

/** The check fails, and a second fault may hit the check or the recipe's reaction to it. */
function generateFailedCheck(random, steps) {
  const [check] = /\w+-check/.exec(steps);
  const [reaction] = /\w+-react/.exec(steps) ?? [check];
  const failure = { kind: 'failure', at: `${check}.before`, passes: 0 };
  return random.below(2) === 0 ? [failure] : [failure, generateFault(random, [check, reaction])];
}

/** One or two faults, at places that the reference run has reached. */
export function generatePlan(random, { shape, steps }, reached) {
  if (shape === 'rollback' || shape === 'alert') {
    const startsOver = shape === 'rollback' && random.below(2) === 0;
    return { faults: generateFailedCheck(random, steps), retry: random.pick('none', 'none', 'step'), failsCheck: true, startsOver };
  }
  const faults = Array.from({ length: 1 + random.below(2) }, () => generateFault(random, reached));
  return { faults, retry: random.pick('none', 'none', 'none', 'none', 'step', 'call'), answersInAdvance: random.below(4) === 0 };
}
