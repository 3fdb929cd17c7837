// Runs bitte/prepare against the AWS fake, and checks the resources that it creates.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';

/// A cluster of this name in a region of its own, with clients in another one, and the project that prepares it.
export class Account {
  env = {};

  constructor(aws, name, region, other) {
    Object.assign(this, { aws, name, region, other, project: join(aws.folder, name) });
    mkdirSync(this.project);
    cpSync(join(top, 'recipes/bitte'), join(this.project, 'recipes'), { recursive: true });
  }

  runbook(...words) {
    const env = environment({ HOME: this.aws.folder, ...this.aws.environment, ...this.env });
    return start([runbook, ...words, '--output', 'plain'], { cwd: this.project, env });
  }

  prepare(changed) {
    return this.runbook('run', 'recipes/prepare.lua', ...this.parameters(changed));
  }

  parameters(changed = {}) {
    const given = {
      cluster: `${this.name}-test`,
      domain: `${this.name}.example.com`,
      profile: 'cluster',
      region: this.region,
      regions: this.other,
      admins: this.name,
      parent_profile: 'parent',
      image_profile: 'images',
      core_image: this.aws.environment.CORE_IMAGE,
      client_image: this.aws.environment.CLIENT_IMAGE,
      ...changed,
    };
    return Object.entries(given).flatMap(([name, value]) => ['-p', `${name}=${value}`]);
  }

  async ask(words, profile = 'cluster', region = this.region) {
    const asked = `aws --region ${region} --profile ${profile} --output json ${words}`;
    const { code, out, error } = await this.aws.run(asked);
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
    assert.deepEqual(elsewhere.map(({ Name }) => Name), [`bitte client ${this.aws.environment.CLIENT_IMAGE}`]);
    await this.isInTheWorld();
    await this.hasLogin();
  }

  async isInTheWorld() {
    const all = (await this.ask('route53 list-hosted-zones')).HostedZones;
    const zones = all.filter(({ Name }) => Name === `${this.name}.example.com.`);
    assert.equal(zones.length, 1);
    const { DelegationSet } = await this.ask(`route53 get-hosted-zone --id ${zones[0].Id}`);
    const above = `route53 list-resource-record-sets --hosted-zone-id ${this.aws.environment.PARENT_ZONE}`;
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
    const copies = String(spawnSync('grep', words).stdout).split('\n').filter(Boolean);
    // Only a CI job saves the credentials file, so that a resume in a new checkout can restore it.
    assert.equal(copies.length, this.env.CI ? 1 : 0, copies.join('\n'));
    for (const copy of copies) {
      assert.match(copy, /\/files\/edits-\d+$/);
      assert.equal(statSync(copy).mode & 0o777, 0o600);
    }
  }
}
