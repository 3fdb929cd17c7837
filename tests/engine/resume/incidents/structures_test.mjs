// Corrections in recipes with loops, nested steps, called recipes and stopped services.
import { CHECKOUTS } from '../../../support/resume_place.mjs';
import { playAll } from './operator.mjs';
import { backup, check, repeatable } from './recipe.mjs';

const BUILD = repeatable('build', 'install -D src dist/app');
const SMOKE = check('smoke', 'grep -q good dist/app');
const HEALTH = check('check', 'srv health');
const SOURCE_FIXED = { files: { src: 'bad' }, change: 'put src good', right: 'has good dist/app' };
const MIGRATION_FIXED = { ...SOURCE_FIXED, down: 'health', right: 'has good servers/schema' };

const databaseCorrected = (file) => ({
  files: { '.gitignore': file, [file]: 'DB=staging' },
  steps: [`
    step('backup', { @REUSE }, change '. ./${file}; cp servers/$DB servers/$DB.bak')
    step('check', read '. ./${file}; test $DB = prod')
    step('migrate', { @REUSE }, change '. ./${file}; echo new >servers/$DB')`],
  before: 'put servers/staging old; put servers/prod old', change: `put ${file} DB=prod`,
  right: 'has old servers/prod.bak && has new servers/prod',
});

playAll({
  'a source is fixed during a rollout': {
    ...SOURCE_FIXED,
    steps: [BUILD, "each('deploy', { 'a', 'b', 'c' }, { @RERUN }, function(host) change('cp dist/app servers/' .. host .. '/app')() end)"],
    before: 'mkdir servers/a servers/b', change: 'put src good; mkdir servers/c',
    right: 'has good servers/a/app && has good servers/b/app && has good servers/c/app', outcomes: '- asks silent', places: CHECKOUTS,
  },
  'a template is fixed during a rolling restart': {
    files: { conf: 'bad' },
    steps: [`each('roll', { 'a', 'b', 'c' }, { @RERUN }, function(host)
      step('drain', change('echo drained >servers/state-' .. host))
      step('restart', change('cp conf servers/conf-' .. host .. '; cat servers/state-' .. host .. ' >>servers/during'))
      step('health', read('test -e servers/ok-' .. host))
      step('undrain', change('echo live >servers/state-' .. host))
    end)`],
    before: 'touch servers/ok-a', change: 'put conf good; touch servers/ok-b servers/ok-c', intact: '! has live servers/during',
    right: 'has good servers/conf-a && has good servers/conf-b && has live servers/state-a', outcomes: '- asks silent',
  },
  'data is fixed that was loaded into a stopped service': {
    ...SOURCE_FIXED,
    steps: [
      repeatable('stop', 'srv set state stopped'), repeatable('load', 'cp src servers/schema; cat servers/state >>servers/during'),
      repeatable('start', 'srv set state live'), check('smoke', 'grep -q good servers/schema'),
    ],
    intact: '! has live servers/during', right: 'has good servers/schema && has live servers/state', outcomes: '- asks silent', places: CHECKOUTS,
  },
  'a source is fixed after a called recipe has made a backup': {
    ...SOURCE_FIXED,
    files: { src: 'bad', 'backup.lua': "step('dump', function() require('process').sh { 'srv backup', idempotent = true } end)" },
    steps: [BUILD, "run_recipe('backup.lua')", backup('migrate', 'srv migrate-if-needed'), SMOKE],
    keep: ['backup', 'backup/dump'], outcomes: '- asks asks',
  },
  'a source is fixed after a nested step has made a backup': {
    ...SOURCE_FIXED,
    steps: [`step('release', { @RERUN }, function()
      change 'install -D src dist/app' ()
      step('backup', { @REUSE }, change 'srv backup')
      step('migrate', { @REUSE }, change 'srv migrate-if-needed')
    end)`, SMOKE],
    keep: ['release/backup', 'release/migrate'], outcomes: '- asks silent',
  },
  'a migration is fixed that a linter has also read': {
    ...MIGRATION_FIXED, steps: [check('lint', 'grep -q . src'), "step('migrate', { @REUSE }, change 'cp src servers/schema')", HEALTH],
    outcomes: '- asks asks',
  },
  'the template of a rendered migration is fixed': {
    ...MIGRATION_FIXED,
    steps: [`
      step('render', { @RERUN }, function()
        fs.make_directory 'dist'
        fs.write('dist/up.sql', require('template').render_file('src', {}))
      end)
      step('migrate', { @REUSE }, change 'cp dist/up.sql servers/schema')`, HEALTH],
    outcomes: '- asks asks',
  },
  'the database is corrected in .env after its backup': { ...databaseCorrected('.env'), outcomes: '- asks asks' },
  'the database is corrected in ignored settings after its backup': { ...databaseCorrected('local.conf'), outcomes: '- asks asks' },
  'a source is fixed after a replica count was saved': {
    ...SOURCE_FIXED,
    steps: [
      BUILD, "local count = step('count', function() return sh { 'cat servers/replicas', reads = true }.text end)",
      repeatable('stop', 'srv set replicas 0'), SMOKE, "step('start', function() change('srv set replicas ' .. count)() end)",
    ],
    before: 'put servers/replicas 3', keep: ['count'], right: 'has 3 servers/replicas', outcomes: '- asks asks',
  },
  'the file of one sent item is corrected': {
    files: { 'a.txt': 'a1', 'b.txt': 'b1', 'c.txt': 'c1', 'd.txt': 'd1' },
    steps: ["each('send', { 'a', 'b', 'c', 'd' }, { @RERUN }, function(item) sh('cat ' .. item .. '.txt >>servers/once') end)", HEALTH],
    down: 'health', change: 'put b.txt b2', right: 'has b2 servers/once', outcomes: '- asks asks',
  },
  'a source is fixed after a build whose step is declared idempotent': {
    ...SOURCE_FIXED, steps: ["step('build', { idempotent = true, @RERUN }, function() sh 'install -D src dist/app' end)", SMOKE],
    outcomes: '- asks silent',
  },
  'a source is fixed after a payment that is wrongly allowed to rerun': {
    ...SOURCE_FIXED, steps: [BUILD, "step('pay', { @RERUN }, function() sh 'srv once pay' end)", SMOKE], keep: ['pay'], outcomes: '- asks asks',
  },
  'a source is fixed after a payment with a random idempotency key': {
    ...SOURCE_FIXED, steps: [BUILD, "step('pay', function() change('touch servers/paid-' .. uuid())() end)", SMOKE],
    keep: ['pay'], intact: 'test "$(ls servers/paid-* | wc -l)" = 1', outcomes: '- asks asks',
  },
});
