// The aws module beside the AWS CLI, against moto. The default region is eu-central-1.
import { recipeOf } from '../comparison.mjs';
import { start } from '../systems/aws.mjs';

export const systems = {
  async aws(server) {
    const { env } = await start(server);
    return (project) => Object.assign(project.env, env);
  },
};

/** Sends a request to moto, which is much faster than starting the CLI. */
async function request(project, service, action, input, region = 'eu-central-1') {
  const headers = {
    'authorization': `AWS4-HMAC-SHA256 Credential=test/20260101/${region}/${service}/aws4_request`,
    'content-type': 'application/x-amz-json-1.1',
    'x-amz-target': `${{ kms: 'TrentService', ssm: 'AmazonSSM' }[service]}.${action}`,
  };
  const response = await fetch(project.env.AWS_ENDPOINT_URL, { method: 'POST', headers, body: JSON.stringify(input) });
  return JSON.parse(await response.text() || '{}');
}

/** Deletes a parameter that exists in two regions. `code` receives the arguments as Lua, and returns the step's code. */
function deletion(flags, { account = '', code = (args) => `shop:call { ${args} }`, ...expected } = {}) {
  return async (project) => {
    const inRegions = (action, input) =>
      Promise.all(['eu-central-1', 'us-east-1'].map((region) => request(project, 'ssm', action, { Name: project.id, ...input }, region)));
    await inRegions('PutParameter', { Type: 'String', Value: 'db' });
    project.write('profiles', ['shop', 'other'].map((name) => `[${name}]\naws_access_key_id=test\naws_secret_access_key=test\n`).join(''));
    project.env.AWS_SHARED_CREDENTIALS_FILE = project.path('profiles');
    const args = ['ssm', 'delete-parameter', '--name', project.id, ...flags];
    return {
      direct: `aws ${args.join(' ')}`,
      recipe: recipeOf('aws', code(`'${args.join("', '")}'`), { setup: `local shop = aws.account { ${account} }` }),
      state: async () => (await inRegions('GetParameter')).map((found) => found.Parameter?.Value),
      ...expected,
    };
  };
}

/** Adds a statement to a policy in which another names a service and a deleted role. */
async function keyPolicy(project) {
  const logs = { Sid: 'logs', Effect: 'Allow', Action: 'kms:*', Resource: '*', Principal: { Service: 'logs.amazonaws.com' } };
  const root = { ...logs, Sid: 'root', Principal: '*' };
  const Policy = JSON.stringify({ Statement: [root, { ...logs, Principal: { ...logs.Principal, AWS: 'AROADELETED' } }] });
  const { KeyId } = (await request(project, 'kms', 'CreateKey', { Policy })).KeyMetadata;
  await request(project, 'kms', 'CreateAlias', { AliasName: `alias/${project.id}`, TargetKeyId: KeyId });
  project.write('policy.json', JSON.stringify({ Statement: [root, logs, { Sid: 'new' }] }));
  const statements = async () => JSON.parse((await request(project, 'kms', 'GetKeyPolicy', { KeyId, PolicyName: 'default' })).Policy).Statement;
  return {
    direct: `aws kms put-key-policy --key-id ${KeyId} --policy-name default --policy file://policy.json`,
    recipe: recipeOf('aws', `aws.key('alias/${project.id}', { policy = { { Sid = 'new' } } })`),
    state: async () => (await statements()).map(({ Sid, Principal }) => [Sid, Principal]),
  };
}

export const aws = {
  'aws: --region': deletion(['--region', 'us-east-1']),
  'aws: --profile conflicts with the handle': deletion(['--profile=other'], { account: `profile = 'shop'`, fails: /--profile conflicts/ }),
  'aws: --output text': deletion(['--output', 'text'], { fails: /--output text has no effect/ }),
  'aws: the env of a handle has its endpoint': deletion([], {
    account: `endpoint = env 'AWS_ENDPOINT_URL'`,
    code: (args) => `assert(shop.env.AWS_ENDPOINT_URL) require('process').run { 'aws', ${args}, env = shop.env }`,
  }),
  'aws: a key policy keeps its other principals': keyPolicy,
};
