// The demos from an installed tree, as an ordinary user on a machine without anvil and Node.js.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { top } from '../../support/paths.mjs';
import { sampledTest } from '../../support/share.mjs';
import { Machine } from './machine.mjs';

/// Copies the checkout's anvil to a place that the ordinary user can read.
function copyAnvil(destination) {
  const packages = join(top, 'examples/node_modules/@foundry-rs');
  const name = fs.readdirSync(packages).find((candidate) => candidate.startsWith('anvil-'));
  fs.copyFileSync(join(packages, name, 'bin/anvil'), destination);
}

function writeProgram(path, script) {
  fs.writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

sampledTest('without tools, crib and coophive exit with 40 and name bitte, which passes', async (t) => {
  const machine = new Machine(t).install();
  for (const args of [['crib'], ['crib', '--install'], ['coophive']]) {
    const output = await machine.run(40, 'demo', ...args);
    assert.match(output, /RB1401.*anvil[^]*apt-get install nodejs npm/);
    assert.ok(output.includes(`runbook demo ${args[0]} --install`), output);
    assert.match(output, /runbook demo bitte/);
  }
  assert.match(await machine.run(0, 'demo', 'bitte'), /Demo passed/);
  machine.assertClean();
  assert.deepEqual(fs.readdirSync(machine.path('home')), []);
});

test('with anvil on PATH, coophive asks for Node.js and names crib', async (t) => {
  const machine = new Machine(t).install();
  copyAnvil(machine.path('bin/anvil'));
  assert.match(await machine.run(40, 'demo', 'coophive'), /needs Node\.js[^]*runbook demo crib/);
});

sampledTest("--install downloads anvil into the user's cache, and crib passes", async (t) => {
  const machine = new Machine(t).install();
  const cache = machine.path('home/.cache/runbook');
  writeProgram(machine.path('bin/npm'), 'mkdir node_modules; echo the registry is down; exit 1');
  await machine.run(40, 'demo');
  assert.ok(!fs.existsSync(cache), 'nothing is downloaded without --install');
  assert.match(await machine.run(40, 'demo', '--install'), /the registry is down[^]*RB1401/);
  assert.deepEqual(fs.readdirSync(cache), []);

  copyAnvil(machine.path('anvil'));
  writeProgram(machine.path('bin/npm'), `for package; do :; done
    mkdir -p "node_modules/\${package%@*}/bin" && cp '${machine.path('anvil')}' "node_modules/\${package%@*}/bin"`);
  assert.match(await machine.run(0, 'demo', '--install'), /Demo passed/);
  assert.match(fs.readdirSync(cache).join(), /^anvil-[\d.]+$/);
  assert.doesNotMatch(await machine.run(40, 'demo', 'coophive'), /anvil/);
  machine.assertClean();
});

sampledTest('a failed check or command exits with 1, and even a daemon that ignores SIGTERM is stopped', async (t) => {
  const machine = new Machine(t).install();
  const script = machine.path('usr/share/runbook/examples/demo/bitte/demo.sh');
  const start = '. "$DEMO_ROOT/examples/demo/lib.sh"\n';
  writeProgram(script, `${start}(trap '' TERM; setsid sleep 600 >/dev/null 2>&1 &)\ncheck nonce 7 8\nfinish`);
  assert.match(await machine.run(1, 'demo', 'bitte'), /FAILED +nonce: 8, expected 7\n[^]*RB0612/);
  machine.assertClean();
  writeProgram(script, `${start}run_expecting 1 true\nfinish`);
  assert.match(await machine.run(1, 'demo', 'bitte'), /exited with code 0 instead of 1/);
});

sampledTest('an excerpt is read from the file, and the demo fails if the file lacks its lines', async (t) => {
  const machine = new Machine(t).install();
  const share = machine.path('usr/share/runbook');
  writeProgram(join(share, 'examples/demo/bitte/demo.sh'),
    '. "$DEMO_ROOT/examples/demo/lib.sh"\nexcerpt recipes/own.lua step end\nfinish');
  fs.writeFileSync(join(share, 'recipes/own.lua'), "-- before\nstep('a', function()\n  log '%s\\n'\nend)\n-- after\n");
  assert.match(await machine.run(0, 'demo', 'bitte'), /own\.lua\n +2 {2}step\('a', function\(\)\n +3 {4}log '%s\\n'\n +4 {2}end\)\n\n/);
  fs.writeFileSync(join(share, 'recipes/own.lua'), "log 'no steps'\nend\n");
  assert.match(await machine.run(1, 'demo', 'bitte'), /own\.lua has no lines from "step" to "end"/);
});

test("the manual is installed with the pages that it links to, and with Chainlink's notice", (t) => {
  const machine = new Machine(t).install();
  const documents = machine.path('usr/share/doc/runbook');
  const pages = fs.readdirSync(join(top, 'docs')).filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`);
  for (const page of ['README.md', ...pages]) {
    for (const [, link] of fs.readFileSync(join(documents, page), 'utf8').matchAll(/\]\(([^):#]+\.(?:md|svg))[#)]/g)) {
      assert.ok(fs.existsSync(join(documents, dirname(page), link)), `${page} links to ${link}`);
    }
  }
  for (const directory of [documents, machine.path('usr/share/runbook/examples/demo/crib')]) {
    assert.match(fs.readFileSync(join(directory, 'LICENSE.chainlink'), 'utf8'), /SmartContract[^]*Permission is hereby/);
  }
});
