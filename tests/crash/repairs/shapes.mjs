// The recipes. Each has an effect that finishes first, a part that differs, and a gate with one more effect after it.

export const RECIPE_FILE = 'r.lua';
export const GATE = 'go';

export const isBelow = (path, step) => path === step || path.startsWith(`${step}/`);

/** One side effect of a recipe. The recipe makes it with `act(id)`. */
class Effect {
  constructor(id, path, { edited = path, isHandler = false, precedesCall = false } = {}) {
    Object.assign(this, { id, isHandler, precedesCall, paths: [path, edited] });
  }

  /** The path of its step, before or after the recipe's edit. */
  path(isEdited) {
    return this.paths[isEdited ? 1 : 0];
  }
}

// A step returns the ID of each execution. Its undo function writes that result to the ledger.
const PRELUDE = `local function undoable(...)
  local ids = table.concat({ ... }, ',')
  return { undo = function(result) record('undo ' .. ids .. ' ' .. (result and table.concat(result, ',') or 'nil')) end }
end`;

const step = (name, id) => `step('${name}', undoable(${id}), function() return { act(${id}) } end)`;
const payout = (name) => `step('${name}', function()\n  ${step('alice', 2)}\n  ${step('bob', 3)}\nend)`;

function loop(options) {
  return {
    effects: [new Effect(3, 'hosts/web2'), new Effect(2, 'hosts/web1'), new Effect(4, 'hosts/web3')],
    lua: `each('hosts', { 'web1', 'web2', 'web3' }, { ${options} }, function(host) act(host:sub(4) + 1) end)`,
    targets: ['hosts', 'hosts/web2'],
    bystanders: ['hosts/web3'],
  };
}

const RENAMED = {
  effects: [new Effect(2, 'payout/alice', { edited: 'payouts/alice' }), new Effect(3, 'payout/bob', { edited: 'payouts/bob' })],
  lua: payout('payout'),
  targets: ['payout', 'payout/alice'],
  edit: { lua: payout('payouts'), step: 'payouts', formerly: 'payout', targets: ['payouts', 'payout'] },
};

const MOVED = {
  effects: [new Effect(2, 'charge', { edited: 'transmit' })],
  lua: step('charge', 2),
  targets: ['charge'],
  edit: { lua: `step('charge', function() end)\n${step('transmit', 2)}`, step: 'transmit', targets: ['transmit', 'charge'] },
};

// The first effect is the focus, at which the starting states stop. Commands address the `targets`. `bystanders` are the steps
// before and after the focus, which add targets in worlds where they matter. An edit follows `editsAfter` commands.
const SHAPES = {
  flat: { effects: [new Effect(2, 'charge')], lua: step('charge', 2), targets: ['charge'], bystanders: ['prepare', 'ship'] },
  'two-calls': {
    effects: [new Effect(3, 'charge'), new Effect(2, 'charge', { precedesCall: true })],
    lua: `step('charge', undoable(2, 3), function() return { act(2), act(3) } end)`,
    targets: ['charge'],
  },
  nested: {
    effects: [new Effect(2, 'payout/alice'), new Effect(3, 'payout/bob')],
    lua: payout('payout'),
    targets: ['payout', 'payout/alice'],
    bystanders: ['payout/bob'],
  },
  loop: loop(''),
  concurrent: loop('jobs = 3'),
  handlers: {
    effects: [new Effect(2, 'charge'), new Effect(3, 'finally/1', { isHandler: true })],
    lua: `on_fail({ reverts = false }, function() record 'alert' end)\nfinally(function() act(3) end)\n${step('charge', 2)}`,
    targets: ['charge'],
    bystanders: ['finally/1'],
  },
  cleanup: {
    effects: [new Effect(2, 'finally/1', { isHandler: true })],
    lua: 'finally(function() act(2) end)',
    targets: ['finally/1'],
    bystanders: ['ship'],
  },
  renamed: { ...RENAMED, editsAfter: 1 },
  'renamed-first': { ...RENAMED, editsAfter: 0 },
  moved: { ...MOVED, editsAfter: 1 },
  'moved-first': { ...MOVED, editsAfter: 0 },
};

export const SHAPE_NAMES = Object.keys(SHAPES);

export class Shape {
  #definition;
  #bystanders;

  constructor(name, { hasBystanders }) {
    this.#definition = SHAPES[name];
    const { effects, edit, editsAfter, bystanders = [] } = this.#definition;
    this.#bystanders = hasBystanders ? bystanders : [];
    this.name = name;
    this.effects = [...effects, new Effect(1, 'prepare'), new Effect(9, 'ship')];
    this.focus = effects[0];
    this.editsAfter = editsAfter;
    this.editedStep = edit?.step;
  }

  targets(isEdited) {
    return isEdited ? this.#definition.edit.targets : [...this.#definition.targets, ...this.#bystanders];
  }

  /** After a rename, a step has two names, of which the new one comes first. */
  namesOf(path, isEdited) {
    const { step: now, formerly } = this.#definition.edit ?? {};
    const [first, ...rest] = path.split('/');
    return isEdited && formerly && [now, formerly].includes(first) ? [now, formerly].map((name) => [name, ...rest].join('/')) : [path];
  }

  effectsBelow(path, isEdited) {
    return this.effects.filter((effect) => this.namesOf(path, isEdited).some((name) => isBelow(effect.path(isEdited), name)));
  }

  /** `world` is Lua code that defines `record` and `act`. */
  recipe(world, isEdited) {
    const { lua } = isEdited ? this.#definition.edit : this.#definition;
    const last = `step('ship', function() act(9) end)`;
    return [world, PRELUDE, step('prepare', 1), lua, `gate '${GATE}'`, last, ''].join('\n');
  }
}
