// Plays the machines of a cloud until it is ended:  node tests/fakes/bitte/machines.mjs CLOUD [NAME…]
// They are those that terraform has made (CLOUD/things), each with a real sshd at its public address. With names it first makes
// these, as machines that have run for long. Needs root. README.md says what CLOUD/told.json tells them.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { Machine } from './machine.mjs';
import { Consul } from './units.mjs';

const [cloudFolder, ...names] = process.argv.slice(2);
if (!cloudFolder || !existsSync(join(cloudFolder, 'network'))) {
  console.error('usage: node machines.mjs CLOUD [NAME…], with a folder that cloud.sh has made');
  process.exit(2);
}
const cloud = resolve(cloudFolder);
const network = readFileSync(join(cloud, 'network'), 'utf8').trim();
process.env.NIX_FOLDER ??= join(process.env.HOME, '.nix');
mkdirSync(process.env.NIX_FOLDER, { recursive: true });

const note = (line) => appendFileSync(join(cloud, 'history'), `${line}\n`);
const consul = new Consul(note);

/// What told.json says of a machine, over what it says of all.
function told(name) {
  let text = '{}';
  try {
    text = readFileSync(join(cloud, 'told.json'), 'utf8');
  } catch (problem) {
    if (problem.code !== 'ENOENT') throw problem;
  }
  const { machines = {} } = JSON.parse(text);
  return { ...machines.all, ...machines[name] };
}

const machines = new Map(); // by id
const things = (start) =>
  readdirSync(join(cloud, 'things'))
    .filter((name) => name.startsWith(start) && name.endsWith('.json'))
    .map((name) => JSON.parse(readFileSync(join(cloud, 'things', name), 'utf8')));

function keyOf(name) {
  return things('key-').find(({ attributes }) => attributes.key_name === name)?.attributes.public_key ?? '';
}

function follow(isSettled) {
  const instances = things('i-');
  for (const [id, machine] of machines) {
    if (instances.some((one) => one.id === id)) continue;
    machine.end();
    machines.delete(id);
  }
  for (const { id, attributes } of instances) {
    if (machines.has(id)) continue;
    const { tags, public_ip: address, key_name: key, user_data: userData } = attributes;
    const machine = new Machine({ cloud, consul, told, note }, { id, name: tags.Name, address, key: keyOf(key), userData });
    machines.set(id, machine);
    machine.boot(isSettled).catch((problem) => note(`died ${machine.name} ${id}: ${problem.message}`));
  }
}

/// As terraform would have made them, with the key CLOUD/key.
function make(all) {
  const key = join(cloud, 'key');
  if (!existsSync(key)) execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const keep = (type, id, attributes) =>
    writeFileSync(join(cloud, 'things', `${id}.json`), JSON.stringify({ type, id, attributes }));
  keep('aws_key_pair', 'key-0', { key_name: 'settled', public_key: readFileSync(`${key}.pub`, 'utf8') });
  const there = things('i-').map(({ attributes }) => attributes.tags.Name);
  for (const name of all.filter((one) => !there.includes(one))) {
    const number = Number(/\d+$/.exec(name) ?? 11) - 1;
    const place = `${number % 3}.${10 + Math.floor(number / 3)}`;
    const attributes = {
      tags: { Name: name },
      instance_type: 't3a.xlarge',
      private_ip: `172.16.${place}`,
      public_ip: `${network}.${place}`,
    };
    keep('aws_instance', `i-${randomBytes(8).toString('hex')}`, { ...attributes, key_name: 'settled' });
  }
}

rmSync(join(cloud, 'machines'), { recursive: true, force: true });
if (names.length > 0) {
  consul.hadLeader = true;
  make(names);
}
follow(names.length > 0);
const timer = setInterval(follow, 200, false);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, async () => {
    clearInterval(timer);
    await Promise.all([...machines.values()].map((machine) => machine.end()));
    process.exit(0);
  });
