// Whose a bucket is. moto knows neither the expected owner nor that a bucket's policy lets others in.
import { known } from '../accounts.mjs';
import { ask } from '../moto.mjs';
import { allows, strangersIn } from '../principals.mjs';
import { refusal } from '../protocol.mjs';

/// The account that has this bucket, or undefined.
async function ownerOf(bucket) {
  for (const account of known) {
    const { status } = await ask('s3 HEAD', { path: `/${bucket}` }, { account });
    if (status === 200) return account;
  }
  return undefined;
}

async function isOpenTo(asked, bucket, account) {
  const { status, body } = await ask('s3 GET', { path: `/${bucket}?policy` }, { account });
  return status === 200 && allows(body, asked);
}

async function every(asked, goOn) {
  const bucket = asked.url.pathname.split('/')[1];
  const owner = bucket && (await ownerOf(bucket));
  if (!owner) return goOn();
  if (asked.action === 'CreateBucket') {
    const text =
      'The requested bucket name is not available. The bucket namespace is shared by all users of the system.';
    return owner === asked.account ? goOn() : refusal(asked, 409, 'BucketAlreadyExists', text);
  }
  const expected = asked.headers['x-amz-expected-bucket-owner'] ?? owner;
  if (expected !== owner || (owner !== asked.account && !(await isOpenTo(asked, bucket, owner)))) {
    return refusal(asked, 403, 'AccessDenied', 'Access Denied');
  }
  asked.account = owner;
  return goOn();
}

async function checkPolicy(asked, goOn) {
  const strangers = await strangersIn(String(asked.body)).catch(() => undefined);
  if (!strangers) return refusal(asked, 400, 'MalformedPolicy', 'This policy contains invalid Json');
  if (strangers.length > 0) return refusal(asked, 400, 'MalformedPolicy', 'Invalid principal in policy');
  return goOn();
}

export default { every, PutBucketPolicy: checkPolicy };
