// External signers, against anvil and a mock signer. cast_test.mjs uses the real cast.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { sampledTest } from '../../support/share.mjs';
import { PAY, PAYEE, SENDER, SENDER_KEY, SIGN, SignerProject, STRANGER } from './signer_project.mjs';

const REFUSAL = { error: { code: 4001, message: 'User rejected the request' } };
const ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
const TOKEN = 'the-token-of-the-signer';
const TOKEN_HEADER = `headers = { Authorization = secret('token', { env = 'TOKEN' }) }`;
const stall = () => new Promise(() => {});
const negated = (s) => (ORDER - BigInt(`0x${s}`)).toString(16);

/** Starts a run, and kills it when its payment is pending. */
async function interruptPayment(project, options, body = PAY) {
  await project.rpc('evm_setAutomine', false);
  project.recipe(body, options);
  const run = project.start(runbook, 'run', 'r.lua');
  project.defer(() => run.child.kill('SIGKILL'));
  await waitUntil(async () => (await project.rpc('txpool_status')).pending === '0x1', { process: run });
  run.child.kill('SIGKILL');
  await run.ended;
}

async function mineWithBaseFee(project, fee) {
  await project.rpc('anvil_setNextBlockBaseFeePerGas', fee);
  await project.rpc('evm_mine');
}

test('a refusal has no effect, and a resume asks again', async (t) => {
  const project = await SignerProject.create(t, { TOKEN });
  project.recipe(PAY, project.signer(TOKEN_HEADER));
  project.respond = () => ({ error: { code: -32601, message: `not for ${project.headers.authorization}` } });
  assert.match(await project.run(1), /RB1018[^]*not for \[secret token\]/);
  assert.deepEqual([project.requests.length, await project.nonce()], [1, 0]);
  project.respond = project.sign;
  assert.match(await project.exits(0, 'resume'), /the signer must confirm nonce 0/);
  assert.equal(await project.paid(), 1000);
  await project.sh(`! grep -r ${TOKEN} .runbook`);
});

test('a response with any altered field is rejected, and is not retried', async (t) => {
  const project = await SignerProject.create(t);
  const changes = Object.entries({
    'value is 1 instead of 1000': { value: '0x1' },
    'recipient is': { to: STRANGER },
    'data hash is': { data: '0x00' },
    'nonce is 1': { nonce: '0x1' },
    'chain ID is 1 ': { result: '0x02cc0180010101808080c0800101' },
    'gas limit is': { gas: '0x10000' },
    'maximum fee is': { maxFeePerGas: '0x1000000000' },
    'priority fee is': { maxPriorityFeePerGas: '0x2' },
    'access list hash is': { accessList: [{ address: PAYEE, storageKeys: [] }] },
    'type is 0': { gasPrice: '0x1000000000', maxFeePerGas: undefined, maxPriorityFeePerGas: undefined },
    [`recovers to ${STRANGER}`]: { from: STRANGER },
    'a field is missing': { result: '0x02c0' },
    'no chain ID': { result: '0xc98001018080801b0101' },
    'ends too early': { result: null },
  });
  project.respond = (method, transaction) => {
    const [, change] = changes[project.requests.length - 1] ?? changes[0];
    return 'result' in change ? change : project.sign(method, { ...transaction, ...change });
  };
  project.recipe(`for i = 1, ${changes.length} do
    local _, problem = pcall(step, 'pay ' .. i, { retry = 2 }, function() chain:transfer { to = '${PAYEE}', value = 1000 } end)
    output { ['case' .. i] = problem.code .. problem.message }
  end`);
  const output = await project.run(0);
  changes.forEach(([reason], index) => assert.match(output, new RegExp(`case${index + 1}: .*RB1019.*${reason}`)));
  assert.deepEqual([await project.nonce(), await project.nonce(STRANGER)], [0, 0]);
});

sampledTest('a signer that stalls fails after its timeout', async (t) => {
  const project = await SignerProject.create(t);
  project.respond = stall;
  project.recipe(PAY, project.signer(`timeout = '200ms'`));
  assert.match(await project.run(1), /RB1018[^]*no response within 200ms/);
  await project.exits(0, 'cancel', '@last');
  assert.equal(await project.nonce(), 0);
});

