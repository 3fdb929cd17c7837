// The services without a chain, against what is known of the real ones; each test quotes that.
import { strict as assert } from 'node:assert';
import { get } from 'node:http';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { Programs, freePort, json, keysOf, solverAddress } from './programs.mjs';

/// Programs without a chain, the variables of the solver, and its address.
async function begin(t, told = {}) {
  const [port, bacalhau] = [await freePort(), await freePort()];
  const url = `http://localhost:${port}`;
  const programs = new Programs(t, {
    coophive: { chain: false, ...told.coophive },
    bacalhau: { port: bacalhau, ...told.bacalhau },
    saas: told.saas ?? {},
  }, { SSL_CERT_FILE: '/nonexistent' }); // loading the CA bundle would slow down every start
  const solver = keysOf('solver', { SERVER_URL: url, SERVER_PORT: port });
  return { programs, api: `http://127.0.0.1:${port}/api/v1`, port, bacalhau, solver };
}
const plain = (text) => text.replace(/\x1b\[[0-9;]*m/g, '');
const isUp = (url) =>
  fetch(url).then(
    ({ status }) => status === 200,
    () => false,
  );

/// Solver, bacalhau and resource provider, ready for a job.
async function beginJobs(t, told) {
  const all = await begin(t, told);
  await all.programs.until('solver registered=', 'coophive solver', all.solver);
  all.programs.start(
    'bacalhau serve --node-type compute,requester --peer none --private-internal-ipfs=false ' +
      '--job-selection-accept-networked',
  );
  await waitUntil(() => fetch(`http://127.0.0.1:${all.bacalhau}/`), { retryOn: Error });
  all.provider = await all.programs.until(
    'add resource offer=',
    'coophive resource-provider',
    keysOf('resource_provider'),
  );
  return all;
}

test(
  '"First start prints solver registering, submitted users.AddUserToList, solver registered. Any restart prints ' +
    'solver exists instead"',
  async (t) => {
    const { programs, solver, api } = await begin(t);
    const first = await programs.until(`🟡 SOL solver registered=${solverAddress}`, 'coophive solver', solver);
    assert.match(plain(first.output), /INF \S+ > 🟡 SOL solver registering=[^]* SOL submitted users.AddUserToList=/);
    assert.match(first.output, /\x1b\[\d+m🟡 SOL solver registered=\x1b\[0m/);
    await waitUntil(() => isUp(`${api}/deals`));
    await programs.kill(first);
    const second = await programs.until(`SOL solver exists=${solverAddress}`, 'coophive solver', solver);
    assert.doesNotMatch(second.output, /registered|url change/);
    await programs.kill(second);
    const moved = { ...solver, SERVER_URL: 'http://127.0.0.1:1' };
    await programs.until('SOL url change=http://127.0.0.1:1', 'coophive solver', moved);
  },
);

test('"The HTTP listener starts only after that line"; "LOG_LEVEL must be ≤ info"', async (t) => {
  const { programs, solver, api } = await begin(t, { coophive: { solver: { listens_after: 600 } } });
  await programs.until('solver registered', 'coophive solver', solver);
  assert.equal(await isUp(`${api}/deals`), false);
  programs.tell('coophive', { chain: false, solver: { listens_after: 0.1 } });
  const port = await freePort();
  const quiet = programs.start('coophive solver', { ...solver, SERVER_PORT: port, LOG_LEVEL: 'warn' });
  await waitUntil(() => isUp(`http://localhost:${port}/api/v1/deals`), { process: quiet });
  assert.equal(quiet.output, '');
});

test('"mediator / RP / jobcreator started before registration exit at once: no solver found"', async (t) => {
  const { programs } = await begin(t);
  for (const service of ['mediator', 'resource-provider', 'jobcreator']) {
    const { code, output } = await programs.run(`coophive ${service}`, keysOf('mediator'));
    assert.equal(code, 1);
    assert.equal(output, `no solver found for address: ${solverAddress}\n`);
  }
});

test(
  '"If registered but the HTTP port is down they loop WebSocket connection failed: … Reconnecting in 2 seconds..."; ' +
    '"The solver\'s store is in memory: restart loses offers; RPs re-post within 10 s"',
  async (t) => {
    const { programs, solver, api } = await begin(t);
    const first = await programs.until('solver registered', 'coophive solver', solver);
    await programs.kill(first);
    const failed = /WebSocket connection failed: .+\nReconnecting in 2 seconds\.\.\.\n/;
    const provider = await programs.until('Reconnecting', 'coophive resource-provider', keysOf('resource_provider'));
    assert.match(provider.output, failed);
    assert.equal(provider.hasEnded, false);
    for (let start = 0; start < 2; start++) {
      const again = programs.start('coophive solver', solver);
      const [offer] = await waitUntil(async () => {
        const offers = await json(`${api}/resource_offers`);
        return offers.length > 0 && offers;
      }, { process: again, retryOn: Error });
      assert.deepEqual(offer.job_offer.spec, { cpu: 1000, gpu: 0, ram: 1024 });
      await programs.kill(again);
    }
  },
);

test("missing values are said, and a service that forgets its chain would use somebody else's", async (t) => {
  const { programs, solver } = await begin(t);
  const says = async (words, environment, text, exit = 1) => {
    const ended = await programs.run(words, environment);
    assert.equal(ended.code, exit);
    assert.match(ended.output, text);
  };
  await says('coophive solver', {}, /^WEB3_PRIVATE_KEY is required/);
  await says('coophive solver', keysOf('solver'), /^SERVER_URL is required/);
  await says(
    'coophive mediator --service-solver=',
    keysOf('mediator'),
    /^No solver service specified - please use SERVICE_SOLVER/,
  );
  await says('coophive resource-provider --service-mediators=', keysOf('mediator'), /^No mediators services specified/);
  await says('coophive solver --offers 1', solver, /unknown flag: --offers/);
  programs.tell('coophive', {});
  await says('coophive solver', solver, /^stand-in: .*halcyon.* is not on this machine, and is not asked/, 97);
});

test('a service hangs, or exits early for some starts, as it is told', async (t) => {
  const { programs, solver } = await begin(t, {
    coophive: { solver: { exits_after: 0, exit: 3, says: 'panic: no', times: 2 } },
  });
  for (let start = 0; start < 2; start++) {
    const { code, output } = await programs.run('coophive solver', solver);
    assert.deepEqual([code, output], [3, 'panic: no\n']);
  }
  await programs.kill(await programs.until('solver registered', 'coophive solver', solver));
  programs.tell('coophive', { chain: false, solver: { hangs: true } });
  const silent = programs.start('coophive solver', solver);
  assert.deepEqual([await silent.endsWithin(0.5), silent.output], [false, '']);
});

const cow = 'coophive run cowsay:v0.0.1 -i Message=moo';

test('"Job submitted … Deal agreed … Results submitted … Results accepted … job completed"', async (t) => {
  const { programs, api } = await beginJobs(t);
  const { code, output } = await programs.run(cow, keysOf('job_creator'));
  assert.equal(code, 0);
  const states = ['Job submitted. Neg', 'Deal agreed. Run', 'Results submitted. Await', 'Results accepted. Down'];
  const lines = states.map((words) => `∙∙∙ ${words}.*\\.\\.\\.\n\\S+  ${words}.*\\.\\.\\.\n`);
  assert.match(output, new RegExp(`${lines.join('')}\n`));
  const [, folder, id] = /job completed, try 👇\n\topen (\S+\/(\w+))\n\tcat \S+\/stdout\n/.exec(output);
  assert.match(programs.read(`data/downloaded-files/${id}/stdout`), /< moo >/);
  assert.equal(folder, `${programs.folder}/data/downloaded-files/${id}`);
  const result = await json(`${api}/deals/${id}/result`);
  assert.deepEqual([result.deal_id, result.error, result.results_id.slice(0, 2)], [id, '', 'Qm']);
  const [deal] = await json(`${api}/deals`);
  assert.deepEqual([deal.state, deal.transactions.job_creator.agree.slice(0, 2)], [3, '0x']);
  const { Spec } = JSON.parse(programs.read(`data/bacalhau-job-specs/${id}/job.json`));
  assert.deepEqual(Spec.Docker.Entrypoint, ['/usr/games/cowsay', 'moo']);
  const offers = async (query) => (await json(`${api}/resource_offers${query}`)).length;
  await waitUntil(async () => (await offers('?not_matched=true')) === 1);
  assert.deepEqual([await offers('?active=true'), await offers('')], [1, 2]);
  const missing = await fetch(`${api}/deals/Qm0/result`);
  assert.deepEqual([missing.status, await missing.text()], [500, 'result not found\n']);
});

test('"A job that is ordered while another one runs hangs for ever, and blocks the provider"', async (t) => {
  const { programs, api, bacalhau } = await beginJobs(t, { bacalhau: { holds_jobs: true } });
  const first = await programs.until('Deal agreed', cow, keysOf('job_creator'));
  const second = programs.start(cow, keysOf('solver'));
  await waitUntil(async () => (await json(`${api}/job_offers`)).length === 2);
  programs.tell('bacalhau', { port: bacalhau });
  assert.equal((await first.ended).code, 0);
  const isAgreed = ({ transactions: its }) => its.resource_provider.agree && its.job_creator.agree;
  await waitUntil(async () => (await json(`${api}/deals`)).filter(isAgreed).length === 2);
  const states = (await json(`${api}/deals`)).map(({ state }) => state);
  assert.deepEqual(states, [3, 0]);
  assert.deepEqual(await json(`${api}/resource_offers?not_matched=true`), []);
  assert.equal(second.hasEnded, false);
});

test('"-i" takes a second = only in a line of CSV, as its flag does in Go', async (t) => {
  const { programs, api } = await beginJobs(t);
  const words = 'coophive run sdxl:v0.2.9 -i "PromptEnv=PROMPT=cat,dog",Seed=7 -i "Size"="1"';
  assert.equal((await programs.run(words, keysOf('job_creator'))).code, 0);
  const [{ deal }] = await json(`${api}/deals`);
  assert.deepEqual(deal.job_offer.inputs, { PromptEnv: 'PROMPT=cat,dog', Seed: '7', 'Size"': '"1' });
  assert.match((await programs.run('coophive run sdxl:v0.2.9 -i cat', keysOf('job_creator'))).output, /key=value/);
});

test(
  '"A job that bacalhau failed ends with job completed and exit 0 too: GET /api/v1/deals/ID/result has its error"; ' +
    '"bacalhau prints an id and an error with exit 0"',
  async (t) => {
    const { programs, api, bacalhau } = await beginJobs(t, { bacalhau: { create_error: 'not enough nodes' } });
    const fails = async (error) => {
      const { code, output } = await programs.run(cow, keysOf('job_creator'));
      assert.equal(code, 0);
      const [, id] = /job completed[^]*hive inspect (\w+)/.exec(output);
      assert.match((await json(`${api}/deals/${id}/result`)).error, error);
    };
    await fails(/^error running job: error copying results: exit status 1$/);
    programs.tell('bacalhau', { port: bacalhau, job_fails: true });
    await fails(/^error running job: job \S+ did not complete successfully: Error$/);
  },
);

test('"A solver that restarts during a job forgets the deal: it refuses the result and run hangs"', async (t) => {
  const { programs, solver, provider, api, bacalhau } = await beginJobs(t, { bacalhau: { holds_jobs: true } });
  const job = await programs.until('Deal agreed', cow, keysOf('job_creator'));
  await waitUntil(() => /run job/.test(provider.output), { process: provider });
  const [{ job_creator }] = await json(`${api}/job_offers`);
  const ordered = async () => (await json(`${api}/job_offers?job_creator=${job_creator}`)).length;
  assert.equal(await ordered(), 1);
  await programs.kill(programs.running[0]);
  programs.start('coophive solver', solver);
  await waitUntil(() => job.output.includes('Reconnecting') && isUp(`${api}/deals`));
  programs.tell('bacalhau', { port: bacalhau });
  await waitUntil(() => /error posting result/.test(provider.output), { process: provider });
  assert.equal(job.hasEnded, false);
  assert.match(job.output, /Read error: .+\nReconnecting in 2 seconds\.\.\.\n/);
  assert.equal(await ordered(), 0);
});

test('"run sees 2 positional args, ignores both, and fails on an empty module name"', async (t) => {
  const { programs } = await begin(t);
  const { code, output } = await programs.run('coophive run cowsay:v0.0.1 moo', keysOf('job_creator'));
  assert.equal(code, 1);
  assert.match(output, /module name is empty/);
});

test('"claim = POST /api/claim → 200 Txhash: 0x…, TokenTxhash: 0x…; 429 when the same client IP claims again"', async (t) => {
  const { programs } = await begin(t);
  const port = await freePort();
  programs.tell('eth-faucet', { chain: false, port });
  const key = keysOf('admin').WEB3_PRIVATE_KEY.slice(2);
  programs.start('eth-faucet --faucet.amount=100 --faucet.tokenamount=100 --faucet.minutes=1', { PRIVATE_KEY: key });
  const api = `http://127.0.0.1:${port}/api`;
  const { account } = await waitUntil(() => json(`${api}/info`), { retryOn: Error });
  assert.equal(account, '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266');
  const claim = (address) => fetch(`${api}/claim`, { method: 'POST', body: JSON.stringify({ address }) });
  assert.match(await (await claim(solverAddress)).text(), /"Txhash: 0x\w{64}, TokenTxhash: 0x\w{64}"/);
  assert.equal((await claim(account)).status, 429);
});

test('"Must pass websockets (Upgrade) for /api/v1/ws"', async (t) => {
  const { programs, solver, port, api } = await begin(t);
  programs.start('coophive solver', solver);
  await waitUntil(() => isUp(`${api}/deals`));
  const headers = { Connection: 'Upgrade', Upgrade: 'websocket', 'Sec-WebSocket-Key': 'dGhlIHNhbXBsZSBub25jZQ==' };
  const accept = await new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port, path: '/api/v1/ws', headers }, reject).on('upgrade', (response, socket) => {
      socket.destroy();
      resolve(response.headers['sec-websocket-accept']);
    });
  });
  assert.equal(accept, 's3pPLMBiTxaQ9kYGzzhZRbK+xOo='); // the example of RFC 6455
});

