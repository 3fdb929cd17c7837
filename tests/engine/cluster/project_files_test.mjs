// The files that a job gets from its submitter, and those that it saves for later jobs and for the operator.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { after, before, describe, test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { expectExit, startManualCluster } from './manual_cluster.mjs';

const SUBMIT = ['run', 'r.lua', '--on', 'prod', '--detach'];
const SCHEDULE = ['run', 'r.lua', '--on', 'prod', '--schedule', '@daily', '--print'];
// Only the checkouts have KUBECONFIG.
const HERE = ['--here', '--may-change', 'KUBECONFIG'];
const TERRAFORM = "local function unused() return require 'terraform' end";
const KEY = "output { address = step('key', function() return require('eth').random_key({ path = 'keys/treasury.key' }).address end) }";

function configure(project, settings) {
  const configuration = JSON.parse(project.read('runbook.yaml'));
  Object.assign(configuration.clusters.prod, settings);
  project.write('runbook.yaml', JSON.stringify(configuration));
}

/** Returns files that Git ignores, with their .gitignore. */
const ignored = (names) => ({ '.gitignore': names.join('\n'), ...Object.fromEntries(names.map((name) => [name, 'private'])) });
const json = async (project, ...args) => JSON.parse((await expectExit(project.runbook(...args, '-o', 'json'), 0)).stdout);
const savedPaths = async (project, run) => (await json(project, 'files', run)).files.map(({ path }) => path);
const unwrapped = ({ output }) => output.replace(/\s+/g, ' ');

