// Seeded recipes with builds, backups, payments and checks, and what their ledger means.

export const CORRECTION_SHAPES = ['flat', 'nested', 'loop', 'called'];
/** How many steps have an option: none, all, or some. The last also has options that are not enough to repeat a step. */
export const DECLARATIONS = ['undeclared', 'declared', 'mixed'];

const RERUN = "on_change = 'rerun'";
const REUSE = "on_change = 'reuse'";

/** `option` is the one that a careful author chooses. An operator who is asked keeps the steps with REUSE, and repeats the others. */
const KINDS = {
  backup: { call: 'idempotent = true', option: REUSE },
  build: { call: 'idempotent = true', option: RERUN },
  restart: { call: '', option: `${RERUN}, idempotent = true` },
  payment: { call: '', option: REUSE },
  check: { call: 'reads = true', option: '' },
};

export const isKept = ({ kind }) => KINDS[kind].option === REUSE;
export const isDeclared = ({ kind, option }) => option === KINDS[kind].option;

export class CorrectionRecipe {
  constructor(random, shape, declaration) {
    this.shape = shape;
    /** The version is in a file, or in the code of the build steps. */
    this.correction = random.pick('file', 'commit', 'recipe');
    // `runbook run` may replace a run that has no non-idempotent call, unless it has made a backup.
    const possible = random.below(4) === 0 ? ['build', 'check', 'backup'] : Object.keys(KINDS);
    const kinds = random.sample(['build', ...Array.from({ length: 2 + random.below(4) }, () => random.pick(...possible))]);
    const failure = kinds.indexOf('build') + 1 + Math.max(...[0, 1].map(() => random.below(kinds.length - kinds.indexOf('build'))));
    kinds.splice(failure, 0, 'check');
    const first = random.below(kinds.length - 1);
    const last = shape === 'flat' ? -1 : first + 1 + random.below(kinds.length - first - 1);
    this.outerOption = declaration === 'undeclared' ? '' : random.pick('', RERUN);
    this.steps = kinds.map((kind, index) => {
      const isInside = index >= first && index <= last;
      const inherits = isInside && shape !== 'called' && this.outerOption;
      const { option } = KINDS[kind];
      // A backup that inherits RERUN would be overwritten as declared.
      const mixed = kind === 'backup' ? [option, inherits ? option : ''] : [option, '', RERUN];
      const choices = { undeclared: [''], declared: [option], mixed }[declaration];
      return { kind, name: `${kind}${index}`, isInside, fails: index === failure, option: random.pick(...choices) };
    });
  }

  /** Returns the steps that a name in a flag stands for. */
  stepsBelow(path) {
    const own = this.steps.filter(({ name }) => path.split('/').includes(name));
    return own.length > 0 ? own : this.steps.filter(({ isInside }) => isInside);
  }

  #lua({ kind, name, isInside, fails, option }, version) {
    const source = this.correction === 'recipe' ? version : '$(cat source)';
    const host = isInside && this.shape === 'loop' ? "' .. host .. '" : 'b';
    const check = fails ? `test ${host} = a -o -e "$LEDGER/online"` : `test -n "${source}"`;
    const script = kind === 'check' ? check : `echo ${kind} ${name} ${host} ${kind === 'build' ? source : ''} >>"$LEDGER/ledger"`;
    return `step('${name}', { ${option} }, function() sh { '${script}', ${KINDS[kind].call} } end)`;
  }

  /** Returns the project's files for a version, which is `broken` or `fixed`. */
  files(version) {
    const header = "local sh = require('process').sh";
    const inner = this.steps.filter(({ isInside }) => isInside);
    const body = inner.map((step) => this.#lua(step, version)).join('\n');
    const container = {
      nested: `step('part', { ${this.outerOption} }, function()\n${body}\nend)`,
      loop: `each('part', { 'a', 'b' }, { ${this.outerOption} }, function(host)\n${body}\nend)`,
      called: `step('part', { ${this.outerOption} }, function() run_recipe 'child' end)`,
    }[this.shape];
    const lines = this.steps.flatMap((step) => (step.isInside ? step === inner[0] ? [container] : [] : [this.#lua(step, version)]));
    return {
      'r.lua': [header, ...lines, ''].join('\n'),
      ...this.shape === 'called' && { 'child.lua': `${header}\n${body}\n` },
      ...this.correction !== 'recipe' && { source: `${version}\n` },
    };
  }
}

/** Returns what each step has left: the version that is built or running, the number of payments, or those that a backup contains. */
export function stateOf(ledger) {
  const state = {};
  const payments = [];
  const built = {};
  for (const [kind, name, host, version] of ledger.map((line) => line.split(' '))) {
    const key = `${name} ${host}`;
    if (kind === 'build') built[host] = { ...built[host], [name]: version };
    if (kind === 'payment') payments.push(key);
    const running = Object.entries(built[host] ?? {}).filter(([build]) => build.at(-1) < name.at(-1)).join(' ');
    state[key] = { build: version, restart: running, payment: (state[key] ?? 0) + 1, backup: payments.join() }[kind];
  }
  return state;
}