test(
  '"The api needs a solver registered under an address that containers reach; / answers even when the api is dead, ' +
    '/api/v1/modules does not"',
  async (t) => {
    const [port, api_port] = [await freePort(), await freePort()];
    const { programs, solver } = await begin(t, { saas: { port, api_port } });
    const first = await programs.until('solver registered', 'coophive solver', solver);
    const saas = await programs.until('connection refused', 'saas', keysOf('job_creator'));
    assert.equal((await fetch(`http://127.0.0.1:${port}/`)).status, 200);
    assert.equal((await fetch(`http://127.0.0.1:${port}/api/v1/modules`)).status, 502);
    await programs.kill(first);
    programs.start('coophive solver', { ...solver, SERVER_URL: solver.SERVER_URL.replace('localhost', '172.17.0.1') });
    await waitUntil(() => isUp(`http://127.0.0.1:${port}/api/v1/modules`));
    assert.match(
      saas.output,
      /created job runner\ncreated store\ncreated controller\nstarted controller\nstarted server\n/,
    );
    assert.match(saas.output, /CoopSaaS server listening on 0\.0\.0\.0:\d+/);
    saas.child.kill();
    await saas.ended;
  },
);

test('go run and go build of a checkout lead to the stand-in', async (t) => {
  const { programs } = await begin(t);
  const ran = await programs.run('go run . mediator', keysOf('mediator'));
  assert.equal(ran.code, 1);
  assert.match(ran.output, /no solver found[^]*exit status 1/);
  assert.equal((await programs.run('go build -o built .')).code, 0);
  assert.equal((await programs.run('./built mediator')).output, 'WEB3_PRIVATE_KEY is required\n');
});
