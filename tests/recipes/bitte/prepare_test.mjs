// recipes/bitte/prepare for real: the aws program against tests/fakes/aws. Killed again and again it makes one of each.
import { strict as assert } from 'node:assert';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { Started } from '../../fakes/started.mjs';
import { Account } from './account.mjs';

const kills = Number(process.env.RUNBOOK_KILLS ?? 12);
const seed = Number(process.env.RUNBOOK_SEED ?? Date.now() % 1000000);
const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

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
  await run.ended;
  assert.equal(run.exit, exit, run.out);
  return run.out;
}

test('an account is prepared, though AWS hears late of a new user; run again nothing changes', async () => {
  const ada = new Account(aws, 'ada', 'eu-west-3', 'us-west-2');
  ada.env.CI = 'true';
  aws.tell({ takes: { iam: 3600 } });
  const first = ada.prepare();
  const isExplained = () => /a newly created principal is not visible to KMS yet/.test(first.out);
  while (first.exit === undefined && !isExplained()) await pause(100);
  assert.ok(isExplained(), first.out);
  aws.tell({});
  await ends(first);
  await ada.isPrepared();
  const count = aws.read('requests').trimEnd().split('\n').length;
  await ends(ada.prepare());
  assert.deepEqual(changes(count), []);
});

test(`killed ${kills} times and resumed it has made one of each (seed ${seed})`, async () => {
  const joan = new Account(aws, 'joan', 'eu-north-1', 'ap-south-1');
  let state = seed;
  const random = () => (state = (state * 48271 + 11) % 2147483647) / 2147483647;
  let run = joan.prepare({ group: 'joans' });
  for (let left = kills; left > 0; left--) {
    const due = changes().length + 1 + Math.floor(random() * 1.6);
    while (run.exit === undefined && changes().length < due) await pause(10);
    if (run.exit !== undefined) break;
    await pause(random() * 400); // AWS has done it: aws may have said so, or not yet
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
