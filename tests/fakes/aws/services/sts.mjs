// Only a role that is there can be assumed.
import { isKnown } from '../principals.mjs';
import { refusal } from '../protocol.mjs';

async function assumeRole(asked, goOn) {
  const { RoleArn: role } = asked.parameters;
  if (await isKnown(role)) return goOn();
  const text = `User: ${asked.arn} is not authorized to perform: sts:AssumeRole on resource: ${role}`;
  return refusal(asked, 403, 'AccessDenied', text);
}

export default { AssumeRole: assumeRole };
