// What systemctl and journalctl print of the units of a machine, from their manuals: { exit, out, err }.

const words = (its) =>
  ({
    inactive: ['inactive', 'dead'],
    activating: ['activating', 'start'],
    waiting: ['activating', 'auto-restart'],
    active: ['active', its.daemon ? 'running' : 'exited'],
    failed: ['failed', 'failed'],
  })[its.state];

const properties = {
  Id: (its, name) => name,
  LoadState: (its) => (its ? 'loaded' : 'not-found'),
  ActiveState: (its) => (its ? words(its)[0] : 'inactive'),
  SubState: (its) => (its ? words(its)[1] : 'dead'),
  UnitFileState: (its) => (its ? 'enabled' : ''),
  NeedDaemonReload: () => 'no',
  Type: (its) => (its?.daemon ? 'simple' : 'oneshot'),
  Result: (its) => its?.result ?? 'success',
  NRestarts: (its) => its?.restarts ?? 0,
  MainPID: (its) => (its?.daemon && its.state === 'active' ? 4242 : 0),
  ExecMainStatus: (its) => (its?.result === 'exit-code' ? 1 : 0),
  ActiveEnterTimestamp: (its) => its?.since?.toUTCString() ?? '',
  InvocationID: (its) => its?.id ?? '',
  Job: (its) => (its?.waits ? 4711 : ''), // that it is about to be started
  Version: () => '249',
};

/// The options of a command line by name, and its other words. `valued` take the next word if they have no "=".
function parse(line, valued) {
  const options = {};
  const rest = [];
  for (let index = 0; index < line.length; index++) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(line[index]) ?? [];
    if (line[index] === '--') rest.push(...line.splice(index + 1));
    else if (!name) rest.push(line[index]);
    else options[name] = value ?? (valued.includes(name) ? line[++index] : true);
  }
  return { options, rest };
}

function show(units, { options, names }) {
  const asked = (options.property ?? options.p ?? Object.keys(properties).join()).split(',');
  const unknown = asked.find((property) => !(property in properties));
  if (unknown) return { exit: 97, err: `this systemctl knows no ${unknown}\n` };
  const of = (name) =>
    asked.map((property) => `${options.value ? '' : `${property}=`}${properties[property](units.find(name), name)}\n`);
  return { out: (names.length > 0 ? names : ['']).map((name) => of(name).join('')).join('\n') };
}

function list(units, { options }) {
  const states = options.failed ? ['failed'] : options.state?.split(',');
  const found = [...units.all.values()].filter((its) => !states || words(its).some((word) => states.includes(word)));
  const lines = found.map(
    (its) => `${options.plain ? '' : '● '}${its.unit}.service loaded ${words(its).join(' ')} ${its.unit}\n`,
  );
  if (options['no-legend']) return { out: lines.join('') };
  return { out: `  UNIT LOAD ACTIVE SUB DESCRIPTION\n${lines.join('')}${found.length} loaded units listed.\n` };
}

/// Jobs are done in the order in which units need each other, whatever order they are named in.
async function begin(units, { verb, names }) {
  if (names.some((name) => /^(multi-user|default)\.target$/.test(name))) {
    await units.startAll();
    return {};
  }
  const unknown = names.find((name) => !units.find(name));
  if (unknown) return { exit: 5, err: `Failed to ${verb} ${unknown}: Unit ${unknown} not found.\n` };
  const all = [...units.all.values()].filter((its) => names.some((name) => units.find(name) === its));
  let err = '';
  if (verb !== 'start') for (const its of [...all].reverse()) units.stop(its);
  if (verb !== 'stop') for (const its of all) its.waits = its.state !== 'active';
  for (const its of verb === 'stop' ? [] : all) {
    if (its.state === 'active') continue;
    its.restarts = 0; // it counts those that nobody has asked for
    if (await units.start(its)) continue;
    const name = `${its.unit}.service`;
    err +=
      `Job for ${name} failed because the control process exited with error code.\n` +
      `See "systemctl status ${name}" and "journalctl -xeu ${name}" for details.\n`;
  }
  return { exit: err ? 1 : 0, err };
}

const verbs = {
  show,
  start: begin,
  stop: begin,
  restart: begin,
  'list-units': list,
  'daemon-reload'(units) {
    if (units.hasSystem()) units.install();
    return {};
  },
  enable: () => ({}),
  'reset-failed'(units, { names }) {
    for (const its of units.all.values())
      if (its.state === 'failed' && (names.length === 0 || names.some((name) => units.find(name) === its)))
        its.state = 'inactive';
    return {};
  },
  'is-active'(units, { names }) {
    const states = names.map((name) => properties.ActiveState(units.find(name)));
    return { exit: states.includes('active') ? 0 : 3, out: `${states.join('\n')}\n` };
  },
  'is-failed'(units, { names }) {
    const states = names.map((name) => properties.ActiveState(units.find(name)));
    return { exit: states.includes('failed') ? 0 : 1, out: `${states.join('\n')}\n` };
  },
  status(units, { names: [name = ''] }) {
    const its = units.find(name);
    if (!its) return { exit: 4, err: `Unit ${name} could not be found.\n` };
    const [state, sub] = words(its);
    const out = `● ${its.unit}.service\n     Loaded: loaded\n     Active: ${state} (${sub})\n\n${its.log.slice(-10).join('\n')}\n`;
    return { exit: state === 'active' ? 0 : 3, out };
  },
};

export async function systemctl(units, line) {
  const { options, rest } = parse([...line], ['property', 'p', 'state', 'lines', 'n']);
  const [verb = 'list-units', ...names] = rest;
  if (!(verb in verbs)) return { exit: 1, err: `Unknown command verb ${verb}.\n` };
  return verbs[verb](units, { options, verb, names });
}

export function journalctl(units, line) {
  const { options } = parse([...line], ['unit', 'u', 'lines', 'n', 'output', 'o', 'since', 'S']);
  const its = units.find(options.unit ?? options.u ?? '');
  const log = its?.log.slice(-Number(options.lines ?? options.n ?? 1000)) ?? [];
  if (log.length === 0) return { out: options.quiet || options.q ? '' : '-- No entries --\n' };
  const isBare = (options.output ?? options.o) === 'cat';
  const start = isBare ? '' : `${new Date().toISOString().slice(0, 19)}+0000 ${units.name} ${its.unit}[4242]: `;
  return { out: log.map((text) => `${start}${text}\n`).join('') };
}
