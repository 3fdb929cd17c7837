// AWS for the aws program: the real moto server, and in front of it what moto does not check. README.md says how to use
// it.
import { serve } from '../stand_in.mjs';
import { furnish } from './accounts.mjs';
import { isDone } from './delays.mjs';
import { ask, inside, pass, startMoto } from './moto.mjs';
import { refusal, understand } from './protocol.mjs';
import ec2 from './services/ec2.mjs';
import iam from './services/iam.mjs';
import kms from './services/kms.mjs';
import organizations from './services/organizations.mjs';
import route53 from './services/route53.mjs';
import s3 from './services/s3.mjs';
import servicequotas from './services/servicequotas.mjs';
import sts from './services/sts.mjs';

const services = { ec2, iam, kms, organizations, route53, s3, servicequotas, sts };

/// Adds the `account` and the `arn` of the user or role that asks; neither if AWS does not know the access key.
async function identify(asked) {
  if (!asked.key || !isDone('iam', asked.key)) return;
  const { body } = await ask('sts GetCallerIdentity', {}, asked);
  const arn = inside('Arn', body);
  if (arn.endsWith(':user/moto')) return; // what moto calls a stranger
  asked.account = inside('Account', body);
  asked.arn = arn.replace(/:sts:(.*):assumed-role\/([^/]+)\/.*/, ':iam:$1:role/$2');
}

const unknownKey = {
  ec2: [401, 'AuthFailure', 'AWS was not able to validate the provided access credentials'],
  kms: [400, 'UnrecognizedClientException', 'The security token included in the request is invalid.'],
  organizations: [400, 'UnrecognizedClientException', 'The security token included in the request is invalid.'],
  s3: [403, 'InvalidAccessKeyId', 'The AWS Access Key Id you provided does not exist in our records.'],
  others: [403, 'InvalidClientTokenId', 'The security token included in the request is invalid.'],
};

async function prepare(asked) {
  understand(asked);
  await identify(asked);
  asked.more = `${asked.account ?? 'unknown'} ${asked.region ?? ''}`.trim();
}

async function answer(asked) {
  const { service, action, account, key } = asked;
  if (key && !account) return refusal(asked, ...(unknownKey[service] ?? unknownKey.others));
  const plain = (_, goOn) => goOn();
  const { every = plain, [action]: its = plain } = services[service] ?? {};
  return every(asked, () => its(asked, () => pass(asked, asked.account)));
}

/// A test says `error`, and `status` and `message` if it matters.
const refuse = (asked, { error, status = 400, message = 'refused by the test' }) =>
  refusal(asked, status, error, message);

async function environment(url) {
  return {
    AWS_ENDPOINT_URL: url,
    ...(await furnish()),
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_MAX_ATTEMPTS: '1',
  };
}

await startMoto();
await serve({ prepare, answer, refuse, environment });
