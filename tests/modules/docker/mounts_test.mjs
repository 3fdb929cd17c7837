// Containers whose mounted files are replaced, with a real daemon. Needs root.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { start } from '../../conformance/systems/docker.mjs';

const CALLS = {
  docker: (project) => `up { 'box:1', 'sleep', '600', name = '${project.id}', network = 'none', flags = { '--stop-signal=KILL' },
    volumes = { '${project.path('app.conf')}:/app.conf:ro', '${project.path('site')}:/site' } }`,
  compose(project) {
    const volumes = ['./app.conf:/app.conf:ro', './site:/site'];
    const web = { image: 'box:1', command: 'sleep 600', container_name: project.id, network_mode: 'none', stop_signal: 'KILL', volumes };
    project.write('compose.yaml', JSON.stringify({ services: { web } }));
    return `up { project = '${project.id}' }`;
  },
};

test('up restarts a container only if it has outdated content', async (t) => {
  const daemon = await start(new Project(t));
  for (const [module, call] of Object.entries(CALLS)) {
    await t.test(module, async (t) => {
      const project = new Project(t, daemon.env);
      // The stat of uutils ignores the precision of %W.
      project.install('stat', `exec bash -c 'exec /usr/bin/stat "\${@/\\%.9W/%W}"' stat "$@"`);
      project.write('app.conf', 'one');
      project.write('site/index', 'a');
      project.write('r.lua', `step('up', function() require('${module}').${call(project)} end)`);
      await project.exits(0, 'run', 'r.lua');
      const startTime = () => project.sh(`docker inspect --format '{{.State.StartedAt}}' ${project.id}`);
      for (const [change, content, restarts] of [
        ['printf two >app.conf; printf b >new; mv new site/index', 'twob', false],
        ['printf two >new; mv new app.conf', 'twob', false],
        ['printf three >new; mv new app.conf', 'threeb', true],
        ['rm -r site; mkdir site; printf c >site/index', 'threec', true],
      ]) {
        const before = await startTime();
        await project.sh(change);
        if (module === 'docker') await project.exits(restarts ? 4 : 0, 'plan', 'r.lua', '--exit-code');
        assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
        assert.equal(await project.sh(`docker exec ${project.id} cat /app.conf /site/index`), content);
        assert.equal(await startTime() !== before, restarts, change);
      }
    });
  }
});
