// The recipe mainnet on a real control plane (the second tier): a node whose stores somebody else keeps.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Kubernetes } from './kubernetes.mjs';

const kills = killCount(12);

test('a node begins with a snapshot, says how far it is, and in the end where miners find it', async (t) => {
  const cluster = await Kubernetes.begin(t, 'mainnet');
  Object.assign(cluster.environment, {
    BLOCKCHAIN_STORE: 'postgres://teranode:correct-horse@database.example.com:5432/teranode',
    UTXOSTORE: 'aerospike://aerospike.example.com:3000/utxo-store?set=utxo',
    SEED_URL: `https://ada:correct-horse@seeds.example.com/938000/${'0ab1'.repeat(16)}.utxo-set`,
    MINER_WALLET_PRIVATE_KEYS: 'L56TgyTpDdvL3W24SMoALYotibToSCySQeo4pThLKxw6EFR6f93Q',
  });
  const words = ['-p', 'operator=operator', '-p', 'queue=kafka.example.com:9092', '-p', 'image=teranode:v0.14.4'];
  const typed = async (killed = 0) => {
    const more = ['-p', 'settings={"standin_blocks_per_second": 1}'];
    const { code, out } = await cluster.run(t, 'mainnet', [...words, ...more], killed);
    assert.equal(code, 0, out);
    assert.ok(!out.includes('correct-horse'));
    return out;
  };
  await typed(kills);
  let out = await typed();
  assert.throws(() => cluster.kubectl(['get', 'job/teranode-seed', '--namespace=mainnet']), /not found/);
  await waitUntil(async () => {
    if (out.includes('address: ')) return true;
    assert.match(out, /syncing: height \d+/);
    out = await typed();
    return false;
  }, { seconds: 1800 });
  assert.match(out, /address: http:\/\/rpc\.mainnet\.svc\.cluster\.local:9292\n/);
  const [, command] = /password: (.*)/.exec(out);
  const { stdout } = spawnSync('sh', ['-c', command], { env: cluster.environment, encoding: 'utf8' });
  assert.match(stdout, /^[0-9a-f]{48}$/);
});
