// The stand-in for AWS, asked by the real aws program. A part of the second tier, since it needs moto.
import { strict as assert } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { Started } from '../started.mjs';
import './cli.mjs';

const cluster = '111111111111';
const images = '333333333333';

let aws; // one for all tests: it takes seconds to start
let end;

before(async () => {
  aws = await Started.begin({ after: (its) => (end = its) }, 'aws/aws.mjs');
});
after(() => end());

/// call(profile, 'words of a command', argument, …) is what aws prints, decoded, or 'Code: message' if AWS refuses.
async function call(profile, words, ...more) {
  const { code, out, error } = await aws.run(['aws', '--profile', profile, ...words.split(' '), ...more]);
  if (code === 0) return out.trim() === '' ? undefined : JSON.parse(out);
  const refused = /An error occurred \((.+?)\) when calling the \w+ operation(?: \(.*?\))?: (.*)/.exec(error);
  assert.ok(refused, `aws ${words}: ${error}`);
  return `${refused[1]}: ${refused[2]}`;
}

const arn = (kind, name, account = cluster) => `arn:aws:iam::${account}:${kind}${name ? `/${name}` : ''}`;

const policyFor = (...principals) =>
  JSON.stringify({
    Version: '2012-10-17',
    Statement: [
      { Sid: 'Enable root', Effect: 'Allow', Principal: { AWS: arn('root') }, Action: 'kms:*', Resource: '*' },
      { Sid: 'Admins', Effect: 'Allow', Principal: { AWS: principals }, Action: 'kms:Encrypt', Resource: '*' },
    ],
  });

test('each profile is a user of its account, or a role in it; other keys are refused', async () => {
  assert.equal((await call('cluster', 'sts get-caller-identity')).Arn, arn('user', 'operator'));
  assert.equal((await call('images-role', 'sts get-caller-identity')).Account, images);
  const role = arn('role', 'nobody', images);
  const refused = await call('parent', `sts assume-role --role-session-name test --role-arn ${role}`);
  assert.match(
    refused,
    /^AccessDenied: User: .*:user\/operator is not authorized to perform: sts:AssumeRole on resource: /,
  );
  const env = {
    AWS_ACCESS_KEY_ID: 'AKIAIOSFODNN7EXAMPLE',
    AWS_SECRET_ACCESS_KEY: 'x',
    AWS_DEFAULT_REGION: 'us-east-2',
  };
  const stranger = await aws.run('aws sts get-caller-identity', { env });
  assert.match(stranger.error, /\(InvalidClientTokenId\).*: The security token included in the request is invalid/);
});

test('"MalformedPolicyDocumentException when a principal does not exist yet (IAM eventual consistency)"', async () => {
  const key = (await call('cluster', 'kms create-key')).KeyMetadata.KeyId;
  const put = (policy) => call('cluster', `kms put-key-policy --policy-name default --key-id ${key} --policy`, policy);
  const refused = 'MalformedPolicyDocumentException: Policy contains a statement with one or more invalid principals.';
  assert.equal(await put(policyFor(arn('user', 'erin'))), refused);
  assert.equal(await call('cluster', 'kms create-key --policy', policyFor(arn('role', 'none'))), refused);
  aws.tell({ takes: { iam: 600 } });
  await call('cluster', 'iam create-user --user-name erin');
  assert.equal(await put(policyFor(arn('user', 'erin'))), refused);
  aws.tell({});
  const policy = policyFor(arn('user', 'erin'), arn('role', 'OrganizationAccountAccessRole'));
  assert.equal(await put(policy), undefined);
  const read = async () => (await call('cluster', `kms get-key-policy --policy-name default --key-id ${key}`)).Policy;
  assert.deepEqual(JSON.parse(await read()), JSON.parse(policy));

  await call('cluster', 'iam delete-user --user-name erin');
  assert.match(await read(), /"AIDA\w+"/);
  assert.equal(await put(await read()), refused);
  const locked = JSON.stringify({
    Statement: [{ Effect: 'Allow', Principal: '*', Action: 'kms:Encrypt', Resource: '*' }],
  });
  assert.match(await put(locked), /will not allow you to update the key policy in the future/);
});

test('"0 = we may use it, NOT that it is ours; 404 free; 403 somebody else\'s"', async () => {
  const place = '--create-bucket-configuration LocationConstraint=eu-central-1';
  const head = (bucket, ...more) => call('cluster', `s3api head-bucket --bucket ${bucket}`, ...more);
  assert.match(await head('strangers-bucket'), /^403/);
  assert.match(await head('my-bucket'), /^404/);
  assert.equal((await head('strangers-open-bucket')).BucketRegion, 'eu-central-1');
  assert.match(await head('strangers-open-bucket', '--expected-bucket-owner', cluster), /^403/);
  const taken = await call('cluster', `s3api create-bucket --bucket strangers-open-bucket ${place}`);
  assert.match(taken, /^BucketAlreadyExists/);
  await call('cluster', `s3api create-bucket --bucket my-bucket ${place}`);
  assert.match(await call('cluster', `s3api create-bucket --bucket my-bucket ${place}`), /^BucketAlreadyOwnedByYou/);
  const all = { BlockPublicAcls: true, IgnorePublicAcls: true, BlockPublicPolicy: true, RestrictPublicBuckets: true };
  const block = ['--public-access-block-configuration', JSON.stringify(all), '--expected-bucket-owner'];
  assert.match(
    await call('cluster', 's3api put-public-access-block --bucket my-bucket', ...block, images),
    /^AccessDenied/,
  );
  await call('cluster', 's3api put-public-access-block --bucket my-bucket', ...block, cluster);
  const blocked = await call(
    'cluster',
    `s3api get-public-access-block --bucket my-bucket --expected-bucket-owner ${cluster}`,
  );
  assert.deepEqual(blocked.PublicAccessBlockConfiguration, all);
  const refused = await call(
    'cluster',
    's3api put-bucket-policy --bucket my-bucket --policy',
    policyFor(arn('user', 'none')),
  );
  assert.equal(refused, 'MalformedPolicy: Invalid principal in policy');
});

