// The real AWS CLI against moto, a mock of AWS.
import { join } from 'node:path';

import { cache } from '../../support/project.mjs';
import { trapRequest } from '../../support/traps.mjs';

export const isReal = true;
export const seconds = 8;
export const concurrency = 2;

export async function start(project) {
  await project.serveReal('moto_server.sh');
  const env = Object.fromEntries(project.lines('environment').map((line) => line.split('=')));
  return { url: env.AWS_ENDPOINT_URL, env: { ...env, PATH: `${join(cache, 'bin')}:${process.env.PATH}` } };
}

/** `call` has the variable `id`, a name of the case's own. `count` receives a function that runs the CLI. */
function row(request, call, count, prepare) {
  return async (project, { url }) => {
    const aws = (args) => project.sh(`aws --endpoint-url ${url} --output text ${args}`);
    await prepare?.(aws, project.id);
    project.install('date', 'echo $(($(/bin/date +%s) + 3600))'); // or a probe waits minutes for a resource to be listed
    project.env.AWS_ENDPOINT_URL = await trapRequest(project, url, request);
    return { setup: `local id = '${project.id}'`, call, count: async () => Number(await count(aws, project.id)) };
  };
}

async function keysDescribedAs(aws, id) {
  let count = 0;
  for (const key of (await aws(`kms list-keys --query 'Keys[].KeyId'`)).split(/\s+/).filter(Boolean)) {
    if ((await aws(`kms describe-key --key-id ${key} --query KeyMetadata.Description`)).includes(id)) count += 1;
  }
  return count;
}

export const rows = {
  'aws.call': row(
    /CreateVolume/,
    `aws.call { 'ec2', 'create-volume', '--size', '1', '--availability-zone', 'eu-central-1a', timeout = limit,
      '--tag-specifications', 'ResourceType=volume,Tags=[{Key=case,Value=' .. id .. '}]' }`,
    (aws, id) => aws(`ec2 describe-volumes --filters Name=tag:case,Values=${id} --query 'length(Volumes)'`),
  ),
  'aws.key': row(/CreateKey/, `aws.key('alias/' .. id, { description = id, timeout = limit })`, keysDescribedAs),
  // A key whose secret was lost is deleted and created again, so the user has one key at the end.
  'aws.access_key': row(
    /CreateAccessKey/,
    `aws.access_key(id, { timeout = limit })`,
    (aws, id) => aws(`iam list-access-keys --user-name ${id} --query 'length(AccessKeyMetadata)'`),
    (aws, id) => aws(`iam create-user --user-name ${id}`),
  ),
};
