// The correction concerns finished work, so it must not be ignored.
import { CHECKOUTS, SAME_DIRECTORY } from '../../../support/resume_place.mjs';
import { playAll } from './operator.mjs';
import { backup, check, once, repeatable, undeclared, value } from './recipe.mjs';

const BUILD = repeatable('build', 'install -D src/app dist/app');
const TEST = check('test', 'grep -q v2 src/app');
const PUBLISH = repeatable('publish', 'cp dist/app servers/live');
const UPLOAD = repeatable('upload', 'srv upload dist/app');
const BACK_UP = backup('back up', 'srv backup');
const MIGRATE = once('migrate', 'srv migrate');
const MIGRATE_IF_NEEDED = repeatable('migrate', 'srv migrate-if-needed');

// Like BuildKit and rsync, this script opens only the files that are newer than its cache.
const SYNC = {
  'tools/sync.sh': `mkdir -p servers/image; [ -e servers/stamp ] || touch -d 2000-01-01 servers/stamp
    find "$1" -name '.?*' -prune -o -type f -newer servers/stamp -exec cp -t servers/image {} +; touch servers/stamp`,
};
const IMAGE = repeatable('image', 'sh tools/sync.sh .');

const sourceFixed = (steps, files) => ({
  files: { 'src/app': 'v1', ...files }, steps, change: 'put src/app v2; commit', right: 'has v2 servers/live',
});

const sendsAfterApproval = (file) => ({
  files: { [file]: '10' }, steps: ["gate 'go'", check('connect', 'srv health'), once('send', `cp ${file} servers/sent`)],
  right: 'has 500 servers/sent && test -e servers/approved-again',
});
const editedAfterApproval = (file) => ({ ...sendsAfterApproval(file), args: '--approve go', down: 'health', change: `put ${file} 500` });

playAll({
  'a source is fixed after the build': { ...sourceFixed([BUILD, TEST, PUBLISH]), outcomes: 'asks asks silent', places: CHECKOUTS },
  'a source is fixed after make has only compared its time': {
    ...sourceFixed([repeatable('build', 'make'), TEST, PUBLISH], { Makefile: 'dist/app: src/app\n\tinstall -D src/app dist/app' }),
    before: 'make -s', outcomes: 'asks asks silent',
  },
  'a source is fixed after a cached build has only listed it': {
    ...sourceFixed([IMAGE, TEST, repeatable('publish', 'cp servers/image/app servers/live')], SYNC),
    before: 'sh tools/sync.sh .', outcomes: 'asks asks silent',
  },
  'a forgotten file is added to the context of an image': {
    files: SYNC, steps: [IMAGE, check('test', 'test -e settings.json'), repeatable('publish', 'cp -r servers/image servers/live')],
    change: 'put settings.json {}', right: 'test -e servers/live/settings.json', outcomes: 'asks asks silent',
  },
  'a page is fixed after its site was synchronized': {
    files: { ...SYNC, 'docs/index.md': 'tpyo' }, steps: [repeatable('sync', 'sh tools/sync.sh docs'), repeatable('purge', 'srv health')],
    before: 'sh tools/sync.sh docs', down: 'health', change: 'put docs/index.md typo; commit', right: 'has typo servers/image/index.md',
    outcomes: 'asks asks silent',
  },
  'a source is fixed after the upload and the restart': {
    ...sourceFixed([BUILD, UPLOAD, repeatable('restart', 'srv release'), TEST]), outcomes: 'asks asks silent',
  },
  'a source is fixed after an undeclared restart': {
    ...sourceFixed([BUILD, UPLOAD, undeclared('restart', 'srv release'), TEST]), outcomes: '- asks asks',
  },
  'a source is fixed after an undeclared upload': {
    ...sourceFixed([BUILD, undeclared('upload', 'cp dist/app servers/live'), TEST]), outcomes: '- asks asks',
  },
  'a source is fixed after a backup has followed the build': {
    ...sourceFixed([BUILD, BACK_UP, MIGRATE, TEST, PUBLISH]), outcomes: 'asks asks silent', places: CHECKOUTS,
  },
  'a source is fixed after a backup, in a recipe whose on_replay repeats': {
    ...sourceFixed([BUILD, BACK_UP, MIGRATE_IF_NEEDED, TEST, PUBLISH]), header: "on_replay = 'repeat'", outcomes: '- asks -',
  },
  'a source is fixed after an announcement has preceded the build': {
    ...sourceFixed([once('announce', 'srv once mail'), BUILD, PUBLISH, TEST]), outcomes: '- asks silent',
  },
  'a source is fixed after a backup has preceded the build': {
    ...sourceFixed([BACK_UP, MIGRATE_IF_NEEDED, BUILD, PUBLISH, TEST]), outcomes: '- asks silent',
  },
  'a fix is committed after the tag': {
    ...sourceFixed([once('tag', 'git tag v1'), TEST, repeatable('publish', 'git show v1:src/app >servers/live')]),
    redo: 'tag', outcomes: 'asks asks asks', places: CHECKOUTS,
  },
  'a fix is committed after the archive was made': {
    ...sourceFixed([
      repeatable('pack', 'git archive -o servers/app.tar HEAD'), TEST, repeatable('publish', 'tar xOf servers/app.tar src/app >servers/live'),
    ]),
    outcomes: 'asks asks silent',
  },
  'a fix is committed after the ID of the commit was deployed': {
    ...sourceFixed([value('version', 'git rev-parse HEAD'), repeatable('deploy', 'git show "$VALUE:src/app" >servers/live'), TEST]),
    outcomes: 'asks asks silent', places: CHECKOUTS,
  },
  'an ignored .env file is corrected after the build': {
    files: { '.env': 'URL=tpyo' }, steps: [repeatable('build', 'install -D .env dist/app'), check('test', 'grep -q typo .env'), PUBLISH],
    change: 'put .env URL=typo', right: 'has typo servers/live', outcomes: 'asks asks silent',
  },
  'a new migration is pulled after the migrations have run': {
    files: { 'sql/1.sql': 'one', 'tools/migrate.sh': 'for file in sql/*; do grep -qsx "$file" servers/once || srv once "$file"; done' },
    steps: [once('migrate', 'sh tools/migrate.sh'), repeatable('deploy', 'srv health')],
    before: 'share', down: 'health', change: 'pull put sql/2.sql two', redo: 'migrate', right: 'has 2.sql servers/once',
    outcomes: 'asks asks asks', places: CHECKOUTS,
  },
  // The calls are those of an expired token: all steps get the secret, and the last one fails.
  'a mistyped key is corrected after a step has stored it': {
    header: "params = { key = param.secret { env = 'KEY' } }", env: 'KEY = p.key',
    steps: [repeatable('store', 'printenv KEY >servers/stored'), MIGRATE, check('verify', 'test "$KEY" = correct-key')],
    variables: { KEY: 'corect-key' }, newVariables: { KEY: 'correct-key' }, stopExit: 12, right: 'has correct-key servers/stored',
    outcomes: 'asks asks asks',
  },
  'amounts are edited after their approval': {
    ...editedAfterApproval('amounts.csv'), outcomes: 'approval approval approval', places: SAME_DIRECTORY,
  },
  'other amounts are pulled between the question and its approval': {
    ...sendsAfterApproval('amounts.csv'), before: 'share', firstExit: 10,
    change: 'pull put amounts.csv 500; sleep 0.03; runbook approve @last go', outcomes: '- approval approval',
  },
  'an announcement is edited after its approval': { ...editedAfterApproval('announcement.md'), outcomes: '- approval approval' },
});
