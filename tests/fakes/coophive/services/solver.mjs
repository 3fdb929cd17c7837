// The solver's server: offers, deals and results, in memory alone.
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';

import { die } from './told.mjs';

const offers = new Map(); // of resources, by id; one that is taken stays, and names its deal
const jobs = []; // all that were ordered
const waiting = []; // those without a deal
const deals = new Map(); // by id, as others see them
const results = new Map(); // by deal
const files = new Map(); // by deal

const notes = process.env.COOPHIVE_RECORDS ?? '/var/tmp'; // the real one knows no other folder

/// Each record is also written down for people. Ends the program where it may not, as one that another user began.
export function note(kind, ...records) {
  const lines = records.map((record) => `${JSON.stringify(record)}\n`).join('');
  try {
    appendFileSync(`${notes}/coophive_${kind}.jsonl`, lines);
  } catch ({ message }) {
    die(`Error: ${message}`);
  }
}

/// The contracts are not asked here, so a deal goes on as they would say: from both agreements to the result, and to its
/// acceptance. One that was ordered while another job ran stays as it is: the provider's agreement runs out of gas.
function stateOf({ resource_provider: provider, job_creator: creator }, isLate) {
  if (creator.accept_result) return 3;
  if (provider.add_result) return 2;
  return provider.agree && creator.agree && !isLate ? 1 : 0;
}

/// Each job that waits gets an offer that is free.
function match() {
  for (const offer of offers.values()) {
    if (offer.deal_id || waiting.length === 0) continue;
    const { isLate, ...job } = waiting.shift();
    const id = `Qm${randomBytes(22).toString('hex')}`;
    const transactions = {
      resource_provider: { agree: '', add_result: '' },
      job_creator: { agree: '', accept_result: '' },
    };
    const deal = {
      id,
      job_creator: job.job_creator,
      resource_provider: offer.resource_provider,
      job_offer: job.id,
      resource_offer: offer.id,
      get state() {
        return stateOf(transactions, isLate);
      },
      deal: { id, job_offer: job, resource_offer: offer.job_offer },
      transactions,
    };
    offer.deal_id = id;
    deals.set(id, deal);
    note('deals', deal);
  }
}

function addResourceOffer(offer) {
  const { id, resource_provider } = offer;
  const state = () => deals.get(offers.get(id).deal_id)?.state ?? 0;
  offers.set(id, {
    id,
    deal_id: '',
    resource_provider,
    get state() {
      return state();
    },
    job_offer: offer, // so the real one calls it
  });
  note('resource_offers', offers.get(id));
  match();
  return offers.get(id);
}

function addJobOffer(offer) {
  const isLate = [...deals.values()].some(({ state }) => state === 1 || state === 2);
  const job = { ...offer, id: `Qm${randomBytes(22).toString('hex')}` };
  note('job_offers', job);
  jobs.push(job);
  waiting.push({ ...job, isLate });
  match();
  return job;
}

const found = (records, id, what) => {
  if (!records.has(id)) throw new Error(`${what} not found`);
  return records.get(id);
};

function addResult(id, result) {
  found(deals, id, 'deal');
  results.set(id, { id: '', ...result, deal_id: id });
  note('results', results.get(id));
  return results.get(id);
}

function addTransactions(id, who, transactions) {
  const deal = found(deals, id, 'deal');
  Object.assign(deal.transactions[who], transactions);
  return deal;
}

const isAsked = (query) => (offer) =>
  (!query.has('active') || offer.state < 2) &&
  (!query.has('not_matched') || !offer.deal_id) &&
  (!query.has('resource_provider') || offer.resource_provider === query.get('resource_provider'));

const STATES = ['DealNegotiating', 'DealAgreed', 'ResultsSubmitted', 'ResultsAccepted'];
const dealsIn = (name) => [...deals.values()].filter(({ state }) => !name || STATES[state] === name);

const jobsOf = (creator) => jobs.filter((job) => !creator || job.job_creator === creator);

const json = (body) => JSON.parse(body.toString());
const routes = {
  'GET /deals': (id, body, query) => dealsIn(query.get('state')),
  'GET /deals/ID': (id) => found(deals, id, 'deal'),
  'POST /deals/ID/txs/resource_provider': (id, body) => addTransactions(id, 'resource_provider', json(body)),
  'POST /deals/ID/txs/job_creator': (id, body) => addTransactions(id, 'job_creator', json(body)),
  'GET /deals/ID/result': (id) => found(results, id, 'result'),
  'POST /deals/ID/result': (id, body) => addResult(id, json(body)),
  'GET /deals/ID/files': (id) => found(files, id, 'files'),
  'POST /deals/ID/files': (id, body) => files.set(found(deals, id, 'deal').id, body) && null,
  'GET /resource_offers': (id, body, query) => [...offers.values()].filter(isAsked(query)),
  'POST /resource_offers': (id, body) => addResourceOffer(json(body)),
  'GET /job_offers': (id, body, query) => jobsOf(query.get('job_creator')),
  'POST /job_offers': (id, body) => addJobOffer(json(body)),
};

async function answer(request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://solver');
  const [, , version, kind, id, ...rest] = pathname.split('/');
  const route = routes[`${request.method} /${[kind, id && 'ID', ...rest].filter(Boolean).join('/')}`];
  const parts = [];
  for await (const chunk of request) parts.push(chunk);
  if (version !== 'v1' || !route) {
    response.writeHead(404).end('404 page not found\n');
    return;
  }
  try {
    const body = route(id, Buffer.concat(parts), searchParams);
    response.end(Buffer.isBuffer(body) ? body : `${JSON.stringify(body)}\n`);
  } catch ({ message }) {
    response.writeHead(500).end(`${message}\n`);
  }
}

/// Keeps the websocket open and says nothing on it.
function upgrade(request, socket) {
  const accept = createHash('sha1').update(
    `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`,
  );
  socket.on('error', () => {});
  socket.write(
    'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n' +
      `Sec-WebSocket-Accept: ${accept.digest('base64')}\r\n\r\n`,
  );
}

/// On loopback whatever the host, unless that is another address of it.
export function serve({ SERVER_HOST, SERVER_PORT }) {
  const host = SERVER_HOST.startsWith('127.') ? SERVER_HOST : '127.0.0.1';
  const server = createServer(answer);
  server.on('upgrade', (request, socket) =>
    request.url === '/api/v1/ws' ? upgrade(request, socket) : socket.destroy(),
  );
  server.on('error', ({ message }) => die(message));
  server.listen(Number(SERVER_PORT), host);
}
