// A new account takes a while, and has an address of its own.
import { known } from '../accounts.mjs';
import { begin, isDone } from '../delays.mjs';
import { ask } from '../moto.mjs';

const answerOf = (status) => ({
  status: 200,
  headers: { 'content-type': 'application/x-amz-json-1.1' },
  body: JSON.stringify({ CreateAccountStatus: status }),
});

const failed = new Map();

/// What AWS says while it makes the account.
const inProgress = ({ AccountId, CompletedTimestamp, ...rest }) => ({ ...rest, State: 'IN_PROGRESS' });

async function createAccount(asked, goOn) {
  const { AccountName, Email } = asked.parameters;
  const { body } = await ask('organizations ListAccounts', {}, asked);
  if (JSON.parse(body).Accounts?.some((account) => account.Email === Email)) {
    const Id = `car-${String(failed.size).padStart(32, '0')}`;
    failed.set(Id, { Id, AccountName, State: 'FAILED', FailureReason: 'EMAIL_ALREADY_EXISTS' });
    return answerOf({ Id, AccountName, State: 'IN_PROGRESS' });
  }
  const answer = await goOn();
  if (answer.status >= 300) return answer;
  const { CreateAccountStatus: status } = JSON.parse(answer.body);
  begin(status.Id);
  known.add(status.AccountId);
  return answerOf(inProgress(status));
}

async function describeStatus(asked, goOn) {
  const { CreateAccountRequestId: id } = asked.parameters;
  if (failed.has(id)) return answerOf(failed.get(id));
  const answer = await goOn();
  if (answer.status >= 300 || isDone('account', id)) return answer;
  return answerOf(inProgress(JSON.parse(answer.body).CreateAccountStatus));
}

export default { CreateAccount: createAccount, DescribeCreateAccountStatus: describeStatus };
