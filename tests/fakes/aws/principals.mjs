// Whom a policy names, and whether AWS knows them.
import { known } from './accounts.mjs';
import { isDone } from './delays.mjs';
import { ask, inside } from './moto.mjs';

const list = (value) => [value ?? []].flat();

/// The statements of a policy. Fails if it is none.
function statementsOf(policy) {
  const { Statement } = JSON.parse(policy);
  if (!Statement) throw new Error('no statement');
  return list(Statement);
}

/// The accounts, users and roles that a statement names, '*' among them.
const namedIn = ({ Principal }) => (Principal === '*' ? ['*'] : list(Principal?.AWS));

/// Whether there is such a user, role or account, and long enough for all of AWS to know.
export async function isKnown(principal) {
  if (principal === '*') return true;
  const [, account, kind, path] = /^arn:aws:iam::(\d{12}):(root|user|role)(?:\/(.+))?$/.exec(principal) ?? [];
  if (!account) return known.has(principal);
  if (!known.has(account) || !path) return known.has(account) && kind === 'root';
  const name = path.split('/').at(-1);
  const asked = kind === 'user' ? ['iam GetUser', { UserName: name }] : ['iam GetRole', { RoleName: name }];
  const { body } = await ask(...asked, { account });
  return inside('Arn', body) === principal && isDone('iam', principal);
}

/// The principals of a policy that AWS does not know. Fails if it is no policy.
export async function strangersIn(policy) {
  const named = statementsOf(policy).flatMap(namedIn);
  const answers = await Promise.all(named.map(isKnown));
  return named.filter((_, i) => !answers[i]);
}

const covers = (pattern, action) => new RegExp(`^${pattern.replaceAll('*', '.*')}$`, 'i').test(action);

/// Whether a policy allows that to whoever asks: by name, by account, or to everybody. Without an action: whether it
/// allows anything.
export const allows = (policy, { account, arn }, action) =>
  statementsOf(policy).some(
    (statement) =>
      statement.Effect === 'Allow' &&
      (!action || list(statement.Action).some((pattern) => covers(pattern, action))) &&
      namedIn(statement).some((one) => ['*', account, `arn:aws:iam::${account}:root`, arn].includes(one)),
  );