test('a caller reference makes one zone; changes are "INSYNC" later', async () => {
  const create = (name, reference) =>
    call('cluster', `route53 create-hosted-zone --name ${name} --caller-reference ${reference}`);
  const zone = await create('infra.example.com', 'one');
  assert.equal(zone.DelegationSet.NameServers.length, 4);
  assert.match(await create('infra.example.com', 'one'), /^HostedZoneAlreadyExists: /);
  const second = await create('infra.example.com', 'two');
  assert.notDeepEqual(second.DelegationSet, zone.DelegationSet);
  const shown = await call('cluster', `route53 get-hosted-zone --id ${zone.HostedZone.Id}`);
  assert.deepEqual(shown.DelegationSet.NameServers, zone.DelegationSet.NameServers);

  aws.tell({ takes: { change: 600 } });
  const records = zone.DelegationSet.NameServers.map((Value) => ({ Value }));
  const set = { Name: 'infra.example.com', Type: 'NS', TTL: 300, ResourceRecords: records };
  const batch = JSON.stringify({ Changes: [{ Action: 'UPSERT', ResourceRecordSet: set }] });
  const to = `route53 change-resource-record-sets --hosted-zone-id ${aws.environment.PARENT_ZONE} --change-batch`;
  const { Id, Status } = (await call('parent', to, batch)).ChangeInfo;
  assert.equal(Status, 'PENDING');
  const status = async () => (await call('parent', `route53 get-change --id ${Id}`)).ChangeInfo.Status;
  assert.equal(await status(), 'PENDING');
  aws.tell({});
  assert.equal(await status(), 'INSYNC');
});

test('a client token copies an image once; what another account may see of it, its owner decides', async () => {
  const { CORE_IMAGE: image } = aws.environment;
  const source = `--source-region eu-central-1 --source-image-id ${image} --client-token t`;
  const copy = (name) => call('images-role', `ec2 copy-image --region us-east-2 ${source} --name ${name}`);
  const [first, again] = await Promise.all([copy('core'), copy('core')]);
  assert.deepEqual(again, first);
  assert.match(await copy('other'), /^IdempotentParameterMismatch: /);

  const id = first.ImageId;
  const seen = () => call('cluster', `ec2 describe-images --region us-east-2 --image-ids ${id}`);
  assert.match(await seen(), /^InvalidAMIID.NotFound/);
  const lend = `--region us-east-2 --image-id ${id} --launch-permission`;
  await call('images', `ec2 modify-image-attribute ${lend}`, `Add=[{UserId=${cluster}}]`);
  aws.tell({ takes: { image: 600 } });
  const [lent] = (await seen()).Images;
  assert.deepEqual([lent.OwnerId, lent.State], [images, 'pending']);
  aws.tell({});
  assert.equal((await seen()).Images[0].State, 'available');

  const own = () => call('cluster', `ec2 copy-image --source-region us-east-2 --source-image-id ${id} --name mine`);
  assert.match(await own(), /^InvalidRequest: You do not have permission to access the storage of this ami/);
  const snapshot = lent.BlockDeviceMappings[0].Ebs.SnapshotId;
  const attribute = '--attribute createVolumePermission --operation-type add --user-ids';
  const whose = `ec2 describe-snapshots --region us-east-2 --snapshot-ids ${snapshot}`;
  assert.match(await call('cluster', whose), /^InvalidSnapshot.NotFound/);
  await call(
    'images',
    `ec2 modify-snapshot-attribute --region us-east-2 --snapshot-id ${snapshot} ${attribute} ${cluster}`,
  );
  assert.equal((await call('cluster', whose)).Snapshots[0].OwnerId, images);
  const mine = (await own()).ImageId;
  assert.equal((await call('cluster', `ec2 describe-images --image-ids ${mine}`)).Images[0].OwnerId, cluster);
});

