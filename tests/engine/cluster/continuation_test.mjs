// Crosses the ways to continue a run with the inputs that can differ. No input may change silently.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { CONTINUE, serve } from '../web/server.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });
const COMMIT = 'git -c user.name=a -c user.email=a@b commit -qam change';

// keeps: the run continues with the original value. names: it prints the difference, and then uses the new value.
// asks: the gate lists the changed file, and the run uses it only after another approval.
// stops: it prints the difference, and executes nothing.
const COLUMNS = ['shell', 'checkout', 'web', 'jobAfterAnswer', 'jobAfterResume'];
const TABLE = {
  nothing:             ['keeps', 'keeps', 'keeps', 'keeps', 'keeps'],
  parameter:           ['keeps', 'keeps', 'keeps', 'keeps', 'keeps'],
  changeableParameter: ['names', 'names', 'stops', 'keeps', 'names'],
  variable:            ['stops', 'stops', 'stops', 'keeps', 'keeps'],
  recipe:              ['names', 'stops', 'stops', 'keeps', 'names'],
  modifiedFile:        ['asks',  'stops', 'stops', 'keeps', 'keeps'],
  committedFile:       ['asks',  'stops', 'stops', 'keeps', 'asks'],
  clusterSetting:      ['keeps', 'stops', 'stops', 'stops', 'names'],
  option:              ['keeps', 'keeps', 'keeps', 'keeps', 'keeps'],
};

// `env` and `script` change the project that continues the run, and `jobFlags` make a resume send the change to the cluster.
// A change that takes effect puts "new" into the run's effects.
const CHANGES = {
  nothing: {},
  parameter: { env: { FIXED: 'new' } },
  changeableParameter: { env: { DB: 'new' }, jobFlags: ['-p', 'db=new'], message: /parameter db was old/ },
  variable: { env: { AWS_PROFILE: 'new' }, message: /AWS_PROFILE was old and is now new/ },
  recipe: { script: 'sed -i s/recipe-old/recipe-new/ r.lua', jobFlags: ['--update'], message: /r\.lua has changed|now: r\.lua|changed files r\.lua/ },
  modifiedFile: { script: 'echo new >app.yaml', message: /(now:|uncommitted changes of) app\.yaml/ },
  committedFile: { script: `echo new >app.yaml; ${COMMIT}`, jobFlags: ['--update'], message: /Git commit was|last ran at commit/ },
  clusterSetting: { script: 'sed -i s/setting-old/setting-new/ runbook.yaml', message: /cluster setting env|(now:|uncommitted changes of) runbook\.yaml/ },
  option: { startFlags: ['--until', 'deploy'], lastStep: 'new' },
};

/** Each way returns the text that the user sees. */
const WAYS = {
  shell: { inPlace: true, proceed: resume },
  checkout: { proceed: resume },
  web: {
    async proceed({ project, run }) {
      const server = await serve(project);
      const { body } = await server.submit({ ...(await server.form(run, 'approve', 1)).fields, ...CONTINUE });
      return body + await server.shows(run, /Succeeded|Interrupted after|waiting for a resume/);
    },
  },
  jobAfterAnswer: { onCluster: true, proceed: (cell) => submit(cell, 'approve', cell.run, 'go') },
  jobAfterResume: {
    onCluster: true,
    proceed: (cell) => submit(cell, 'resume', cell.run, '--approve', 'go', '--on', 'prod', '--detach', ...cell.change.jobFlags ?? []),
  },
};

async function resume({ project, run }) {
  return (await project.runbook('resume', run, '--approve', 'go')).output;
}

async function submit({ team, project, run, job = 2 }, ...args) {
  const { output } = await expectExit(project.runbook(...args), 0);
  return team.names('jobs').includes(`runbook-${run}-${job}`) ? output + (await team.job(run, job)().ended).output : output;
}

async function checkCell(t, way, change, expected) {
  const team = cluster.team(t);
  const recipe = `local p = recipe { params = { fixed = param.string { env = 'FIXED' }, db = param.string { env = 'DB', may_change = true } } }
    gate 'go'
    effect('deploy', ('echo %s %s $AWS_PROFILE recipe-old $(cat app.yaml) \${SETTING:-setting-old} >>${team.node.path('effects')}'):format(p.fixed, p.db))
    effect '${change.lastStep ?? 'last'}'`;
  const setup = { env: { AWS_PROFILE: 'old' }, settings: { env: { AWS_PROFILE: 'old', SETTING: 'setting-old' } }, files: { 'app.yaml': 'old' } };
  const origin = await team.checkout(recipe, setup);
  await origin.sh(COMMIT);
  const flags = ['-p', 'fixed=old', '-p', 'db=old', ...change.startFlags ?? []];
  await expectExit(way.onCluster ? team.job(await origin.submit(...flags), 1)() : origin.runbook('run', 'r.lua', ...flags), 10);
  const { run } = await origin.status('@last');

  const project = way.inPlace ? origin : await team.checkout(recipe, { ...setup, role: 'bob' });
  await project.sh(`git fetch -q ${origin.root}; git reset -q --hard FETCH_HEAD; ${change.script ?? ''}`);
  Object.assign(project.env, change.env);
  let shown = await way.proceed({ team, project, run, change });
  if (expected === 'asks') {
    assert.match(shown, /Changed since this gate last asked: app\.yaml/);
    assert.deepEqual(team.effects(), []);
    shown += await way.proceed({ team, project, run, change, job: 3 });
  }

  const effects = team.effects().join('\n');
  assert.match(effects, { keeps: /^deploy\nold old old recipe-old old setting-old(\nlast)?$/, names: /new/, asks: /new/, stops: /^$/ }[expected], `${effects}\n${shown}`);
  if (expected !== 'keeps') assert.match(shown.split(/running +deploy/)[0], change.message);
  if (expected === 'names') assert.match(shown, /running +deploy/);
  if (change === CHANGES.nothing) assert.doesNotMatch(shown, /is now|has changed|uncommitted/);
}

for (const [input, row] of Object.entries(TABLE)) {
  for (const [column, way] of COLUMNS.entries()) {
    test(`${input}, ${way}: ${row[column]}`, (t) => checkCell(t, WAYS[way], CHANGES[input], row[column]));
  }
}
