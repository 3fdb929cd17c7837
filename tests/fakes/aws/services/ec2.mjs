// Client tokens, regions with fewer zones, and accounts that may have little. Images are in images.mjs.
import { told } from '../../stand_in.mjs';
import { answerOf, isWanted, itemsOf } from '../ec2_xml.mjs';
import { changed, inside } from '../moto.mjs';
import { refusal } from '../protocol.mjs';
import images from './images.mjs';

const given = new Map(); // what was asked with a client token, and what it got

/// The same token gets the same answer, but only for the same request.
async function every(asked, goOn) {
  const { ClientToken: token, ...rest } = asked.parameters;
  if (!token) return goOn();
  const place = [asked.account, asked.region, asked.action, token].join(' ');
  const words = JSON.stringify(Object.entries(rest).sort());
  if (!given.has(place)) given.set(place, { words, answer: goOn() });
  const first = given.get(place);
  if (first.words !== words) {
    const text =
      'The request uses the same client token as a previous, but non-identical request. Do not reuse a client token ' +
      'with different requests, unless the requests are identical.';
    return refusal(asked, 400, 'IdempotentParameterMismatch', text);
  }
  const answer = await first.answer;
  if (answer.status >= 300) given.delete(place);
  return answer;
}

async function describeZones(asked, goOn) {
  const answer = await goOn();
  const items = itemsOf('availabilityZoneInfo', answer.body).slice(0, told().zones?.[asked.region]);
  return changed(answer, /(<availabilityZoneInfo>).*(<\/availabilityZoneInfo>)/s, `$1${items.join('')}$2`);
}

/// moto always shows all attributes, with the values of a new account; told.json may have other `quotas`.
async function describeAccount(asked, goOn) {
  const { quotas = {} } = told();
  const all = itemsOf('accountAttributeSet', (await goOn()).body);
  const items = all.filter((item) => isWanted(asked, 'AttributeName', inside('attributeName', item)));
  const list = items.map((item) => {
    const value = quotas[inside('attributeName', item)] ?? inside('attributeValue', item);
    return item.replace(/<attributeValue>[^<]*/, `<attributeValue>${value}`);
  });
  return answerOf('DescribeAccountAttributes', `<accountAttributeSet>${list.join('')}</accountAttributeSet>`);
}

export default {
  ...images,
  every,
  DescribeAccountAttributes: describeAccount,
  DescribeAvailabilityZones: describeZones,
};
