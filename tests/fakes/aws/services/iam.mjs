// What IAM makes, the rest of AWS knows later. What it deletes, policies keep as a number.
import { randomBytes } from 'node:crypto';

import { begin } from '../delays.mjs';
import { inside } from '../moto.mjs';

const begins = (tag) => async (asked, goOn) => {
  const answer = await goOn();
  if (answer.status < 300) begin(inside(tag, answer.body));
  return answer;
};

const deleted = []; // users: { arn, id, at }

async function deleteUser(asked, goOn) {
  const answer = await goOn();
  const arn = `arn:aws:iam::${asked.account}:user/${asked.parameters.UserName}`;
  const id = `AIDA${randomBytes(8).toString('hex').toUpperCase()}`;
  if (answer.status < 300) deleted.push({ arn, id, at: Date.now() });
  return answer;
}

/// A policy that was written then, as it reads today.
export const asToday = (policy, then) =>
  deleted.reduce((text, { arn, id, at }) => (at < then ? text : text.replaceAll(`"${arn}"`, `"${id}"`)), policy);

export default {
  CreateUser: begins('Arn'),
  CreateRole: begins('Arn'),
  CreateAccessKey: begins('AccessKeyId'),
  DeleteUser: deleteUser,
};
