// A resume on a cluster resolves the parameters as the start did, also without --update.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { expectExit, startManualCluster } from './manual_cluster.mjs';

const cluster = await startManualCluster({ after });

/** Returns a checkout whose recipe fails until `repair()`, and then records the parameter `site`. */
async function create(t, options) {
  const team = cluster.team(t);
  const project = await team.checkout(`local p = recipe { params = { site = param.string { env = 'SITE' }, size = param.integer { default = 1 } } }
    step('check', function() assert(fs.exists '${team.node.path('online')}') end)
    effect(p.site)`, options);
  let number = 0;
  const job = (run, code, ...patterns) => expectExit(team.job(run, ++number)(), code, ...patterns);
  const resume = async (run, flags, code, ...patterns) => {
    const submitted = await project.exits(0, 'resume', run, '--detach', ...flags);
    await job(run, code, ...patterns);
    return submitted;
  };
  /** Expects the question, and answers it with the printed command that has `answer`. */
  const corrects = async (run, answer, site) => {
    team.node.write('online', '');
    await resume(run, [], 12, /RB0108 +site was/);
    const [, flags] = new RegExp(`runbook resume \\S+ (.*${answer}.*)`).exec(await project.exits(0, 'status', run));
    await resume(run, flags.split(' '), 0);
    assert.deepEqual(team.effects(), [site]);
  };
  return { team, project, job, resume, corrects };
}

test('a corrected variable asks, and an unchanged or absent one does not', async (t) => {
  const { project, job, resume, corrects } = await create(t, { env: { SITE: 'a' } });
  const run = await project.submit();
  await job(run, 1);
  await resume(run, [], 1);
  delete project.env.SITE;
  await resume(run, [], 1);
  project.env.SITE = 'b';
  await corrects(run, '--may-change site', 'b');
});

for (const [answer, site] of [['--may-change site', 'b'], ['--keep site', 'a']]) {
  test(`a corrected tracked file asks, and ${answer} answers`, async (t) => {
    const { project, job, corrects } = await create(t, { files: { 'p.json': '{"site": "a"}' } });
    const run = await project.submit('-P', 'p.json');
    await job(run, 1);
    project.write('p.json', '{"site": "b"}');
    await corrects(run, answer, site);
  });
}

test('a file that was first passed to a resume is read again', async (t) => {
  const { project, job, resume, corrects } = await create(t);
  const run = await project.submit('-p', 'site=a');
  await job(run, 1);
  project.write('p.json', '{"site": "b"}');
  await resume(run, ['-P', 'p.json', '--may-change', 'site'], 1);
  await resume(run, [], 1);
  project.write('p.json', '{"site": "c"}');
  await corrects(run, '--may-change site', 'c');
});

test("each of a schedule's files is read again", async (t) => {
  const { team, project } = await create(t, { files: { 'p.json': '{"site": "a"}', 'q.json': '{"size": 2}' } });
  await project.exits(0, 'run', 'r.lua', '--on', 'prod', '--schedule', '0 0 29 2 *', '-P', 'p.json', '-P', 'q.json');
  const [{ metadata, spec }] = JSON.parse(team.kubectl('get', 'cronjobs', '-o', 'json')).items;
  await expectExit(team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${Date.UTC(2030, 0, 1) / 60000}`), 1);
  const [{ run }] = JSON.parse(await project.exits(0, 'runs', '-o', 'json'));
  await project.exits(0, 'resume', run, '--detach');
  await expectExit(team.job(run, 2)(), 1);
  project.write('p.json', '{"site": "b"}');
  await project.exits(0, 'resume', run, '--detach');
  await expectExit(team.job(run, 3)(), 12, /RB0108 +site was/);
});

test('a broken local recipe does not prevent a resume with the recorded one', async (t) => {
  const { team, project, job, resume } = await create(t, { env: { SITE: 'a' } });
  const run = await project.submit();
  await job(run, 1);
  team.node.write('online', '');
  project.write('r.lua', 'local p = recipe {');
  assert.match(await resume(run, [], 0), /not compared/);
});
