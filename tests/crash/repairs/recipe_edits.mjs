// A recipe as a tree, and the edits of it. Each step has one effect, so the paths of an effect before and after an edit are its rename.
import { GATE, RECIPE_FILE } from './shapes.mjs';

export const CHILD_FILE = 'child.lua';
/** The effects of the steps that edits address. The starting states stop at bob, so alice has finished and carol has not started. */
export const PEOPLE = { alice: 2, bob: 3, carol: 4 };
/** The effect of the first step behind them. */
export const NOTIFY = 5;
export const CONTAINERS = ['flat', 'group', 'step', 'each'];

const leaf = (name, effect) => ({ kind: 'leaf', name, effect });
const node = (kind, name, children) => ({ kind, name, children });

export function baseTree(container) {
  const people = Object.entries(PEOPLE).map(([name, effect]) => leaf(name, effect));
  const middle = container === 'flat' ? people : [node(container, 'payout', people)];
  return [leaf('prepare', 1), ...middle, leaf('notify', NOTIFY), { kind: 'gate', name: GATE }, leaf('ship', 9)];
}

/** Returns a copy in which `change` has replaced the node of this name by a list of nodes. */
const replaced = (nodes, name, change) => nodes.flatMap((one) => {
  return one.name === name ? change(one) : [one.children ? { ...one, children: replaced(one.children, name, change) } : one];
});

const moved = (place) => (tree, name) => {
  return replaced(replaced(tree, name, () => []), 'payout', (payout) => place(leaf(name, PEOPLE[name]), payout));
};

const EDITS = {
  rename: (tree, name) => replaced(tree, name, (one) => [{ ...one, name: `${name}2` }]),
  'move-up': moved((step, payout) => [step, payout]),
  'move-down': moved((step, payout) => [payout, step]),
  wrap: (tree, name) => replaced(tree, name, (one) => [node('group', 'team', [one])]),
  extract: (tree, name) => replaced(tree, name, (one) => [node('call', 'child', [one])]),
  insert: (tree, name) => replaced(tree, name, (one) => [leaf('added', 6), one]),
  delete: (tree, name) => replaced(tree, name, () => []),
  rekey: (tree) => replaced(tree, 'payout', (loop) => [{ ...loop, children: loop.children.map((one) => ({ ...one, name: `id${one.effect}` })) }]),
};

/** Returns the edits of a container, such as `rename alice`. */
export function editsOf(container) {
  const ofSteps = {
    flat: ['rename', 'wrap', 'extract', 'insert', 'delete'],
    each: ['rename', 'move-up', 'move-down', 'insert', 'delete'],
  }[container] ?? ['rename', 'move-up', 'move-down', 'wrap', 'extract', 'insert', 'delete'];
  const ofContainer = container === 'flat' ? [] : ['rename', 'wrap', 'extract', 'delete', ...container === 'each' ? ['rekey'] : []];
  return [...ofSteps.flatMap((edit) => Object.keys(PEOPLE).map((name) => `${edit} ${name}`)), ...ofContainer.map((edit) => `${edit} payout`)];
}

export function editedTree(tree, edit) {
  const [kind, name] = edit.split(' ');
  return EDITS[kind](tree, name);
}

/** Returns the path of each effect. */
export function pathsOf(nodes, prefix = '') {
  return Object.assign({}, ...nodes.map(({ name, effect, children }) => {
    return children ? pathsOf(children, `${prefix}${name}/`) : effect && { [effect]: prefix + name };
  }));
}

/** Returns the Lua files by their names. `world` is Lua code that defines `act`. */
export function filesOf(tree, world) {
  const files = {};
  const source = (nodes) => nodes.map(({ kind, name, effect, children }) => {
    if (kind === 'gate') return `gate '${name}'`;
    if (kind === 'leaf') return `step('${name}', function() return { act(${effect}) } end)`;
    if (kind === 'each') {
      const items = children.map((one) => `{ name = '${one.name}', effect = ${one.effect} }`);
      return `each('${name}', { ${items} }, { key = 'name' }, function(item) return { act(item.effect) } end)`;
    }
    if (kind !== 'call') return `${kind}('${name}', function()\n${source(children)}\nend)`;
    files[CHILD_FILE] = `${world}\n${source(children)}\n`;
    return `run_recipe '${CHILD_FILE}'`;
  }).join('\n');
  files[RECIPE_FILE] = `${world}\n${source(tree)}\n`;
  return files;
}