sampledTest('a high s is normalized', async (t) => {
  const project = await SignerProject.create(t);
  const originals = [];
  project.respond = async (method, ...params) => {
    const { result } = await project.sign(method, ...params);
    if (method === 'eth_signTypedData') {
      originals.push(result);
      return { result: result.slice(0, 66) + negated(result.slice(66, 130)) + (result.endsWith('1b') ? '01' : '00') };
    }
    const parts = /^(.*)(80|01)(a0.{64}a0)(.{64})$/.exec(result);
    if (!parts) return { result }; // r or s has a leading zero
    return { result: { raw: parts[1] + (parts[2] === '80' ? '01' : '80') + parts[3] + negated(parts[4]) } };
  };
  project.recipe(`${PAY}\n${SIGN}`);
  assert.ok((await project.run(0)).includes(originals[0]));
  const { transactions } = await project.rpc('eth_getBlockByNumber', '0x1', true);
  assert.ok(BigInt(transactions[0].s) <= ORDER / 2n);
});

sampledTest('concurrent calls are signed one at a time, and a refusal leaves no gap', async (t) => {
  const project = await SignerProject.create(t);
  let [open, mostOpen] = [0, 0];
  project.respond = async (method, transaction) => {
    mostOpen = Math.max(mostOpen, ++open);
    await sleep(50);
    open -= 1;
    return transaction.value === '0x2' ? REFUSAL : project.sign(method, transaction);
  };
  project.recipe(`local other = eth.chain { url = '${project.url}', ${project.signer().replace(SENDER, STRANGER)} }
    each('pay', { 1, 2, 4, 8, 16 }, { jobs = 5, keep_going = true }, function(value)
      (value == 16 and other or chain):transfer { to = '${PAYEE}', value = value }
    end)`);
  await project.run(1);
  assert.deepEqual([mostOpen, project.requests.length, await project.nonce(), await project.paid()], [1, 5, 3, 29]);
});

sampledTest('a plan starts no signer', async (t) => {
  const project = await SignerProject.create(t);
  project.install('cast', 'touch started');
  for (const options of [project.signer(), `sender = '${SENDER}', signer = { cast = { '--ledger' } }`]) {
    project.recipe(`${PAY}\n${SIGN}`, options);
    assert.match((await project.runbook('plan', 'r.lua')).output, /nonce 0[^]*sign typed data/);
  }
  assert.deepEqual([project.requests, project.exists('started')], [[], false]);
});

