// recipes/bitte/prepare for real: the aws program against tests/fakes/aws. Killed again and again it makes one of each.
import { strict as assert } from 'node:assert';
import { spawn, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { Started } from '../../fakes/started.mjs';

const top = fileURLToPath(new URL('../../..', import.meta.url));
const kills = Number(process.env.RUNBOOK_KILLS ?? 12);
const seed = Number(process.env.RUNBOOK_SEED ?? Date.now() % 1000000);
const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

let aws; // one for all tests: it takes seconds to start
let end;

before(async () => {
  aws = await Started.begin({ after: (its) => (end = its) }, 'aws/aws.mjs');
});
after(() => end());

/// What AWS was asked to change since the line `first` of its record.
function changes(first = 0) {
  if (!existsSync(join(aws.folder, 'requests'))) return []; // nobody has asked anything yet
  const lines = aws.read('requests').trimEnd().split('\n').slice(first);
  return lines.filter((line) => !/^\S+ (Get|List|Describe|Head|AssumeRole)/.test(line));
}

/// A cluster of this name in a region of its own, with clients in another one, and the project that prepares it.
class Cluster {
  constructor(name, region, other) {
    Object.assign(this, { name, region, other, project: join(aws.folder, name) });
    mkdirSync(this.project);
    cpSync(join(top, 'recipes/bitte'), join(this.project, 'recipes'), { recursive: true });
  }

  /// { child, out, exit }: what runbook has said until now, and its exit code once it has ended.
  runbook(...words) {
    const env = { ...process.env, HOME: aws.folder, ...aws.environment };
    const child = spawn(join(top, 'build/runbook'), [...words, '--output', 'plain'], { cwd: this.project, env });
    const run = { child, out: '' };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (run.out += text));
    run.ended = new Promise((resolve) => child.on('close', (code) => resolve((run.exit = code))));
    return run;
  }

  prepare(changed = {}) {
    const given = {
      cluster: `${this.name}-test`,
      domain: `${this.name}.example.com`,
      profile: 'cluster',
      region: this.region,
      regions: this.other,
      admins: this.name,
      parent_profile: 'parent',
      image_profile: 'images',
      core_image: aws.environment.CORE_IMAGE,
      client_image: aws.environment.CLIENT_IMAGE,
      ...changed,
    };
    const words = Object.entries(given).flatMap(([name, value]) => ['-p', `${name}=${value}`]);
    return this.runbook('run', 'recipes/prepare.lua', ...words);
  }

  async ask(words, profile = 'cluster', region = this.region) {
    const asked = `aws --region ${region} --profile ${profile} --output json ${words}`;
    const { code, out, error } = await aws.run(asked);
    assert.equal(code, 0, `${asked}\n${error}`);
    return JSON.parse(out);
  }

  /// There is one of each, and the admin's login is where a person finds it.
  async isPrepared() {
    const { Keys } = await this.ask('kms list-keys');
    assert.equal(Keys.length, 1);
    const { Policy } = await this.ask(`kms get-key-policy --policy-name default --key-id ${Keys[0].KeyId}`);
    assert.match(Policy, new RegExp(`user/${this.name}.*role/OrganizationAccountAccessRole`));
    const { Buckets } = await this.ask('s3api list-buckets');
    assert.ok(Buckets.some(({ Name }) => Name === `${this.name}-test-111111111111`));
    assert.equal((await this.ask('ec2 describe-images --owners self')).Images.length, 2);
    const elsewhere = (await this.ask('ec2 describe-images --owners self', 'cluster', this.other)).Images;
    assert.deepEqual(elsewhere.map(({ Name }) => Name), [`bitte client ${aws.environment.CLIENT_IMAGE}`]);
    await this.isInTheWorld();
    await this.hasLogin();
  }

  async isInTheWorld() {
    const all = (await this.ask('route53 list-hosted-zones')).HostedZones;
    const zones = all.filter(({ Name }) => Name === `${this.name}.example.com.`);
    assert.equal(zones.length, 1);
    const { DelegationSet } = await this.ask(`route53 get-hosted-zone --id ${zones[0].Id}`);
    const above = `route53 list-resource-record-sets --hosted-zone-id ${aws.environment.PARENT_ZONE}`;
    const record = (await this.ask(above, 'parent')).ResourceRecordSets.find(({ Name }) => Name === zones[0].Name);
    const servers = record.ResourceRecords.map(({ Value }) => Value);
    assert.deepEqual(servers, DelegationSet.NameServers);
  }

  async hasLogin() {
    const file = join(this.project, `keys/bitte/${this.name}-test/${this.name}.credentials`);
    const found = /aws_access_key_id = (\w+)\naws_secret_access_key = (\S+)\n/.exec(readFileSync(file, 'utf8'));
    const { AccessKeyMetadata } = await this.ask(`iam list-access-keys --user-name ${this.name}`);
    const ids = AccessKeyMetadata.map(({ AccessKeyId }) => AccessKeyId);
    assert.deepEqual(ids, [found[1]]);
    assert.equal(statSync(file).mode & 0o777, 0o600);
    const words = ['-rlF', '--exclude=secrets.json*', found[2], join(this.project, '.runbook')];
    assert.equal(String(spawnSync('grep', words).stdout), '');
  }
}

async function ends(run, exit = 0) {
  await run.ended;
  assert.equal(run.exit, exit, run.out);
  return run.out;
}

test('an account is prepared, though AWS hears late of a new user; run again nothing changes', async () => {
  const ada = new Cluster('ada', 'eu-west-3', 'us-west-2');
  aws.tell({ takes: { iam: 3600 } });
  const first = ada.prepare();
  const isExplained = () => /a newly created principal is not visible to KMS yet/.test(first.out);
  while (first.exit === undefined && !isExplained()) await pause(100);
  assert.ok(isExplained(), first.out);
  aws.tell({});
  await ends(first);
  await ada.isPrepared();
  const count = aws.read('requests').trimEnd().split('\n').length;
  await ends(ada.prepare());
  assert.deepEqual(changes(count), []);
});

test(`killed ${kills} times and resumed it has made one of each (seed ${seed})`, async () => {
  const joan = new Cluster('joan', 'eu-north-1', 'ap-south-1');
  let state = seed;
  const random = () => (state = (state * 48271 + 11) % 2147483647) / 2147483647;
  let run = joan.prepare({ group: 'joans' });
  for (let left = kills; left > 0; left--) {
    const due = changes().length + 1 + Math.floor(random() * 1.6);
    while (run.exit === undefined && changes().length < due) await pause(10);
    if (run.exit !== undefined) break;
    await pause(random() * 400); // AWS has done it: aws may have said so, or not yet
    run.child.kill('SIGKILL');
    await run.ended;
    run = joan.runbook('resume', '@last');
  }
  await ends(run);
  await joan.isPrepared();
});

test('what cannot be is explained', async () => {
  const mary = new Cluster('mary', 'eu-west-1', 'us-east-2');
  aws.tell({ zones: { 'us-west-1': 2 } });
  const count = changes().length;
  const small = await ends(mary.prepare({ regions: 'us-west-1' }), 2);
  assert.match(small, /us-west-1 has 2 availability zones for this account, but a cluster needs three/);
  assert.equal(changes().length, count);
  const taken = await ends(mary.prepare({ bucket: 'strangers-open-bucket' }), 1);
  assert.match(taken, /the bucket strangers-open-bucket belongs to another account/);
});
