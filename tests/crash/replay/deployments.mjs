// Generates the usual shapes of a deployment. `g` is the Generator of generator.mjs.

const step = (name, ...lines) => `step('${name}', options, function()\n${lines.join('\n').replace(/^/gm, '  ')}\nend)`;
const run = (effect, name, script) => `process.run(command('${effect}-${name}', '${script}'))`;
const maybeNested = (g, name, line) => g.pick(line, line, step(name, line));
const caught = (check, ...reaction) => `local ok, problem = pcall(function() ${check} end)\nif not ok then\n${reaction.join('\n')}\nend`;

const RETHROW = 'error(problem, 0)';
const FAIL = `fail { 'unhealthy', transient = true }`;

/** "Change, check, and react if the check fails", within a step, across steps or with on_fail. */
function checkedChange(g, change, reaction) {
  const check = run(g.pick('read', 'read', 'set', 'once'), 'check', ':');
  const nestedChange = maybeNested(g, 'change', change);
  const nestedReaction = maybeNested(g, 'react', reaction);
  const verify = g.pick(caught(maybeNested(g, 'check', check), nestedReaction, RETHROW), caught(check, nestedReaction, FAIL));
  const release = `${step('release', nestedChange)}\n${g.pick('', '', `gate 'go'`, step('note', run('read', 'note', ':')))}`;
  const onFail = `on_fail(function() ${reaction} end)`;
  const steps = g.pick(
    [step('release', nestedChange, verify)],
    [step('release', nestedChange, verify)],
    [`each('release', { 'web' }, options, function()`, nestedChange, verify, 'end)'],
    [release, step('verify', verify)],
    [release, caught(step('check', check), step('react', reaction), RETHROW)],
    [caught(step('release', nestedChange, check), step('react', reaction), RETHROW)],
    [onFail, step('release', nestedChange, check)],
    [onFail, release, step('check', check)],
  );
  const build = g.pick('', step('build', run('set', 'build', ': >built')));
  return [build, ...steps, step('announce', run('once', 'announce', 'echo released >>announcements'))].join('\n');
}

function setVersion(g, name, version) {
  const script = `printf ${version} >live`;
  return g.pick(run('once', name, script), run('once', name, script), run('set', name, script), `fs.write('data/live', '${version}')`);
}

export const rollbackSteps = (g) => checkedChange(g, setVersion(g, 'deploy', 'v2'), setVersion(g, 'react', 'v1'));

/** The same shape, but the reaction changes nothing that the test compares. */
export function alertSteps(g) {
  const alert = `${g.pick('', `fs.write('logs', 'collected') `)}${run(g.pick('once', 'set'), 'react', 'echo failed >>../alerts')}`;
  return checkedChange(g, run('once', 'pay', 'echo paid >>ledger'), alert);
}

/** "Delete the Job, create it, wait" with kubectl.sh, and other calls in between. */
export function jobSteps(g) {
  const kubectl = (name, options) => `require('kubectl').${name} { ${options}, context = 'test', namespace = 'shop' }`;
  const other = () => `${g.pick('', g.run('read', ':'), g.run('set', ':'), g.run('once', 'echo paid >>ledger'))} point '${g.id('point')}'`;
  const job = `objects = { { apiVersion = 'batch/v1', kind = 'Job', metadata = { name = 'migrate' } } }`;
  return step('migrate',
    `command 'set-delete' ${kubectl('delete', g.pick(`'job/migrate'`, job))}`, other(),
    `command 'set-apply' ${kubectl('apply', job)}`, other(),
    kubectl('wait', `'job/migrate', condition = 'Complete'`), other(), g.run('read', ':'));
}
