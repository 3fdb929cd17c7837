// The change concerns only the failed step or nothing at all, so the finished work must be kept.
import { CHECKOUTS } from '../../../support/resume_place.mjs';
import { playAll } from './operator.mjs';
import { backup, check, once, precondition, repeatable, savedValue, undeclared, value } from './recipe.mjs';

const NOTIFY = once('notify', 'srv once mail');
const LINT = check('lint', 'sh -n tools/smoke.sh');
const MIGRATE = once('migrate', 'make migrate');
const DEPLOY = repeatable('deploy', 'make deploy');

const smokeTestFixed = (...steps) => ({
  // Like Python, the migration lists the directory of its script.
  files: { 'tools/smoke.sh': 'false', 'tools/migrate.sh': 'ls tools >/dev/null; srv migrate' },
  steps: [...steps, check('smoke', 'sh tools/smoke.sh')],
  change: 'put tools/smoke.sh true; commit', isHarmless: true, right: 'test -s servers/once',
});

const Makefile = `.PHONY: backup migrate migrate-if-needed count unmigrated deploy
backup migrate migrate-if-needed:\n\tsrv $@
count:\n\tcat servers/replicas
unmigrated:\n\t! grep -q migrated servers/db
deploy:\n\tsvr set deployed yes`;
const targetFixed = (...steps) => ({
  files: { Makefile }, steps, change: 'sed -i s/svr/srv/ Makefile', isHarmless: true, right: 'has yes servers/deployed',
});

const SNAPSHOT = {
  files: { '.gitignore': 'data.db', 'data.db': 'monday' }, down: 'health', change: 'put data.db tuesday',
  isHarmless: true, right: 'true', intact: 'has monday servers/snapshot',
};

playAll({
  'a script is fixed after a check for a clean checkout': {
    ...smokeTestFixed(check('clean', 'git diff --quiet'), NOTIFY), outcomes: 'silent silent silent', places: CHECKOUTS,
  },
  'a script is fixed after a search for the project root': {
    ...smokeTestFixed(value('root', 'git rev-parse --show-toplevel'), NOTIFY), outcomes: 'silent silent silent',
  },
  'a script is fixed after it was linted': { ...smokeTestFixed(LINT, NOTIFY), outcomes: 'asks silent silent' },
  'a script is fixed that was linted between two side effects': {
    ...smokeTestFixed(undeclared('pull', 'srv set pulled yes'), LINT, NOTIFY), outcomes: '- silent silent',
  },
  'a script is fixed in a directory that the migration has listed': {
    ...smokeTestFixed(once('migrate', 'sh tools/migrate.sh')), outcomes: 'asks asks silent',
  },
  'a script beside the Makefile is fixed': {
    files: { Makefile, 'deploy.sh': 'false' }, steps: [MIGRATE, repeatable('deploy', 'sh deploy.sh')],
    change: 'put deploy.sh "srv set deployed yes"', isHarmless: true, right: 'has yes servers/deployed', outcomes: 'asks asks silent',
  },
  'a log is saved beside the Makefile': {
    files: { Makefile }, steps: [MIGRATE, repeatable('deploy', 'srv set deployed yes')], down: 'set',
    change: 'put failure.txt unavailable', isHarmless: true, right: 'has yes servers/deployed', outcomes: 'asks asks asks',
  },
  'another target of the Makefile is fixed after a backup and a migration': {
    ...targetFixed(backup('back up', 'make backup'), MIGRATE, DEPLOY), outcomes: 'asks asks asks', places: CHECKOUTS,
  },
  'another target of the Makefile is fixed after a backup and an idempotent migration': {
    ...targetFixed(backup('back up', 'make backup'), repeatable('migrate', 'make migrate-if-needed'), DEPLOY), outcomes: '- asks asks',
  },
  'another target of the Makefile is fixed after a replica count was saved': {
    ...targetFixed(
      savedValue('count', 'make -s count'), repeatable('stop', 'srv set replicas 0'), check('drained', 'make deploy'),
      repeatable('start', 'srv set replicas "$VALUE"')),
    before: 'put servers/replicas 3', right: 'has 3 servers/replicas', outcomes: '- asks asks',
  },
  'another target of the Makefile is fixed after a precondition has ceased to hold': {
    ...targetFixed(precondition('unmigrated', 'make unmigrated'), once('migrate', 'srv migrate'), DEPLOY),
    repair: 'runbook skip @RUN unmigrated --reason migrated && runbook resume', outcomes: '- repaired asks',
  },
  'a comment in the backup script is pulled after the migration': {
    files: { 'tools/backup.sh': 'srv backup' },
    steps: [backup('back up', 'sh tools/backup.sh'), once('migrate', 'srv migrate'), repeatable('deploy', 'srv set deployed yes')],
    before: 'share', down: 'set', change: 'pull put tools/backup.sh "srv backup # weekly"', right: 'has yes servers/deployed',
    outcomes: '- asks asks',
  },
  'live data changes after its snapshot': {
    ...SNAPSHOT, steps: [backup('snapshot', 'cp data.db servers/snapshot'), check('verify', 'srv health')], outcomes: '- asks asks',
  },
  'live data changes after a snapshot that on_replay reuses': {
    ...SNAPSHOT,
    steps: ["step('snapshot', { on_replay = 'reuse', @REUSE }, change 'cp data.db servers/snapshot')", check('verify', 'srv health')],
    outcomes: '- silent silent',
  },
  'a list gains an empty line after it was paid': {
    files: { 'pay.csv': 'alice' }, steps: [once('pay', 'xargs -n1 srv once <pay.csv'), repeatable('notify', 'srv set notified yes')],
    down: 'set', change: 'echo >>pay.csv', right: 'has yes servers/notified', outcomes: 'asks asks asks',
  },
  'work on the next feature begins after the deployment': {
    files: { 'src/app': 'v1' }, steps: [repeatable('deploy', 'cp src/app servers/live'), check('check', 'xargs srv health <src/app')],
    down: 'health', change: 'put src/app unfinished', isHarmless: true, right: 'true', intact: 'has v1 servers/live', outcomes: '- asks -',
  },
});
