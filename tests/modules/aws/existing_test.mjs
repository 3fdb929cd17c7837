// Resources that exist before the call, with the mock of the AWS CLI.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function projectWith(t, account, call) {
  const project = new Project(t);
  project.write('bin/aws', readFileSync(new URL('aws', import.meta.url)), 0o755);
  project.write('bin/aws.json', JSON.stringify(account));
  project.write('r.lua', `local aws, shop = require 'aws', { id = '111111111111', region = 'us-east-1' }
    step('call', function() ${call} end)`);
  project.account = () => JSON.parse(project.read('bin/aws.json'));
  return project;
}

test('an existing bucket that may be public is rejected, and left as it is', async (t) => {
  const project = projectWith(t, { buckets: { site: { owner: '111111111111' } } }, `aws.bucket('site', shop)`);
  assert.match(await project.exits(1, 'plan', 'r.lua'), /does not block all public access/);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB1404[^]*put-public-access-block/);
  assert.equal(project.account().buckets.site.block, undefined);
});

test('a resume blocks access to the bucket that its step has created', async (t) => {
  const denied = 'An error occurred (AccessDenied) when calling the PutPublicAccessBlock operation: no';
  const project = projectWith(t, { fails: { 's3api put-public-access-block': denied } }, `aws.bucket('logs', shop)`);
  await project.exits(1, 'run', 'r.lua');
  assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
  assert.equal(project.account().buckets.logs.block.PublicAccessBlockConfiguration.BlockPublicPolicy, true);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
});

for (const [title, image, code] of [
  ['a copy of another source is rejected', { ImageId: 'ami-9', SourceImageId: 'ami-old' }, 1],
  ['a copy of the same source is reused', { ImageId: 'ami-9', SourceImageId: 'ami-new' }, 0],
  ['an image whose source is not reported is reused', { ImageId: 'ami-9' }, 0],
  ['the source itself is reused', { ImageId: 'ami-new', SourceImageId: 'ami-old' }, 0],
]) {
  test(title, async (t) => {
    const images = [{ Name: 'web', State: 'available', ...image }];
    const project = projectWith(t, { images }, `aws.copy_image('ami-new', { from = 'us-east-1', name = 'web' })`);
    const output = await project.exits(code, 'run', 'r.lua');
    if (code === 0) assert.doesNotMatch(output, /warning/);
    else assert.match(output, /RB1404.*from\s+ami-old/s);
    assert.deepEqual(project.account().images, images);
  });
}
