// How much an account may have in EC2, which moto does not know: 64 of everything, unless told.json has `quotas`.
import { told } from '../../stand_in.mjs';

function readQuota({ parameters: { ServiceCode, QuotaCode } }, goOn) {
  if (ServiceCode !== 'ec2') return goOn();
  const Quota = { ServiceCode, QuotaCode, Value: told().quotas?.[QuotaCode] ?? 64, Adjustable: true };
  return { status: 200, headers: { 'content-type': 'application/x-amz-json-1.1' }, body: JSON.stringify({ Quota }) };
}

export default { GetServiceQuota: readQuota };