describe('project files on a cluster', () => {
  const cleanups = [];
  let cluster;
  before(async () => (cluster = await startManualCluster({ after: (cleanup) => cleanups.push(cleanup) })));
  after(() => Promise.all(cleanups.map((cleanup) => cleanup())));

  /** Submits a recipe. `job(code, ...patterns)` executes its latest job, and `resume(...flags)` submits another. */
  async function submitted(t, recipe, { files, workspace = 'ephemeral' } = {}) {
    const team = cluster.team(t);
    const alice = await team.checkout(recipe, { files, settings: { workspace } });
    const run = await alice.submit();
    let number = 1;
    const job = (code, ...patterns) => expectExit(team.job(run, number)(), code, ...patterns);
    const resume = (...flags) => {
      number++;
      return expectExit(alice.runbook('resume', run, '--detach', ...flags), 0);
    };
    return { team, alice, run, job, resume };
  }

  test('ignored Terraform inputs are rejected until include or exclude names them', async (t) => {
    const team = cluster.team(t);
    const loaded = ['terraform.tfvars', 'terraform.tfvars.json', 'a.auto.tfvars', 'a.auto.tfvars.json', 'override.tf', 'b.tf.json', 'c.tofu']
      .map((name) => `infra/${name}`);
    const unused = ['infra/prod.tfvars', 'infra/.terraform/terraform.tfstate', 'other/terraform.tfvars'];
    const alice = await team.checkout("require 'infra' effect('look', 'grep private infra/terraform.tfvars && [ ! -e infra/override.tf ]')",
      { files: { 'infra/main.tf': '', 'lib/infra.lua': TERRAFORM, ...ignored([...loaded, ...unused]) } });
    for (const command of [SUBMIT, SCHEDULE]) {
      const output = unwrapped(await expectExit(alice.runbook(...command), 2, /RB3702/));
      assert.ok(output.includes(`would not have ${[...loaded].sort().join(', ')}, which`), output);
    }
    assert.deepEqual(team.names('jobs'), []);
    configure(alice, { include: loaded.slice(0, 1), exclude: loaded.slice(1) });
    const { stdout, output } = await expectExit(alice.runbook(...SUBMIT), 0);
    assert.doesNotMatch(output, /warning/);
    await expectExit(team.job(stdout.trim(), 1)(), 0);
  });

  test('the ignored .env of a module, and a Terraform variable of the shell, are rejected', async (t) => {
    const alice = await cluster.team(t).checkout(`${TERRAFORM} local function up() return require 'compose' end`,
      { files: { 'c/compose.yaml': '', ...ignored(['c/.env']) } });
    assert.match(unwrapped(await expectExit(alice.runbook(...SUBMIT), 2, /RB3702/)), /not have c\/\.env, which compose loads/);
    configure(alice, { exclude: ['c/.env'] });
    alice.env.TF_VAR_size = 'private';
    const output = unwrapped(await expectExit(alice.runbook(...SUBMIT), 2, /RB3702/));
    assert.match(output, /unset TF_VAR_size/);
    assert.doesNotMatch(output, /private/);
    delete alice.env.TF_VAR_size;
    assert.doesNotMatch((await expectExit(alice.runbook(...SUBMIT), 0)).output, /warning/);
  });

  test('the ignored file of a parameter is rejected until include or exclude names it', async (t) => {
    const team = cluster.team(t);
    const parameters = ['input', 'report', 'new'].map((name) => `${name} = param.path { default = '${name}.csv' }`);
    const alice = await team.checkout(`local p = recipe { params = { ${parameters} } } log(p.input .. p.report .. p.new)`,
      { files: ignored(['input.csv', 'report.csv']) });
    assert.match(unwrapped(await expectExit(alice.runbook(...SUBMIT), 2, /RB3702/)), /not have input\.csv \(parameter input\), report\.csv \(parameter report\) /);
    assert.deepEqual(team.names('jobs'), []);
    configure(alice, { include: ['input.csv'], exclude: ['report.csv'] });
    assert.doesNotMatch((await expectExit(alice.runbook(...SUBMIT), 0)).output, /warning/);
  });

  test('local state is rejected in a named workspace, at a configured path, and next to any kind of configuration', async (t) => {
    const states = ['a/terraform.tfstate.d/staging/terraform.tfstate', 'b/spaces/x/terraform.tfstate', 'c/own.json', 'd/terraform.tfstate', 'state/b'];
    const alice = await cluster.team(t).checkout(TERRAFORM, { files: {
      'a/main.tf': '',
      'b/main.tf': 'terraform {\n  backend "local" {\n    path = "../state/b"\n    workspace_dir = "spaces"\n  }\n}',
      'c/main.tf.json': JSON.stringify({ terraform: { backend: { local: { path: 'own.json' } } } }),
      'd/main.tofu': '',
      ...ignored(states),
    } });
    alice.write('a/terraform.tfstate', '');
    const output = unwrapped(await expectExit(alice.runbook(...SUBMIT), 2, /RB3702/));
    assert.ok(output.includes(`local Terraform state ${states.join(', ')}, and`), output);
    configure(alice, { exclude: states });
    await alice.submit();
  });

  test('an update or a move to the cluster stops for a new ignored input, and a plain resume does not', async (t) => {
    const { alice, run, resume } = await submitted(t, `${TERRAFORM} gate 'go'`, { files: { 'main.tf': '' } });
    alice.write('terraform.tfvars', 'size = 1');
    assert.doesNotMatch((await resume()).output, /tfvars/);
    Object.assign(alice.env, { TF_VAR_size: 'private', TF_VAR_zone: 'a' });
    configure(alice, { env: { TF_VAR_zone: 'a' } });
    const rejected = await expectExit(alice.runbook('resume', run, '--update', '--detach'), 2, /RB3702.*TF_VAR_size/);
    const [, flags] = /runbook resume \S+ (.*--accept-changes.*)/.exec(rejected.output);
    const { output } = await resume(...flags.split(' ').filter((flag) => flag !== '--detach'));
    assert.match(output, /warning: .*TF_VAR_size.*warning: the job does not get terraform\.tfvars/s);
    assert.doesNotMatch(output, /private|get [^\n]*TF_VAR_zone/);
    await expectExit(alice.runbook('resume', run, '--here'), 10);
    await expectExit(alice.runbook('resume', run, '--on', 'prod', '--detach'), 2, /RB3702/);
  });

  test('a resume in a fresh checkout names an ignored Terraform input that it lacks', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("gate 'go'", { files: { 'infra/main.tf': '', ...ignored(['infra/terraform.tfvars', 'infra/prod.tfvars']) } });
    const bob = await team.checkout('', { role: 'bob' });
    await alice.sh('git -c user.name=alice -c user.email=alice@example.com commit -qm start');
    await bob.sh(`git fetch -q ${alice.root} && git reset -q --hard FETCH_HEAD`);
    const [run] = /\b[0-9a-f]{4}-[a-z]+-[a-z]+\b/.exec((await expectExit(alice.runbook('run', 'r.lua'), 10)).output);
    assert.doesNotMatch((await expectExit(alice.runbook('resume', run), 10)).output, /tfvars/);
    assert.match(unwrapped(await expectExit(bob.runbook('resume', run), 10)), /before: infra\/terraform\.tfvars;/);
  });

  test('other implicitly loaded files and links without their targets get a warning', async (t) => {
    const team = cluster.team(t);
    const loaded = ['c/.env', 'c/compose.override.yaml', 'd/.env', 'h/.env', 'h/deployments/main', 'h/ignition/deployments/chain-1', 't/terraform.tfvars'];
    const configurations = ['c/compose.yaml', 'd/devspace.yaml', 'h/hardhat.config.ts', 't/main.tf'].map((name) => [name, '']);
    const alice = await team.checkout('', { files: { ...Object.fromEntries(configurations), ...ignored([...loaded, 'x/.env']) } });
    team.node.write('values.yaml', 'replicas: 9');
    await alice.sh(`mkdir l; cd l; ln -sr ${team.node.path('values.yaml')} outside; ln -s ../x/.env ignored; ln -s ${alice.path('r.lua')} absolute
      ln -s ../r.lua file; ln -s ../c/ directory; ln -s directory/compose.yaml chain; ln -s .. top; ln -s nowhere broken; git add .`);
    const { output } = await expectExit(alice.runbook(...SCHEDULE), 0);
    const named = (pattern) => [...output.matchAll(pattern)].map((match) => match[1]);
    assert.deepEqual(named(/warning: the job does not get (\S+),/g), loaded);
    assert.deepEqual(named(/warning: the job gets the link (\S+),/g), ['l/absolute', 'l/ignored', 'l/outside']);
  });

  test('files, modes, links and removals survive a gate, and are downloaded without replacing other content', async (t) => {
    const { alice, run, job, resume } = await submitted(t, `
      step('write', function() fs.write('out.json', '{}') fs.write('tracked', 'new') fs.remove 'gone' fs.make_directory 'dir' end)
      effect('fill', 'cd dir; rm old; mkdir empty; printf "a\\\\0b" >tool; chmod 750 tool; ln -s tool link')
      gate 'go'
      effect('look', 'grep new tracked && [ ! -e gone -a ! -e dir/old -a -d dir/empty -a -L dir/link ] && stat -c %a dir/tool | grep 750')`,
    { files: { tracked: 'old', gone: '', 'dir/old': '', 'dir/kept': '' } });
    await job(10, /saved with the run: .*out\.json/);
    await resume('--approve', 'go');
    await job(0);
    assert.deepEqual(await savedPaths(alice, run), ['dir/kept', 'dir/link', 'dir/tool', 'out.json', 'tracked']);

    const download = (...flags) => alice.runbook('files', run, '--download', ...flags);
    assert.match((await expectExit(download(), 2, /tracked is different/)).output, /RB3706/);
    assert.deepEqual([alice.read('tracked'), alice.exists('out.json')], ['old', false]);
    await expectExit(download('--only', 'typo'), 2, /no saved file typo/);
    await expectExit(download('--only', './dir/', '--to', 'copy/'), 0);
    assert.deepEqual([fs.readdirSync(alice.path('copy')), alice.read('copy/dir/link')], [['dir'], 'a\0b']);
    await alice.sh('mkdir linked elsewhere; ln -s ../elsewhere linked/dir');
    await expectExit(download('--to', 'linked', '--overwrite'), 2, /below a link/);
    await expectExit(download('--overwrite'), 0);
    await expectExit(download(), 0);
    assert.deepEqual([alice.read('tracked'), alice.read('out.json')], ['new', '{}']);
  });

  for (const workspace of ['ephemeral', 'volume']) {
    test(`a command's edits of the project's files survive a gate (${workspace})`, async (t) => {
      const { job, resume } = await submitted(t, `effect('edit', 'echo two >>app.yaml; rm gone; chmod +x tool; ln -sf tool link')
        gate 'go' effect('look', 'test "$(cat app.yaml)" = onetwo -a ! -e gone -a -x tool -a -L link')`,
      { workspace, files: { 'app.yaml': 'one', gone: '', tool: '', link: '' } });
      await job(10);
      await resume('--approve', 'go');
      assert.doesNotMatch((await job(0)).output, /warning/);
    });
  }

  test("a retried job has the killed one's edits, and --rerun starts without them", async (t) => {
    const { team, job, resume } = await submitted(t, `effect('edit', 'printf two >>app.yaml')
      step('crash', function() require('process').sh { 'test -e ~/killed || { touch ~/killed; kill -9 $PPID; }', idempotent = true } end)
      step('look', function() require('process').sh 'cat app.yaml >>~/seen; echo >>~/seen' end) gate 'go'`, { files: { 'app.yaml': 'one' } });
    await job(50, /killed by signal 9/);
    await job(10, /restored the run's edits of app\.yaml/);
    await resume('--rerun', 'edit', '--rerun', 'look');
    await job(10);
    assert.deepEqual(team.node.lines('seen'), ['onetwo', 'onetwo']);
  });

  for (const workspace of ['ephemeral', 'volume']) {
    const REWRITE = `effect('use', 'cat conf other')
      step('build', function() require('process').sh { 'echo own >conf; test -e ~/killed || { touch ~/killed; kill -9 $PPID; }', idempotent = true } end)`;
    const options = { files: { conf: 'old', other: 'old' }, workspace };

    test(`${workspace}: a kill during a build that rewrites an input asks nothing`, async (t) => {
      const { job } = await submitted(t, REWRITE, options);
      await job(50, /killed by signal 9/);
      await job(0);
    });

    test(`${workspace}: a correction after that kill asks`, async (t) => {
      const { alice, job, resume } = await submitted(t, REWRITE, options);
      await job(50, /killed by signal 9/);
      alice.write('other', 'new');
      await resume('--update');
      await job(11, /other has changed since it was read while "use" ran/);
    });
  }

  test("an update of an edited file, and a resume in a checkout, stop because they lack the command's edit", async (t) => {
    const { alice, run, job, resume } = await submitted(t, "effect('edit', 'echo step | tee a b') gate 'go' effect('look', 'grep mine a && grep step b') gate 'end'",
      { files: { a: 'git', b: 'git' } });
    await job(10);
    alice.write('a', 'mine');
    await resume('--update', '--approve', 'go');
    await job(12, /RB1225[^]* lacks the run's edits of a: /);
    await resume('--approve', 'go', '--accept-files');
    await job(10);
    await expectExit(alice.runbook('resume', run, ...HERE), 12, /RB1225[^]* lacks the run's edits of a: /);
    await expectExit(alice.runbook('resume', run, ...HERE, '--accept-files'), 10, /restored the run's edits of b/);
    assert.deepEqual([alice.read('a'), alice.read('b')], ['mine', 'step\n']);
  });

  test('the CA file of the database is not named among the untracked files', async (t) => {
    const alice = await cluster.team(t).checkout('', { settings: { env: { PGSSLROOTCERT: './db-ca.pem' } } });
    alice.write('db-ca.pem', '-----BEGIN CERTIFICATE-----');
    alice.write('forgotten', '');
    assert.doesNotMatch((await expectExit(alice.runbook(...SUBMIT), 0, /untracked files: .*forgotten/)).output, /db-ca/);
  });

  test('a change by a failed command survives a kill', async (t) => {
    const { team, alice, run, job } = await submitted(t, `
      step('write', function() fs.write('count', '1') end)
      step('change', function() pcall(require('process').run, { 'sh', '-c', 'printf 2 >count; exit 1' }) end)
      wait_until('release', { every = '50ms' }, function() return fs.exists(env 'HOME' .. '/release') end)
      effect('look', 'grep 2 count')`);
    const pod = team.job(run, 1)();
    await waitUntil(async () => (await alice.runbook('status', run)).output.includes('release'));
    process.kill(parseInt(fs.readFileSync(`/proc/${pod.child.pid}/task/${pod.child.pid}/children`, 'utf8')), 'SIGKILL');
    await pod.ended;
    team.node.write('release', '');
    await job(0);
  });

  test('a saved file and an update of it do not replace each other silently', async (t) => {
    const { alice, job, resume } = await submitted(t, `step('write', function() fs.write('a', 'step') fs.write('b', 'step') end)
      gate 'go' effect('look', 'grep mine a && grep step b')`, { files: { a: 'git', b: 'git' } });
    await job(10);
    alice.write('a', 'mine');
    await resume('--update', '--approve', 'go');
    await job(12, /RB1225/, /a is different/);
    await resume('--accept-files', '--approve', 'go');
    await job(0);
  });

  test('a path over a limit gets a warning, loses its older copy, and stops the next job', async (t) => {
    const { alice, run, job, resume } = await submitted(t, `${KEY}
      step('write', function() fs.make_directory 'keys' fs.make_directory 'many' for _, name in ipairs { 'a', 'b', 'c', 'keys/large', 'keys/small' } do fs.write(name, '1') end end)
      effect('grow', 'truncate -s 16M a; truncate -s 1M b; truncate -s 16M c; truncate -s 16777217 keys/large; cd many; seq 1001 | xargs touch')
      gate 'go'`);
    const output = unwrapped(await job(10));
    for (const warning of [/ c is not saved[^:]*:[^:]*32 MiB/, /keys\/large is not saved[^:]*:[^:]*16 MiB/, /many is not saved/]) assert.match(output, warning);
    assert.deepEqual(await savedPaths(alice, run), ['a', 'b', 'keys/small', 'keys/treasury.key']);
    await resume('--approve', 'go');
    assert.doesNotMatch((await job(12, /RB1225/, /keys\/large is missing/)).output, /copy the files from/);
  });

  test('a rejected resume --here keeps --here, and an accepted one restores a deletion', async (t) => {
    const { alice, run, job } = await submitted(t, "step('clean', function() fs.remove 'old' end) gate 'go'", { files: { old: 'git' } });
    await job(10);
    async function rejected(...patterns) {
      const { output } = await expectExit(alice.runbook('resume', run, '--here'), 12, ...patterns);
      for (const resume of output.match(/runbook resume.*/g)) assert.equal(resume.split(' --here').length, 2, output);
    }
    const recipe = alice.read('r.lua');
    alice.write('r.lua', `${recipe} log 'edited'`);
    await rejected(/RB1226/);
    alice.write('r.lua', recipe);
    await expectExit(alice.runbook('resume', run, ...HERE, '--approve', 'go'), 0);
    assert.ok(!alice.exists('old'));
  });

  test('resume --here names the download, and continues after it', async (t) => {
    const { alice, run, job } = await submitted(t, `${KEY} gate 'go'`);
    await job(10);
    await expectExit(alice.runbook('resume', run, '--here'), 12, /runbook files \S+ --download/);
    await expectExit(alice.runbook('files', run, '--download'), 0);
    await expectExit(alice.runbook('resume', run, ...HERE, '--approve', 'go'), 0);
  });

  for (const workspace of ['ephemeral', 'volume']) {
    test(`a generated key is encrypted, and prune keeps it until it is downloaded (${workspace})`, async (t) => {
      const { team, alice, run, job } = await submitted(t, KEY, { workspace });
      const [address] = /0x\w{40}/.exec((await job(0, /treasury\.key \(generated key\)/)).output);
      const discarded = await alice.submit();
      await expectExit(team.job(discarded, 1)(), 0);
      await expectExit(alice.runbook('run', 'r.lua'), 0);
      const localKey = alice.read('keys/treasury.key');
      const bob = await team.checkout('', { role: 'bob' });
      delete bob.env.RUNBOOK_STATE_KEY;
      const pruned = async (...flags) => (await json(bob, 'prune', '--keep', '0', ...flags)).removed.map((entry) => entry.run);

      await expectExit(bob.runbook('files', run, '--download'), 50, /RUNBOOK_STATE_KEY/);
      await expectExit(alice.runbook('files', run), 0, /not yet downloaded/);
      await expectExit(alice.runbook('files', run, '--download', '--overwrite'), 2, /may be another key/);
      assert.equal(alice.read('keys/treasury.key'), localKey);
      assert.deepEqual(await pruned(), []);

      assert.equal((await json(alice, 'files', run, '--download', '--to', 'safe')).files[0].downloaded, true);
      assert.equal(fs.statSync(alice.path('safe/keys/treasury.key')).mode & 0o777, 0o600);
      alice.write('address.lua', "output { address = require('eth').address_of(secret('key', { file = 'safe/keys/treasury.key' })) }");
      await expectExit(alice.runbook('run', 'address.lua'), 0, new RegExp(address));
      const key = alice.read('safe/keys/treasury.key').trim().slice(-64);
      const report = await expectExit(alice.runbook('report', run, '--attachments'), 0);
      const exposed = (await cluster.db.dump()) + report.output;
      for (const form of [key, Buffer.from(key).toString('hex')]) assert.ok(!exposed.includes(form));
      await expectExit(alice.start('grep', '-r', key, '.runbook'), 1);
      assert.deepEqual(await pruned(), [run]);
      assert.deepEqual(await pruned('--include-keys'), [discarded]);
    });
  }

  test('a job generates no key outside the project', async (t) => {
    const { team, job } = await submitted(t, "step('key', function() require('eth').random_key { path = '../outside.key' } end)");
    assert.match(unwrapped(await job(1, /RB3705/)), /only copy of the new key would be lost.*outside\.key/);
    assert.equal(await team.node.sh('find . -name outside.key'), '');
  });

  test('a job generates no key whose path contains a secret', async (t) => {
    const { team, job } = await submitted(t, `local name = secret('name', { file = 'name' })
      step('key', function() require('eth').random_key { path = name .. '.key' } end)`, { files: { name: 'private-name' } });
    assert.match(unwrapped(await job(1, /RB3705/)), /its path contains a secret/);
    assert.equal(await team.node.sh('find . -name private-name.key'), '');
  });

  test('a key stays protected when it is copied in a later job', async (t) => {
    const { alice, run, job, resume } = await submitted(t, `${KEY}
      step('more', function() require('eth').random_key { path = 'temporary.key' } end)
      gate 'go'
      step('move', function() fs.copy('keys/treasury.key', 'moved.key') fs.remove 'keys/treasury.key' fs.remove 'temporary.key' end)`);
    await job(10);
    await resume('--approve', 'go');
    await job(0, /temporary\.key was moved or removed/);
    assert.deepEqual((await json(alice, 'files', run)).files, [{ path: 'moved.key', bytes: 67, key: true, downloaded: false }]);
    await cluster.db.sql(`UPDATE runbook.file SET is_encrypted = false WHERE run = '${run}'`);
    assert.match(unwrapped(await alice.runbook('files', run)), /is not encrypted/);
  });
});
