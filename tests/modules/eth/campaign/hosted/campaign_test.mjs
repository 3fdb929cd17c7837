// Runs each scenario through each kind of hosted endpoint, with kills. See ../README.md.
import { test } from 'node:test';

import { Project } from '../../../../support/project.mjs';
import { seed } from '../../../../support/random.mjs';
import { KINDS } from '../../../../support/hosted_endpoint.mjs';
import { Round } from './round.mjs';
import { SCENARIOS } from './scenarios.mjs';

/** The rounds of each scenario and endpoint. A smaller share runs only the first ones. 0 seconds: a block for each transaction. */
const ROUNDS = [
  { kills: 3, blockSeconds: 0, confirmations: 1 },
  { kills: 5, blockSeconds: 1, confirmations: 1 },
  { kills: 0, blockSeconds: 0, confirmations: 1 },
  { kills: 2, blockSeconds: 1, confirmations: 2 },
];
const rounds = ROUNDS.slice(0, Math.ceil(ROUNDS.length * Number(process.env.RUNBOOK_SHARE ?? 100) / 100));
const only = new RegExp(process.env.RUNBOOK_CAMPAIGN_ROUND ?? '');

test(`hosted endpoints, seed ${seed}`, { concurrency: 4 }, async (t) => {
  const played = [];
  for (const settings of rounds) {
    for (const [scenario, play] of Object.entries(SCENARIOS)) {
      for (const kind of KINDS) {
        const name = `${scenario}/${kind}/${settings.kills}`;
        if (!only.test(name)) continue;
        played.push(t.test(name, { timeout: 900_000 }, async (context) => {
          const round = new Round(new Project(context), { kind, seed: `${seed} ${name}`, ...settings });
          await play(round);
          context.diagnostic(`${round.kills.done} kills, ${round.endpoint.requests.length} requests`);
          round.judge();
        }));
      }
    }
  }
  if (played.length === 0) throw new Error(`no round matches ${only}`);
  await Promise.all(played);
});
