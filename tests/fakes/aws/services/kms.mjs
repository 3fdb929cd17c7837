// A key's policy names only whom AWS knows, and does not lock out whoever writes it. A new key can take a while
// to become visible.
import { begin, isDone } from '../delays.mjs';
import { allows, strangersIn } from '../principals.mjs';
import { refusal } from '../protocol.mjs';
import { asToday } from './iam.mjs';

const written = new Map(); // when the policy of a key was

async function checkPolicy(asked, goOn) {
  const { Policy: policy, BypassPolicyLockoutSafetyCheck: mayLockOut, KeyId } = asked.parameters;
  if (policy === undefined) return goOn();
  const refuse = (text) => refusal(asked, 400, 'MalformedPolicyDocumentException', text);
  const strangers = await strangersIn(policy).catch(() => undefined);
  if (!strangers) return refuse('The policy is not a valid one.');
  if (strangers.length > 0) return refuse('Policy contains a statement with one or more invalid principals.');
  if (!mayLockOut && !allows(policy, asked, 'kms:PutKeyPolicy')) {
    return refuse('The new key policy will not allow you to update the key policy in the future.');
  }
  const answer = await goOn();
  if (answer.status < 300) written.set(idOf(KeyId ?? JSON.parse(answer.body).KeyMetadata.KeyId), Date.now());
  return answer;
}

const idOf = (key) => key.split('/').at(-1);

async function getPolicy(asked, goOn) {
  const answer = await goOn();
  if (answer.status >= 300) return answer;
  const { Policy, ...rest } = JSON.parse(answer.body);
  const policy = asToday(Policy, written.get(idOf(asked.parameters.KeyId)));
  const { 'content-length': length, ...headers } = answer.headers;
  return { status: 200, headers, body: JSON.stringify({ Policy: policy, ...rest }) };
}

async function createKey(asked, goOn) {
  const answer = await checkPolicy(asked, goOn);
  if (answer.status < 300) begin(JSON.parse(answer.body).KeyMetadata.KeyId);
  return answer;
}

async function listKeys(asked, goOn) {
  const answer = await goOn();
  if (answer.status >= 300) return answer;
  const { Keys, ...rest } = JSON.parse(answer.body);
  const { 'content-length': length, ...headers } = answer.headers;
  const visible = Keys.filter(({ KeyId }) => isDone('key', KeyId));
  return { status: 200, headers, body: JSON.stringify({ Keys: visible, ...rest }) };
}

function hideNewKey(asked, goOn) {
  const key = asked.parameters.KeyId ?? asked.parameters.TargetKeyId;
  if (key === undefined || isDone('key', idOf(key))) return goOn();
  return refusal(asked, 400, 'NotFoundException', `Key '${key}' does not exist`);
}

export default {
  every: hideNewKey,
  CreateKey: createKey,
  ListKeys: listKeys,
  PutKeyPolicy: checkPolicy,
  GetKeyPolicy: getPolicy,
};
