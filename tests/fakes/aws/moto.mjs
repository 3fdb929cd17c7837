// The real moto server, which answers nearly everything.
import { openSync, readFileSync } from 'node:fs';
import { request as send } from 'node:http';
import { join } from 'node:path';

import { cache } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { freePort } from '../coophive/programs.mjs';
import { folder } from '../stand_in.mjs';

let port;

/// Starts it, and returns once it answers. Fails if it ends before. The kernel ends it when this program ends.
export async function startMoto() {
  port = await freePort();
  const log = openSync(join(folder, 'moto.log'), 'a');
  const env = environment({
    HOME: folder,
    AWS_EC2_METADATA_DISABLED: 'true',
    PATH: `${join(cache, 'bin')}:${process.env.PATH}`,
    MOTO_S3_ALLOW_CROSSACCOUNT_ACCESS: 'false',
    MOTO_EC2_LOAD_DEFAULT_AMIS: 'false', // hundreds of images in each region, which takes seconds
    MOTO_IAM_LOAD_MANAGED_POLICIES: 'true', // arn:aws:iam::aws:policy/AdministratorAccess and its like
  });
  delete env.MOTO_ACCOUNT_ID;
  const words = ['--pdeathsig', 'KILL', 'moto_server', '-H', '127.0.0.1', '-p', port];
  const server = start(['setpriv', ...words], { env, stdio: ['ignore', log, log] });
  const responds = () => pass({ method: 'GET', path: '/moto-api/', headers: {} });
  const describe = () => readFileSync(join(folder, 'moto.log'), 'utf8');
  await waitUntil(responds, { process: server, seconds: 600, every: 0.05, retryOn: Error, describe });
}

/// What moto answers to a request, as { status, headers, body }. With `account`, as if that account had asked.
export function pass({ method, path, headers, body }, account) {
  const { expect, connection, 'transfer-encoding': coding, ...its } = headers;
  if (account) its['x-moto-account-id'] = account;
  if (body) its['content-length'] = body.length;
  return new Promise((resolve, reject) => {
    const sent = send({ host: '127.0.0.1', port, method, path, headers: its, agent: false }, async (answer) => {
      const parts = [];
      for await (const part of answer) parts.push(part);
      const { connection: closed, ...rest } = answer.headers;
      resolve({ status: answer.statusCode, headers: rest, body: Buffer.concat(parts) });
    });
    sent.on('error', reject).end(body);
  });
}

const versions = { ec2: '2016-11-15', iam: '2010-05-08', sts: '2011-06-15' };
const targets = { kms: 'TrentService', organizations: 'AWSOrganizationsV20161128' };

/// Asks moto itself, as `account` or as whoever has the access key `key`, and returns { status, body }, body a text:
/// ask('iam GetUser', { UserName: 'admin' }, { account }), ask('s3 PUT', { path: '/bucket' }, { account }).
export async function ask(name, parameters, { account, region = 'us-east-1', key = 'NONE' }) {
  const [service, action] = name.split(' ');
  const scope = `Credential=${key}/20200101/${region}/${service}/aws4_request`;
  const headers = { authorization: `AWS4-HMAC-SHA256 ${scope}, SignedHeaders=host, Signature=0` };
  let asked = { method: 'POST', path: '/', headers };
  if (['s3', 'route53'].includes(service)) {
    asked = { method: action, path: parameters.path, headers, body: Buffer.from(parameters.body ?? '') };
  } else if (targets[service]) {
    headers['content-type'] = 'application/x-amz-json-1.1';
    headers['x-amz-target'] = `${targets[service]}.${action}`;
    asked.body = Buffer.from(JSON.stringify(parameters));
  } else {
    headers['content-type'] = 'application/x-www-form-urlencoded';
    asked.body = Buffer.from(
      String(new URLSearchParams({ Action: action, Version: versions[service], ...parameters })),
    );
  }
  const { status, body } = await pass(asked, account);
  return { status, body: String(body) };
}

/// The answer with a text in place of another one.
export function changed({ status, headers: { 'content-length': length, ...headers }, body }, from, to) {
  return { status, headers, body: String(body).replace(from, to) };
}

/// What stands between a tag in an answer, or undefined.
export const inside = (tag, text) => new RegExp(`<${tag}>([^<]*)</${tag}>`).exec(text)?.[1];