sampledTest('invalid and forbidden signers are rejected before they start', async (t) => {
  const project = await SignerProject.create(t, { TOKEN });
  project.install('cast', 'touch started');
  const signer = (fields) => `sender = '${SENDER}', signer = { ${fields} }`;
  const allow = `recipe { allow = { net = { '127.0.0.1' } } }`;
  for (const [options, message, header] of [
    [`signer = { cast = {} }`, /requires the sender option/],
    [`${project.signer()}, account = '${SENDER}'`, /mutually exclusive/],
    [project.signer('cast = {}'), /exactly one of cast and url/],
    [project.signer('env = {}'), /invalid field "env"/],
    [signer(`cast = '--aws'`), /a list of arguments in cast/],
    [signer(`cast = { '--keystore a' }`), /a separate string for each argument/],
    [signer(`cast = { '--keystore=a --password b' }`), /a separate string for each argument/],
    [signer(`cast = { '--private-key', 'a' }`), /must not contain --private-key:/],
    [signer(`cast = { '--password=a' }`), /must not contain --password:/],
    [signer(`cast = { '--ethsign' }`), /does not support cast's --ethsign/],
    [signer(`cast = { '--account', secret('token', { env = 'TOKEN' }) }`), /an argument of cast contains a secret/],
    [signer(`cast = { '--aws' }`), /needs run access to "cast"/, allow],
    [project.signer().replace('127.0.0.1', 'localhost'), /needs net access to "localhost"/, allow],
  ]) {
    project.recipe(PAY, options, header);
    assert.match((await project.runbook('run', 'r.lua', '--fresh')).output, message);
  }
  assert.deepEqual([project.requests, project.exists('started')], [[], false]);
  project.recipe(PAY, project.signer(), allow);
  await project.run(0);
});

sampledTest('every kind of sender signs typed data alike, and only for its own address and chain', async (t) => {
  const project = await SignerProject.create(t, { KEY: SENDER_KEY });
  const signatures = new Set();
  for (const options of [`key = secret('key', { env = 'KEY' })`, `account = '${SENDER}'`, project.signer(), project.signer().replace(project.signerUrl, project.url)]) {
    project.recipe(SIGN, options);
    signatures.add(/0x\w{130}/.exec(await project.run(0))[0]);
  }
  assert.equal(signatures.size, 1);
  project.respond = (method, _, data) => project.sign(method, STRANGER, data);
  project.recipe(SIGN);
  assert.match(await project.run(1), /RB1019/);
  project.recipe(SIGN.replace('31337', '1'));
  assert.match(await project.run(12), /domain.chainId is 1,/);
});

sampledTest('an equal payment that was sent by hand with the same nonce is not repeated', async (t) => {
  const project = await SignerProject.create(t);
  await interruptPayment(project);
  await project.rpc('anvil_dropAllTransactions');
  await project.rpc('eth_sendTransaction', { from: SENDER, to: PAYEE, value: '0x3e8', nonce: '0x0', gas: '0x5208', gasPrice: '0x40000000' });
  await project.rpc('evm_mine');
  assert.match(await project.exits(11, 'resume'), /an equivalent transaction/);
  assert.deepEqual([await project.nonce(), await project.paid()], [1, 1000]);
});

for (const [behavior, respond] of [['signed'], ['refused', () => REFUSAL], ['unanswered', stall]]) {
  sampledTest(`a payment is mined once if its fee bump is ${behavior}`, async (t) => {
    const project = await SignerProject.create(t);
    await interruptPayment(project);
    await mineWithBaseFee(project, '0x1000000000');
    project.respond = respond ?? project.sign;
    const run = project.start(runbook, 'resume');
    project.defer(() => run.child.kill('SIGKILL'));
    await waitUntil(() => project.requests.length === 2, { process: run });
    if (respond) {
      await mineWithBaseFee(project, '0x1');
      await project.rpc('eth_sendTransaction', project.requests[0]); // anvil has dropped it
    }
    await waitUntil(() => project.rpc('evm_mine').then(() => run.hasEnded), { every: 0.2 });
    const { code, output } = await run.ended;
    assert.match(output, /asking the signer to raise its fee/);
    assert.deepEqual([code, project.requests.length, await project.paid()], [0, 2, 1000], output);
  });
}

sampledTest('a resume does not ask the signer for a higher fee within the first minutes', async (t) => {
  const project = await SignerProject.create(t);
  await interruptPayment(project, `${project.signer()}, timeout = '25s'`);
  await project.rpc('evm_setBlockGasLimit', '0x5000'); // too little for the payment
  await project.rpc('evm_setIntervalMining', 1);
  assert.match(await project.exits(11, 'resume'), /not mined/);
  assert.equal(project.requests.length, 1);
});

sampledTest('cancel asks a refusing signer once, and voids the payment when it signs', async (t) => {
  const project = await SignerProject.create(t);
  await interruptPayment(project);
  project.respond = () => REFUSAL;
  assert.match(await project.exits(11, 'cancel', '@last'), /no key is available to cancel it/);
  assert.equal(project.requests.length, 2);
  project.respond = project.sign;
  await project.rpc('anvil_dropAllTransactions');
  await project.rpc('evm_setIntervalMining', 1);
  assert.match(await project.exits(0, 'cancel', '@last'), /zero-value transfer to its own address, to cancel/);
  assert.deepEqual([await project.nonce(), await project.paid()], [1, 0]);
});

sampledTest('a refusal to fill a gap leaves the payment after it open', async (t) => {
  const project = await SignerProject.create(t);
  await project.rpc('anvil_setNonce', SENDER, '0x1');
  await interruptPayment(project);
  await project.rpc('anvil_dropAllTransactions');
  await project.rpc('anvil_setNonce', SENDER, '0x0');
  await project.rpc('evm_setIntervalMining', 1);
  project.respond = () => REFUSAL;
  assert.match(await project.exits(11, 'resume'), /to fill the unused nonce 0[^]*User rejected/);
  assert.equal(project.requests.length, 2);
  project.respond = project.sign;
  await project.exits(0, 'resume');
  assert.deepEqual([await project.nonce(), await project.paid()], [2, 1000]);
});

sampledTest('cancel settles a mined payment without the secret of the signer', async (t) => {
  const project = await SignerProject.create(t, { TOKEN });
  await interruptPayment(project, '', PAY.replace('value =', `${project.signer(TOKEN_HEADER)}, value =`));
  await project.rpc('evm_mine');
  delete project.env.TOKEN;
  await project.exits(0, 'cancel', '@last');
  assert.deepEqual([project.requests.length, await project.paid()], [1, 1000]);
});

sampledTest('a key parameter can be required unless a signer is set', async (t) => {
  const project = await SignerProject.create(t);
  const header = (other) => `recipe { params = { key = param.secret { unless = '${other}' }, signer = param.json { required = false } } }`;
  project.write('child.lua', header('signer'));
  assert.match(await project.exits(2, 'run', 'child.lua'), /key is missing.*or set signer instead/);
  await project.exits(0, 'run', 'child.lua', '-p', 'signer={"cast":[]}');
  project.write('r.lua', `run_recipe('child', {})`);
  assert.match(await project.run(2), /key is missing/);
  project.write('r.lua', `run_recipe('child', { signer = { cast = {} } })`);
  await project.run(0);
  project.write('r.lua', header('singer'));
  assert.match(await project.run(3), /unless must be the name of another parameter/);
});
