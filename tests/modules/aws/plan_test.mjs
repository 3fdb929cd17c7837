// Dry runs with the real AWS CLI against moto. Run it in a network namespace with only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, cache } from '../../support/project.mjs';

const HEAD = "local aws, shop = require 'aws', { id = '123456789012', region = 'eu-central-1' }\n";

test('resources are changes until a run has created them', async (t) => {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}` });
  await project.serveReal('moto_server.sh');
  Object.assign(project.env, Object.fromEntries(project.lines('environment').map((line) => line.split('='))));
  project.write('r.lua', `${HEAD}
step('bucket', function() aws.bucket('shop-logs', shop) end)
step('key', function() aws.key('alias/shop', shop) end)
step('zone', function() aws.zone('shop.example.com', shop) end)`);
  project.write('lookup.lua', `${HEAD}step('zone', function() assert(aws.zone('shop.example.com', { create = false }) == nil) end)`);
  project.write('wait.lua', `${HEAD}step('wait', function() aws.call { 'ec2', 'wait', 'image-exists', reads = true } end)`);

  assert.match(await project.exits(4, 'plan', 'r.lua', '--exit-code'), /creates the bucket[^]*no KMS key[^]*creates the hosted zone/);
  await project.exits(0, 'plan', 'lookup.lua', '--exit-code');
  assert.equal(await project.sh("aws s3api list-buckets --query 'length(Buckets)'"), '0');
  assert.match(await project.exits(5, 'plan', 'wait.lua', '--exit-code'), /waiters/);
  await project.exits(0, 'run', 'r.lua');
  await project.exits(0, 'plan', 'r.lua', '--exit-code');
});
