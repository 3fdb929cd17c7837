// recipes/bitte/prepare for real: the aws program against tests/fakes/aws. Killed again and again it makes one of each.
import { strict as assert } from 'node:assert';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { Started } from '../../fakes/started.mjs';
import { Random, seed } from '../../support/random.mjs';
import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Account } from './account.mjs';

const kills = killCount(12);

let aws; // one for all tests: it takes seconds to start
let end;

before(async () => {
  aws = await Started.begin({ after: (its) => (end = its) }, 'aws/aws.mjs');
});
after(() => end());

/// What AWS was asked to change since the line `first` of its record.
function changes(first = 0) {
  if (!existsSync(join(aws.folder, 'requests'))) return []; // nobody has asked anything yet
  const lines = aws.read('requests').trimEnd().split('\n').slice(first);
  return lines.filter((line) => !/^\S+ (Get|List|Describe|Head|AssumeRole)/.test(line));
}

async function ends(run, exit = 0) {
  const { code, output } = await run.ended;
  assert.equal(code, exit, output);
  return output;
}

test('an account is prepared, though AWS hears late of a new user; run again nothing changes', async () => {
  const ada = new Account(aws, 'ada', 'eu-west-3', 'us-west-2');
  ada.env.CI = 'true';
  aws.tell({ takes: { iam: 3600 } });
  const first = ada.prepare();
  const isExplained = () => /a newly created principal is not visible to KMS yet/.test(first.output);
  await waitUntil(isExplained, { process: first, seconds: 1800 });
  aws.tell({});
  await ends(first);
  await ada.isPrepared();
  const count = aws.read('requests').trimEnd().split('\n').length;
  await ends(ada.prepare());
  assert.deepEqual(changes(count), []);
});

test(`killed ${kills} times and resumed it has made one of each (seed ${seed})`, async () => {
  const joan = new Account(aws, 'joan', 'eu-north-1', 'ap-south-1');
  const random = new Random(seed, 'kills');
  let run = joan.prepare({ group: 'joans' });
  for (let left = kills; left > 0; left--) {
    const due = changes().length + 1 + Math.floor(random.fraction() * 1.6);
    await waitUntil(() => run.hasEnded || changes().length >= due, { seconds: 1800 });
    if (await run.endsWithin(random.fraction() * 0.4)) break; // AWS has made the change, and the CLI may not have reported it yet
    run.child.kill('SIGKILL');
    await run.ended;
    run = joan.runbook('resume', '@last');
  }
  await ends(run);
  await joan.isPrepared();
});

test('what cannot be is explained', async () => {
  const mary = new Account(aws, 'mary', 'eu-west-1', 'us-east-2');
  aws.tell({ zones: { 'us-west-1': 2 } });
  const count = changes().length;
  const small = await ends(mary.prepare({ regions: 'us-west-1' }), 2);
  assert.match(small, /us-west-1 has 2 availability zones for this account, but a cluster needs three/);
  assert.equal(changes().length, count);
  const taken = await ends(mary.prepare({ bucket: 'strangers-open-bucket' }), 1);
  assert.match(taken, /the bucket strangers-open-bucket belongs to another account/);
});
