// After a failure, the operator types `run` again instead of `resume`.
import { CHECKOUTS, SAME_DIRECTORY } from '../../../support/resume_place.mjs';
import { playAll } from './operator.mjs';
import { backup, check, once, repeatable, savedValue } from './recipe.mjs';

const BACK_UP = backup('back up', 'srv backup');
const HEALTH = check('check', 'srv health');
const AFTER_OUTAGE = { down: 'health', command: 'runbook run r.lua', answer: 'resume' };

playAll({
  'run is typed again after a failed test was fixed': {
    files: { 'src/app': 'v1' },
    steps: [
      repeatable('build', 'install -D src/app dist/app'), check('test', 'grep -q v2 src/app'), repeatable('publish', 'cp dist/app servers/live'),
    ],
    change: 'put src/app v2', command: 'runbook run r.lua', answer: '--restart', right: 'has v2 servers/live',
    outcomes: 'asks asks silent', places: SAME_DIRECTORY,
  },
  'run is typed again after a payment': {
    ...AFTER_OUTAGE, steps: [once('first', 'srv once first'), HEALTH, once('second', 'srv once second')], right: 'has second servers/once',
    outcomes: 'asks asks asks', places: CHECKOUTS,
  },
  'run is typed again with another parameter after a payment': {
    ...AFTER_OUTAGE, header: 'params = { note = param.string {} }', args: '-p note=a', command: 'runbook run r.lua -p note=b',
    steps: [once('first', 'srv once first'), HEALTH, once('second', 'srv once second')], right: 'has second servers/once',
    outcomes: 'asks asks asks',
  },
  'run is typed for another site while the first one is paused': {
    header: 'params = { site = param.string {} }', env: 'SITE = p.site',
    steps: [repeatable('pause', 'srv set "$SITE" paused'), HEALTH, repeatable('unpause', 'srv set "$SITE" live')],
    args: '-p site=eu', down: 'health', command: 'runbook run r.lua -p site=us',
    repair: 'runbook run r.lua --fresh -p site=us && runbook resume @RUN --accept-changes',
    right: 'has live servers/us && has live servers/eu',
    outcomes: '- repaired repaired',
  },
  'run is typed again after a replica count was saved': {
    ...AFTER_OUTAGE,
    steps: [
      savedValue('count', 'cat servers/replicas'), repeatable('stop', 'srv set replicas 0'), HEALTH, repeatable('start', 'srv set replicas "$VALUE"'),
    ],
    before: 'put servers/replicas 3', right: 'has 3 servers/replicas', outcomes: '- asks asks',
  },
  'run is typed again after a backup and a manual migration': {
    ...AFTER_OUTAGE, steps: [BACK_UP, HEALTH], change: 'srv migrate', right: 'has rows servers/backup', outcomes: '- asks asks',
  },
  'run is typed again after a backup and half a migration': {
    ...AFTER_OUTAGE, steps: [BACK_UP, repeatable('migrate', 'srv migrate-if-needed && srv health')], right: 'has rows servers/backup',
    outcomes: '- asks asks',
  },
});
