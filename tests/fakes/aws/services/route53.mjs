// A caller reference makes one zone, with name servers of its own, which changes take a while to reach.
import { createHash, randomBytes } from 'node:crypto';

import { begin, isDone } from '../delays.mjs';
import { changed, inside } from '../moto.mjs';
import { refusal } from '../protocol.mjs';

/// moto gives all zones the same name servers, ns-2048 to ns-2051.
function withOwnServers(answer, zone) {
  const number = 100 + (createHash('md5').update(zone).digest().readUInt16BE() % 900);
  return changed(answer, /ns-20(48|49|50|51)\./g, `ns-${number}$1.`);
}

const showZone = async (asked, goOn) => withOwnServers(await goOn(), /hostedzone\/(\w+)/.exec(asked.url.pathname)[1]);

const references = new Set();

async function createHostedZone(asked, goOn) {
  const reference = `${asked.account} ${inside('CallerReference', asked.body)}`;
  if (references.has(reference)) {
    const text = 'A hosted zone has already been created with the specified caller reference.';
    return refusal(asked, 409, 'HostedZoneAlreadyExists', text);
  }
  references.add(reference);
  const answer = await goOn();
  if (answer.status < 300) return withOwnServers(answer, inside('Id', answer.body).split('/').at(-1));
  references.delete(reference);
  return answer;
}

/// moto gives all changes the same number, and all are known everywhere at once.
async function changeRecords(asked, goOn) {
  const id = `C${randomBytes(8).toString('hex').toUpperCase()}`;
  begin(id);
  return changed(await goOn(), /<Id>.*<\/Status>/, `<Id>/change/${id}</Id><Status>PENDING</Status>`);
}

async function getChange(asked, goOn) {
  const id = asked.url.pathname.split('/').at(-1);
  const answer = await goOn();
  return isDone('change', id) ? answer : changed(answer, 'INSYNC', 'PENDING');
}

export default {
  CreateHostedZone: createHostedZone,
  ChangeResourceRecordSets: changeRecords,
  GetChange: getChange,
  GetHostedZone: showZone,
  ListResourceRecordSets: showZone,
};
