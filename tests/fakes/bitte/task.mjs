#!/usr/bin/env node
// What the tasks of a checkout of plutus.mjs can run on a real nomad (program=): it answers every request at PORT.
import { createServer } from 'node:http';

createServer((request, response) => response.end(`${process.env.FLAKE}\n`)).listen(
  Number(process.env.PORT),
  '127.0.0.1',
);
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
