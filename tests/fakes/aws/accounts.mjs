// The accounts that are there from the beginning, and what each has.
import { join } from 'node:path';

import { folder, replace } from '../stand_in.mjs';
import { ask, inside } from './moto.mjs';

const accounts = {
  cluster: '111111111111',
  parent: '222222222222', // it also manages the organisation
  images: '333333333333',
  stranger: '444444444444',
};

/// The numbers of all accounts. Those that the organisation makes are added.
export const known = new Set(Object.values(accounts));

const region = 'eu-central-1';

/// Asks moto as that account, and returns its answer. Fails if that is a refusal.
async function must(name, parameters, account) {
  const { status, body } = await ask(name, parameters, { account, region });
  if (status >= 300) throw new Error(`${name} in ${account}: ${status} ${body}`);
  return body;
}

/// Makes the role with which an organisation enters its accounts.
function addRole(account) {
  const Principal = { AWS: `arn:aws:iam::${accounts.parent}:root` };
  const Statement = [{ Effect: 'Allow', Principal, Action: 'sts:AssumeRole' }];
  const AssumeRolePolicyDocument = JSON.stringify({ Version: '2012-10-17', Statement });
  return must('iam CreateRole', { RoleName: 'OrganizationAccountAccessRole', AssumeRolePolicyDocument }, account);
}

/// The sections of an account in the files of the aws program.
async function profilesOf(name, account) {
  const key = await must('iam CreateAccessKey', { UserName: 'operator' }, account);
  const role = `role_arn = arn:aws:iam::${account}:role/OrganizationAccountAccessRole`;
  return {
    config:
      `[profile ${name}]\nregion = ${region}\n\n` +
      `[profile ${name}-role]\nregion = ${region}\nsource_profile = parent\n${role}\n\n`,
    credentials:
      `[${name}]\naws_access_key_id = ${inside('AccessKeyId', key)}\n` +
      `aws_secret_access_key = ${inside('SecretAccessKey', key)}\n\n`,
  };
}

async function addBucket(bucket, account) {
  const place = `<CreateBucketConfiguration><LocationConstraint>${region}</LocationConstraint></CreateBucketConfiguration>`;
  await must('s3 PUT', { path: `/${bucket}`, body: place }, account);
}

/// Makes what the accounts have. Returns the variables that lead the aws program there, and the names of what it finds.
export async function furnish() {
  const files = { config: join(folder, 'config'), credentials: join(folder, 'credentials') };
  const texts = { config: '', credentials: '' };
  for (const [name, account] of Object.entries(accounts)) {
    await must('iam CreateUser', { UserName: 'operator' }, account);
    await addRole(account);
    const profiles = await profilesOf(name, account);
    for (const file of Object.keys(texts)) texts[file] += profiles[file];
  }
  for (const [file, path] of Object.entries(files)) replace(path, texts[file]);

  await must('organizations CreateOrganization', { FeatureSet: 'ALL' }, accounts.parent);
  const its = '<Name>example.com</Name><CallerReference>first</CallerReference>';
  const body = `<CreateHostedZoneRequest xmlns="https://route53.amazonaws.com/doc/2013-04-01/">${its}</CreateHostedZoneRequest>`;
  const zone = await must('route53 POST', { path: '/2013-04-01/hostedzone', body }, accounts.parent);
  const image = async (Name) => inside('imageId', await must('ec2 RegisterImage', { Name }, accounts.images));
  await addBucket('strangers-bucket', accounts.stranger);
  await addBucket('strangers-open-bucket', accounts.stranger);
  const everybody = {
    Effect: 'Allow',
    Principal: '*',
    Action: 's3:*',
    Resource: 'arn:aws:s3:::strangers-open-bucket/*',
  };
  const policy = JSON.stringify({ Version: '2012-10-17', Statement: [everybody] });
  await must('s3 PUT', { path: '/strangers-open-bucket?policy', body: policy }, accounts.stranger);
  return {
    AWS_CONFIG_FILE: files.config,
    AWS_SHARED_CREDENTIALS_FILE: files.credentials,
    PARENT_ZONE: inside('Id', zone).split('/').at(-1),
    CORE_IMAGE: await image('bitte-core'),
    CLIENT_IMAGE: await image('bitte-client'),
  };
}
