// Executes the section "Setting up" of docs/running-on-a-cluster.md. README.md lists what is substituted.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';

import { cache, Project, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { expectExit } from './manual_cluster.mjs';

const HOST = '10.99.0.1';
const MOST_COMMANDS = 12;
const PAGE = 'docs/running-on-a-cluster.md';
const { RUNBOOK_TEST_CLUSTER } = process.env;
assert.ok(RUNBOOK_TEST_CLUSTER, 'run this test with the cluster.sh of its platform');

/** Starts a server that requires TLS and a password of all roles but the test's own, and gives `user` what the guide assumes. */
async function startEmptyDatabase(t, user) {
  const tls = new Project(t);
  const create = 'openssl req -x509 -newkey rsa:2048 -nodes';
  await tls.sh(`for ca in db other; do ${create} -subj /CN=$ca -keyout $ca.key -out ${user.root}/$ca-ca.pem; done
    ${create} -subj /CN=server -addext subjectAltName=IP:${HOST} -CA ${user.path('db-ca.pem')} -CAkey db.key -keyout server.key -out server.pem
    chown -R nobody .`);
  const database = await startPostgres(t, {
    listen: HOST, init: false, roles: [],
    settings: { ssl: true, ssl_cert_file: tls.path('server.pem'), ssl_key_file: tls.path('server.key') },
    hba: ['host all postgres all trust', 'hostssl all all all scram-sha-256', 'host all all all reject'],
  });
  await database.sql(`CREATE ROLE owner LOGIN CREATEROLE PASSWORD 'owner-password';
    CREATE DATABASE ops OWNER owner; CREATE DATABASE other OWNER owner`);
  fs.writeFileSync(join(user.env.HOME, '.pgpass'), '*:*:*:owner:owner-password\n', { mode: 0o600 });
  return `${HOST}:${database.port}`;
}

/** Returns the section without the other platform's part. `platform` is "Kubernetes" or "Nomad". */
function setupSection(platform) {
  const section = fs.readFileSync(join(top, PAGE), 'utf8').split(/^## /m).find((text) => text.startsWith('Setting up\n'));
  const text = section.split(/^### /m).filter((part) => !part.startsWith('On ') || part.startsWith(`On ${platform}\n`)).join('');
  return text.replace(/(kubernetes: .*?) +# or (nomad: .*)/, platform === 'Nomad' ? '$2' : '$1');
}

export class Guide {
  /** Executes the guide with `env`. `beforeLastBlock` is a shell command that gives up the administrator's permissions. */
  static async follow(t, platform, env, beforeLastBlock = '') {
    const [home, registry, builder] = [1, 2, 3].map(() => new Project(t, { RUNBOOK_TEST_CLUSTER }));
    const PATH = `${join(cache, 'debian/postgres/usr/lib/postgresql/15/bin')}:${process.env.PATH}`;
    const user = new Project(t, { ...env, PATH, HOME: home.root, DOCKER_HOST: `unix://${builder.path('socket')}` });
    fs.symlinkSync(top, home.path('runbook'));
    user.install('runbook', `exec '${runbook}' "$@"`);
    const [database] = await Promise.all([startEmptyDatabase(t, user), registry.serveReal('registry.sh'), builder.serveReal('image_builder.sh')]);
    const guide = Object.assign(new Guide(), { user, database, registry: registry.lines('address')[0] });

    const section = setupSection(platform).replaceAll('db.example.com', database).replaceAll('registry.example.com', guide.registry);
    const blocks = [];
    for (const [, language, text] of section.matchAll(/^```(\w+)\n(.*?)^```/gms)) {
      if (language === 'sh') blocks.push(text);
      else user.write(/^\S+ (\S+)/.exec(text)[1], text);
    }
    const commands = blocks.join('').trim().split(/\n|;|&&|\|\|/);
    assert.ok(commands.length <= MOST_COMMANDS, `${PAGE} has ${commands.length} commands for ${platform}`);
    assert.match(user.read('runbook.yaml'), /^state: .*sslmode=verify-full/m);

    blocks.splice(-1, 0, beforeLastBlock);
    const script = `${blocks.join('\n')}\nenv -0 >~/environment`;
    const { output } = await expectExit(user.start('bash', '-euo', 'pipefail', '-c', script), 0, /^ok +database +ops .* as jobs;/m, /^ok +tls /m);
    user.env = Object.fromEntries(home.read('environment').split('\0').filter(Boolean).map((entry) => entry.split(/=(.*)/s)));
    guide.assertNoSecrets(output);
    t.diagnostic(`${platform}: ${commands.length} commands`);
    await guide.waitForScheduledRun();
    return guide;
  }

  assertNoSecrets(text) {
    for (const name of ['RUNBOOK_STATE_KEY', 'JOBS_PASSWORD']) assert.ok(!text.includes(this.user.env[name]), `${name} is shown`);
  }

  async waitForScheduledRun() {
    let last;
    await waitUntil(async () => {
      [{ last }] = JSON.parse(await this.user.sh('runbook schedule list -o json')).schedules;
      return last?.state === 'ok';
    }, { seconds: 300, every: 3, describe: () => JSON.stringify(last) });
    assert.match(await this.user.sh(`runbook status ${last.run}`), /host\W+\w/);
  }

  /** Returns a copy of the project in which `settings` replace keys of the cluster's entry. */
  variant(t, settings = {}, env = {}) {
    const project = new Project(t, { ...this.user.env, ...env });
    fs.cpSync(this.user.root, project.root, { recursive: true, filter: (path) => !path.endsWith('.runbook') });
    let text = project.read('runbook.yaml');
    for (const [key, value] of Object.entries(settings)) {
      text = `${text.replace(new RegExp(`^ {4}${key}:.*\n( {6}.*\n)*`, 'm'), '')}    ${key}: ${JSON.stringify(value)}\n`;
    }
    project.write('runbook.yaml', text);
    return project;
  }

  /** Checks that `doctor --on` finds exactly these problems. Each pattern is matched against "CHECK: TEXT -> HINT". */
  async expectProblems(project, ...patterns) {
    const { stdout, output } = await expectExit(project.runbook('doctor', '--on', 'prod', '-o', 'json'), patterns.length ? 40 : 0);
    const problems = JSON.parse(stdout).checks.filter(({ state }) => state === 'wrong');
    assert.equal(problems.length, patterns.length, output);
    problems.forEach(({ check, text, hint }, index) => assert.match(`${check}: ${text} -> ${hint}`, patterns[index]));
    this.assertNoSecrets(output);
  }

  /** Pushes an image that adds an instruction to the guide's, and returns its name. `prepare` fills the build context. */
  async image(t, tag, instruction, prepare = '') {
    const context = new Project(t, this.user.env);
    const name = `${this.registry}/runbook:${tag}`;
    context.write('Dockerfile', `FROM ${this.registry}/runbook:1\n${instruction}\n`);
    await context.sh(`${prepare}\ndocker build -t ${name} .\ndocker push ${name}`);
    return name;
  }

  /** Returns the tests for both platforms, by name. */
  commonTests() {
    const problems = (settings, ...patterns) => (t) => this.expectProblems(this.variant(t, settings), ...patterns);
    const url = (place, ca = 'db') => `postgres://${place}?sslmode=verify-full&sslrootcert=${ca}-ca.pem`;
    const [, RUNBOOK_STATE_KEY] = /RUNBOOK_STATE_KEY: (\S+)/.exec(this.user.read('runbook.yaml'));
    const withCommand = (command) => ({
      env: { RUNBOOK_STATE_USER: 'jobs', RUNBOOK_STATE_PASSWORD_COMMAND: command },
      secrets: { RUNBOOK_STATE_KEY, TOKEN: 'runbook/password' },
    });
    return {
      'doctor reports an unreachable database': problems({ state: url(`${HOST}:1/ops`) }, /^database: .*refused.* -> set clusters.prod.state/),
      'doctor reports a wrong CA': problems({ state: url(`${this.database}/ops`, 'other') }, /^tls: .*verify failed.* -> .*sslrootcert/),
      'doctor reports missing secrets and their effects at once': problems(
        { secrets: { RUNBOOK_STATE_KEY: 'runbook/a', RUNBOOK_STATE_PASSWORD: 'runbook/b' } },
        /^secrets: .*KEY \(runbook\/a\), .*PASSWORD \(runbook\/b\)/, /^database: .* -> set RUNBOOK_STATE_USER in clusters.prod.env/, /^key: .*has no/),
      'doctor reports a failing password command': problems(withCommand('absent-program'), /^database: .* -> correct RUNBOOK_STATE_PASSWORD_COMMAND/),
      'doctor reports a missing image': problems({ image: `${this.registry}/absent:1` }, /^image: .* -> push the image/),
      'doctor reports a job that lacks the newest key': (t) => {
        const env = { RUNBOOK_STATE_KEY: `${'ab'.repeat(32)},${this.user.env.RUNBOOK_STATE_KEY}` };
        return this.expectProblems(this.variant(t, {}, env), /^key: .*the job has key \w+, but you have key \w+, \w+ -> .*clusters.prod.secrets/);
      },
      'doctor reports another database': async (t) => {
        const state = url(`${this.database}/other`);
        await this.user.sh(`runbook store init --state '${state}'`);
        await problems({ state }, /^database: .*is not yours.* -> correct clusters.prod.state/)(t);
      },
      'doctor reports an image with the released version': async (t) => {
        const image = await this.image(t, 'old', 'COPY runbook /usr/bin/', `strip -o runbook '${releasedProgram}'`);
        // The current build has the version of the last release until that is raised.
        const [released, current] = await Promise.all([releasedProgram, runbook].map((program) => this.user.sh(`'${program}' version | head -n 1`)));
        const ofImage = released === current ? [] : [/^image: the job has .*, but you have .* -> build an image/];
        await problems({ image }, ...ofImage, /^schema: .*has format 2, but this version of runbook uses format 1/)(t);
      },
      'doctor reports an image without runbook': async (t) => {
        await problems({ image: await this.image(t, 'empty', 'RUN rm /usr/bin/runbook') }, /^image: .* -> install runbook/)(t);
      },
      'a job logs in with a password command, and its commands inherit no login': async (t) => {
        const project = this.variant(t, withCommand('printf %s "${TOKEN}"'));
        project.write('login.lua', `step('look', function() require('process').sh '! env | grep ^RUNBOOK_STATE_' end)`);
        await expectExit(project.runbook('run', 'login.lua', '--on', 'prod'), 0);
      },
      'doctor can be interrupted': async (t) => {
        const doctor = this.variant(t, { resources: { cpu: 999999 } }).start(runbook, 'doctor', '--on', 'prod');
        await waitUntil(() => /unschedulable|no node/.test(doctor.output), { process: doctor });
        doctor.child.kill('SIGINT');
        await expectExit(doctor, 1, /interrupted/);
      },
    };
  }

  /** Runs commonTests() and `tests` as subtests. */
  runTests(t, tests) {
    return Promise.all(Object.entries({ ...this.commonTests(), ...tests }).map(([name, body]) => t.test(name, body)));
  }
}
