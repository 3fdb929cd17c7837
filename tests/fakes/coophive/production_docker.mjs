// `docker compose … up` on a host of tests/recipes/coophive: the real compose reads the files, which /app/services.json then
// says, and of the services the api with its router and the faucet run, as stand-ins.
import { execFileSync, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const [compose, ...words] = process.argv.slice(2);
const up = words.indexOf('up');
if (compose !== 'compose' || up < 0) throw new Error(`this docker knows nothing of: ${compose} ${words.join(' ')}`);
const program = join(
  process.env.RUNBOOK_REAL_CACHE ?? join(process.env.HOME, '.cache/runbook-real'),
  'bin/docker-compose',
);
const config = execFileSync(program, [...words.slice(0, up), 'config', '--format', 'json']);
writeFileSync('/app/services.json', config);

const { api, faucet } = JSON.parse(config).services;
for (const [name, { command, environment }] of [
  ['saas', api],
  ['eth-faucet', faucet],
]) {
  const env = { PATH: process.env.PATH, ...environment };
  spawn(`/usr/bin/${name}`, command ?? [], { env, detached: true, stdio: 'ignore' }).unref();
}
