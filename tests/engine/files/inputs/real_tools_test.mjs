// Corrections of the files that real tools read. Needs `sh tests/real/setup.sh git hardhat helm rsync terraform`, and a
// network namespace without an outside route.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';

import { cache, top } from '../../../support/project.mjs';
import { checkout, COMMIT } from './checkout.mjs';
import { applying } from './project.mjs';

// `warm` precedes the run. `noise` is what an operator may run by hand. `result` prints "old" or "new".
const TOOLS = {
  terraform: {
    files: {
      'infra/main.tf': 'variable "word" {}\nresource "terraform_data" "a" { input = var.word }\noutput "word" { value = terraform_data.a.output }\n',
      'infra/prod.tfvars': 'word = "old"\n',
    },
    warm: 'terraform -chdir=infra init; terraform -chdir=infra apply -auto-approve -var word=first; git add -f infra/terraform.tfstate',
    command: 'terraform -chdir=infra apply -auto-approve -var-file=prod.tfvars',
    source: 'infra/prod.tfvars',
    noise: 'terraform -chdir=infra init; terraform -chdir=infra plan -var word=other',
    result: 'terraform -chdir=infra output -raw word',
  },
  helm: {
    files: {
      'chart/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
      'chart/templates/map.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: old }\n',
    },
    command: 'helm package chart -d out',
    source: 'chart/templates/map.yaml',
    noise: 'helm package chart -d out --version 2.0.0',
    result: 'helm template out/web-1.0.0.tgz',
  },
  'cold make': {
    files: { Makefile: 'out/page: src/page\n\tmkdir -p out; cat src/page >out/page\n', 'src/page': 'old' },
    command: 'make',
    source: 'src/page',
    noise: 'rm -r out; make',
    result: 'cat out/page',
  },
  'warm make': {
    files: { Makefile: 'out/page: src/page\n\tmkdir -p out; cat src/page >out/page\n', 'src/page': 'old' },
    warm: 'make',
    command: 'make',
    source: 'src/page',
    noise: 'make',
    result: 'cat out/page',
  },
  Hardhat: {
    files: {
      'hardhat.config.js': readFileSync(`${top}/tests/modules/hardhat/project/hardhat.config.js`, 'utf8'),
      'package.json': '{}',
      'contracts/Word.sol': '// SPDX-License-Identifier: MIT\npragma solidity 0.8.26;\ncontract Word { function word_old() public {} }\n',
    },
    warm: `ln -s '${cache}/hardhat/node_modules' node_modules`,
    command: 'node_modules/.bin/hardhat compile',
    source: 'contracts/Word.sol',
    noise: 'node_modules/.bin/hardhat compile',
    result: 'cat artifacts/contracts/Word.sol/Word.json',
  },
  git: {
    files: { 'site/page': 'old' },
    warm: 'git init -q --bare out',
    command: 'git --git-dir=out --work-tree=site add -A',
    source: 'site/page',
    noise: 'git tag v1; git gc -q',
    result: 'git --git-dir=out show :page',
  },
  'cold rsync': {
    files: { 'site/page': 'old' },
    warm: 'touch -d 2001-01-01 site/page',
    command: 'rsync -a site/ out/',
    source: 'site/page',
    noise: 'rsync -a site/ out/',
    result: 'cat out/page',
  },
  'warm rsync': {
    files: { 'site/page': 'old' },
    warm: 'touch -d 2001-01-01 site/page; rsync -a site/ out/',
    command: 'rsync -a site/ out/',
    source: 'site/page',
    noise: 'echo a >site/upload.log',
    result: 'cat out/page',
  },
};

// Each ends the first session, until the file `online` exists.
const STOPS = {
  'a failure': { steps: "step('check', verify)", code: 1 },
  'a gate': { steps: "gate 'go'", code: 10, flags: ['--approve', 'go'] },
  'a kill': { steps: "step('check', function() change 'test -e online || kill -9 $PPID' end)", code: null },
};

async function stopped(t, tool, stop) {
  const steps = `step('work', function() change 'source .env; ${tool.command} 2>&1 | tee -a run.log' end)\n${stop.steps}`;
  const project = await checkout(t, steps, { ...tool.files, '.env': 'TOKEN=a' });
  project.env.PATH += `:${cache}/bin`;
  project.env.CHECKPOINT_DISABLE = '1';
  await project.sh(`${tool.warm ?? ':'}; ${COMMIT}; sleep 0.02`);
  await project.exits(stop.code, 'run', 'r.lua');
  await project.sh('while test -s .runbook/runs/*/children.lock; do sleep 0.05; done; sleep 0.05; touch online');
  return project;
}

for (const [name, tool] of Object.entries(TOOLS)) {
  describe(name, { concurrency: 2 }, () => {
    for (const [cause, stop] of Object.entries(STOPS)) {
      test(`after ${cause}, a corrected source stops the resume`, async (t) => {
        const project = await stopped(t, tool, stop);
        await project.sh(`sed -i s/old/new/ ${tool.source}`);
        const report = await project.exits(11, 'resume');
        assert.match(report, new RegExp(`${tool.source} has changed since .*"work" ran`));
        // A gate lists the changed files before an approval counts.
        await project.follow(stop.flags ? stop.code : 0, applying(report));
        if (stop.flags) await project.exits(0, 'resume', ...stop.flags);
        assert.match(await project.sh(tool.result), /new/);
      });

      test(`after ${cause}, other changes ask nothing`, async (t) => {
        const project = await stopped(t, tool, stop);
        await project.sh(`${tool.noise}; echo b >>run.log`);
        await project.exits(0, 'resume', ...stop.flags ?? []);
      });
    }
  });
}

for (const name of ['warm make', 'warm rsync']) {
  test(`a correction outdates ${name} although git status ran meanwhile`, async (t) => {
    const tool = TOOLS[name];
    const warm = `git ls-files | xargs touch -d 2001-01-01; git status; ${tool.warm}; git status`;
    const project = await stopped(t, { ...tool, warm, command: `git status; ${tool.command}` }, STOPS['a failure']);
    await project.sh(`sed -i s/old/new/ ${tool.source}`);
    await project.applyChange(await project.exits(11, 'resume'));
    assert.match(await project.sh(tool.result), /new/);
  });
}
