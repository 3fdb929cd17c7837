// modules/aws with the real AWS CLI against the mock of AWS. An integration test, since it needs moto.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, beforeEach, test } from 'node:test';

import { runbook } from '../../support/paths.mjs';
import { Started } from '../started.mjs';
import './cli.mjs';

let aws;
let end;

before(async () => {
  aws = await Started.begin({ after: (its) => (end = its) }, 'aws/aws.mjs');
});
beforeEach(() => aws.tell({}));
after(() => end());

/// A project whose recipe has one step with this body.
class Project {
  constructor(body, env = {}) {
    this.folder = mkdtempSync(join(aws.folder, 'project-'));
    this.env = { AWS_PROFILE: 'cluster', ...env };
    const head = "local aws, fs = require 'aws', require 'fs'";
    writeFileSync(join(this.folder, 'r.lua'), `${head}\noutput { it = step('it', function()\n${body}\nend) }\n`);
  }

  type(...words) {
    return aws.run([runbook, ...words], { cwd: this.folder, env: this.env });
  }

  run() {
    return this.type('run', 'r.lua');
  }

  read(name) {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /// Whether a log or the journal contains the text.
  recorded(text) {
    const words = ['-rqF', '--exclude=secrets.json', '-e', text, '.runbook'];
    return spawnSync('grep', words, { cwd: this.folder }).status === 0;
  }
}

test('a call that ends with a server fault is not sent again', async () => {
  aws.tell({ faults: [{ request: 'ecs RunTask', error: 'ServerException', status: 500, message: 'a fault' }] });
  const project = new Project("aws.call { 'ecs', 'run-task', '--task-definition', 'migrate' }");
  const first = await project.run();
  assert.equal(first.code, 11, first.error);
  assert.match(first.error, /a fault \(ServerException\)/);
  assert.equal((await project.type('resume')).code, 11);
  assert.equal(aws.count('ecs RunTask'), 1);
});

test('errors are understood whatever error format the user has set', async () => {
  const project = new Project(
    `local key = { 'kms', 'describe-key', '--key-id', 'alias/none' }
     log('rejected: ' .. select(2, pcall(aws.call, key)).message)
     log('usage: ' .. select(2, pcall(aws.call, { 'kms', 'describe-key' })).message)
     log('option: ' .. select(2, pcall(aws.call, { 'kms', 'list-keys', '--typo' })).message)
     key.reads, key.missing = true, { 'NotFoundException' }
     return aws.call(key).value == nil`,
    { AWS_CLI_ERROR_FORMAT: 'json' },
  );
  const { code, out, error } = await project.run();
  assert.equal(code, 0, error);
  assert.match(out, /true/);
  assert.match(error, /rejected: aws kms describe-key: Alias .* \(NotFoundException\)/);
  assert.match(error, /usage: aws kms describe-key: the following arguments are required: --key-id/);
  assert.match(error, /option: aws kms list-keys: Unknown options: --typo/);
});

test('secrets in responses are neither logged nor journaled, and keep their value', async () => {
  const password = 'made-up "pass" é\n9923';
  const put = ['aws', '--profile=cluster', 'ssm', 'put-parameter', '--name=/db', '--type=SecureString'];
  assert.equal((await aws.run([...put, '--value', password])).code, 0);
  const project = new Project(`
    local read = aws.call { 'ssm', 'get-parameter', '--name', '/db', '--with-decryption' }
    fs.write('value', read.value.Parameter.Value)
    fs.write('text', read.text)
    local session = aws.call({ 'sts', 'get-federation-token', '--name', 'ci', reads = true }).value.Credentials
    fs.write('token', session.SessionToken)
    local login = aws.call { 'ecr', 'get-login-password', reads = true }.text
    fs.write('login', login)
    return { read, session, login }`);
  const { code, error } = await project.run();
  assert.equal(code, 0, error);
  assert.equal(project.read('value'), password);
  assert.equal(JSON.parse(project.read('text')).Parameter.Value, password);
  for (const secret of ['made-up', project.read('token'), project.read('login')]) {
    assert.ok(!project.recorded(secret), secret);
  }
  assert.match((await project.type('logs')).out, /"Type": "SecureString"/);
});

test('binary = "raw" sends the same bytes with both versions of the CLI', async () => {
  const project = new Project(`
    aws.call { 'secretsmanager', 'create-secret', input = { Name = 'raw', SecretBinary = 'password' }, binary = 'raw' }
    local read = aws.call { 'secretsmanager', 'get-secret-value', '--secret-id', 'raw', reads = true }
    fs.write('base64', read.value.SecretBinary)`);
  const { code, error } = await project.run();
  assert.equal(code, 0, error);
  assert.equal(atob(project.read('base64')), 'password');
  assert.ok(!project.recorded(btoa('password')));
});

test('a new key that KMS does not show yet is not created again', async () => {
  aws.tell({ takes: { key: 600 } });
  const project = new Project("return aws.key 'alias/late'");
  const first = await project.run();
  assert.match(first.error, /was created, but is not visible yet/);
  aws.tell({});
  const resumed = await project.type('resume');
  assert.equal(resumed.code, 0, resumed.error);
  assert.equal(aws.count('kms CreateKey'), 1);
});
