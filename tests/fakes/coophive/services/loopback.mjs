// Stand-ins speak to this machine alone. Addresses that lead elsewhere, as the defaults of CoopHive do, are refused.
import { readFileSync } from 'node:fs';

import { die } from './told.mjs';

/// Where containers find the machine and the chain: both are here.
const inDocker = ['172.17.0.1', 'geth'];

function isHere(host) {
  const names = readFileSync('/etc/hosts', 'utf8')
    .split('\n')
    .map((line) => line.replace(/#.*/, '').split(/\s+/));
  return (
    /^127(\.\d+){3}$/.test(host) || names.some(([address, ...all]) => /^127\./.test(address) && all.includes(host))
  );
}

/// The address to connect to for this one. Ends the program with 97 if it is not of this machine.
export function onLoopback(address) {
  const url = new URL(address);
  if (url.hostname === 'localhost' || inDocker.includes(url.hostname)) url.hostname = '127.0.0.1';
  if (!isHere(url.hostname)) die(`stand-in: ${address} is not on this machine, and is not asked`, 97);
  return url.href.replace(/\/$/, '');
}