test('an image from a file in a bucket: import-snapshot, which moto lacks, and register-image', async () => {
  const disk = 'Format=VHD,UserBucket={S3Bucket=disks,S3Key=core.vhd}';
  const begin = () => call('cluster', 'ec2 import-snapshot --disk-container', disk);
  assert.match(await begin(), /^InvalidParameter: The service role vmimport provided does not exist/);
  await call('cluster', 'iam create-role --role-name vmimport --assume-role-policy-document {}');
  assert.match(await begin(), /^InvalidParameter: User does not have access to the S3 object/);
  await call(
    'cluster',
    's3api create-bucket --bucket disks --create-bucket-configuration LocationConstraint=eu-central-1',
  );
  writeFileSync(join(aws.folder, 'core.vhd'), 'disk');
  const copied = await aws.run(`aws --profile cluster s3 cp ${aws.folder}/core.vhd s3://disks/core.vhd`);
  assert.equal(copied.code, 0, copied.error);

  aws.tell({ takes: { snapshot: 600 } });
  const { ImportTaskId: id } = await begin();
  const task = async () => {
    const { ImportSnapshotTasks: all } = await call(
      'cluster',
      `ec2 describe-import-snapshot-tasks --import-task-ids ${id}`,
    );
    return all[0].SnapshotTaskDetail;
  };
  assert.equal((await task()).Status, 'active');
  aws.tell({});
  const { Status, SnapshotId } = await task();
  assert.equal(Status, 'completed');
  const device = `DeviceName=/dev/sda1,Ebs={SnapshotId=${SnapshotId}}`;
  const { ImageId } = await call('cluster', 'ec2 register-image --name core --block-device-mappings', device);
  assert.match(ImageId, /^ami-/);
});

test('an account may have little', async () => {
  const quota = async () =>
    (await call('cluster', 'service-quotas get-service-quota --service-code ec2 --quota-code L-1216C47A')).Quota.Value;
  const addresses = async () => {
    const attribute = 'ec2 describe-account-attributes --attribute-names vpc-max-elastic-ips';
    return (await call('cluster', attribute)).AccountAttributes[0].AttributeValues[0].AttributeValue;
  };
  assert.deepEqual([await quota(), await addresses()], [64, '5']);
  aws.tell({ quotas: { 'L-1216C47A': 5, 'vpc-max-elastic-ips': 3 } });
  assert.deepEqual([await quota(), await addresses()], [5, '3']);
  aws.tell({});
});

test('a region may have two zones', async () => {
  const zones = async () =>
    (await call('cluster', 'ec2 describe-availability-zones --filters Name=state,Values=available')).AvailabilityZones;
  assert.equal((await zones()).length, 3);
  aws.tell({ zones: { 'eu-central-1': 2 } });
  assert.deepEqual(
    (await zones()).map(({ ZoneName }) => ZoneName),
    ['eu-central-1a', 'eu-central-1b'],
  );
  aws.tell({});
});

test('the organisation makes accounts, slowly, and one for each address', async () => {
  aws.tell({ takes: { account: 600 } });
  const create = 'organizations create-account --account-name bitte --email';
  const { Id, State } = (await call('parent', create, 'a@example.com')).CreateAccountStatus;
  assert.equal(State, 'IN_PROGRESS');
  const status = async (id) =>
    (await call('parent', `organizations describe-create-account-status --create-account-request-id ${id}`))
      .CreateAccountStatus;
  assert.equal((await status(Id)).State, 'IN_PROGRESS');
  aws.tell({});
  const { AccountId } = await status(Id);
  const role = `sts assume-role --role-session-name test --role-arn ${arn('role', 'OrganizationAccountAccessRole', AccountId)}`;
  assert.match((await call('parent', role)).AssumedRoleUser.Arn, new RegExp(AccountId));
  const second = (await call('parent', create, 'a@example.com')).CreateAccountStatus;
  assert.equal((await status(second.Id)).FailureReason, 'EMAIL_ALREADY_EXISTS');
});

test('answers are lost before or after what they tell of, or AWS refuses; all is noted', async () => {
  const users = async () => (await call('stranger', 'iam list-users')).Users.length;
  const create = (name) => aws.run(`aws --profile stranger iam create-user --user-name ${name}`);
  const had = await users();
  const done = aws.count('iam CreateUser');
  aws.tell({
    faults: [
      { request: 'iam CreateUser', nth: 2, after: true },
      { request: 'iam CreateUser', nth: 3 },
      { request: 'iam CreateUser', nth: 4, error: 'LimitExceeded', status: 409, message: 'Cannot exceed quota' },
    ],
  });
  assert.equal((await create('first')).code, 0);
  assert.match((await create('second')).error, /Connection was closed|Could not connect/);
  assert.equal(await users(), had + 2);
  assert.match((await create('third')).error, /Connection was closed|Could not connect/);
  assert.match((await create('third')).error, /\(LimitExceeded\).*: Cannot exceed quota/);
  assert.equal(await users(), had + 2);
  aws.tell({});
  assert.equal(aws.count('iam CreateUser') - done, 4);
  const lines = aws.read('requests').match(/^iam CreateUser .*444444444444.*$/gm);
  assert.deepEqual(lines.slice(-4), [
    'iam CreateUser 200 444444444444 eu-central-1',
    'iam CreateUser 200 lost 444444444444 eu-central-1',
    'iam CreateUser lost 444444444444 eu-central-1',
    'iam CreateUser 409 444444444444 eu-central-1',
  ]);
});
