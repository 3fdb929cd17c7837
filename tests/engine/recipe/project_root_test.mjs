// The project root of a checkout below another .runbook. With --released, a released version writes the outer store.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const earlier = process.argv.includes('--released') ? releasedProgram : runbook;
const STOP = /RB1242:? +commands would run in the project root [^]*?(mkdir -p \S+)[^]*without the existing runs and deployments[^]*(mkdir -p \S+)/;
const PAY = `step('pay', function() require('process').sh 'echo paid >>ledger' end)`;

/** A home directory in which a recipe has run, with the checkout `shop`. */
class Home extends Project {
  static async create(t) {
    const home = new Home(t);
    home.write('hello.lua', "step('hello', function() end)");
    home.write('shop/pay.lua', PAY);
    await home.sh(`git init -q shop && ${earlier} run hello.lua`);
    return home;
  }

  async inShop(expected, args, program = runbook) {
    const { code, output } = await this.start('env', '-C', 'shop', program, ...args.split(' ')).ended;
    assert.equal(code, expected, output);
    return output;
  }

  terminal(...args) {
    const shop = { root: this.path('shop'), env: this.env, path: this.path.bind(this), defer: this.defer.bind(this) };
    return new TerminalRun(shop, args, args.includes('-o') ? null : 'plain');
  }
}

for (const place of ['home', 'world-writable']) {
  test(`an unrelated store in a ${place} directory is not the root of a checkout`, async (t) => {
    const home = await Home.create(t);
    if (place !== 'home') {
      await home.sh('chmod 777 .');
      home.env.HOME = home.path('elsewhere');
    }
    assert.doesNotMatch(await home.inShop(0, 'run pay.lua'), /warning|Project root/);
    assert.deepEqual([home.read('ledger'), home.read('shop/ledger')], ['', 'paid\n']);
    const [id] = /\w{4}-\w+-\w+/.exec(await home.exits(0, 'runs'));
    const [option] = /--state \S+\.runbook/.exec(await home.inShop(2, `status ${id}`));
    assert.match(await home.inShop(0, `status ${id} ${option}`), /hello/);
  });
}

for (const [reason, script] of Object.entries({
  'a runbook.yaml': 'echo "version: 1" >runbook.yaml',
  'project state': `echo "step('s', function() require('state').put('k', 1) end)" >s.lua; ${earlier} run s.lua`,
  'an unfinished run': `echo "gate 'g'" >g.lua; ! ${earlier} run g.lua`,
  'a --once-for value': `${earlier} run hello.lua --once-for monday`,
  'a pruned --once-for value': `${earlier} run hello.lua --once-for monday; ${earlier} run hello.lua; ${earlier} prune --keep 1 --yes`,
  'a run of its recipe': `cp hello.lua shop; ${earlier} run shop/hello.lua`,
  "a run of another checkout's recipe": `git init -q blue; cp hello.lua blue; ${earlier} run blue/hello.lua --state .runbook`,
  'only an empty directory': 'rm -r .runbook; mkdir .runbook',
  'a run from before its rename': `mv shop old; cp hello.lua old; ${earlier} run old/hello.lua; mv old shop`,
  'runs in another store': `rm -r .runbook/*; ${earlier} run hello.lua --state other`,
})) {
  test(`a checkout keeps an outer root that has ${reason}`, async (t) => {
    const home = await Home.create(t);
    await home.sh(script);
    await home.sh(STOP.exec(await home.inShop(12, 'run pay.lua'))[1]);
    await home.inShop(0, 'run pay.lua');
    assert.deepEqual([home.read('ledger'), home.exists('shop/.runbook')], ['paid\n', false]);
  });
}

test('a recipe of the home directory keeps its root when it is started in a checkout', async (t) => {
  const home = await Home.create(t);
  home.write('recipes/bill.lua', PAY);
  for (const name of ['../recipes/bill.lua', 'bill']) await home.inShop(0, `run ${name}`);
  assert.match(await home.inShop(0, 'status'), /bill/);
  assert.deepEqual([home.lines('ledger'), home.exists('shop/.runbook')], [['paid', 'paid'], false]);
});

test('a damaged outer store does not count as empty', async (t) => {
  const home = await Home.create(t);
  await home.sh('rm .runbook/state.db*');
  assert.match(await home.inShop(12, 'run pay.lua'), /state.db is missing/);
});

test('a run in an outer store resumes in the same working directory', async (t) => {
  const home = await Home.create(t);
  home.write('shop/pay.lua', `${PAY} gate 'go' step('ship', function() require('process').sh 'pwd >>ledger' end)`);
  await home.inShop(10, 'run pay.lua --state ../.runbook', earlier);
  for (const command of ['resume --dry-run', 'resume --approve go']) {
    assert.ok((await home.inShop(0, command)).includes(`Project root: ${home.root}\n`));
  }
  assert.deepEqual(home.lines('ledger'), ['paid', home.root]);
});

test('an unattended run in a worktree stops, and each remedy works', async (t) => {
  const home = await Home.create(t);
  home.env.HOME = home.path('elsewhere');
  await home.sh(`rm -rf shop; git init -q; git -c user.name=a -c user.email=a@b commit -qm a --allow-empty; git worktree add -q shop`);
  home.write('shop/pay.lua', PAY);
  for (const args of ['plan pay.lua -o markdown', 'run pay.lua -o quiet', 'run pay.lua --continue']) assert.match(await home.inShop(12, args), STOP);
  const output = await home.inShop(12, 'run pay.lua');
  assert.equal(home.read('ledger'), '');
  assert.match(await home.inShop(0, 'doctor pay.lua'), /commands run in the project root/);
  assert.doesNotMatch(await home.exits(0, 'run', 'shop/pay.lua'), /root/);
  for (const args of ['../hello.lua', 'pay.lua --state ../.runbook/']) assert.doesNotMatch(await home.inShop(0, `run ${args}`), /warning/);
  await home.sh(STOP.exec(output)[2]);
  assert.doesNotMatch(await home.inShop(0, 'run pay.lua'), /warning/);
  assert.equal(home.read('shop/ledger'), 'paid\n');
});

test('a subdirectory of an ordinary project causes no warning', async (t) => {
  const home = await Home.create(t);
  home.env.HOME = home.path('elsewhere');
  await home.sh('rm -rf shop/.git');
  assert.doesNotMatch(await home.inShop(0, 'run pay.lua'), /warning/);
});

for (const [answer, ledger] of [['1', 'ledger'], ['2', 'shop/ledger']]) {
  test(`a terminal asks once below a home directory without Git: answer ${answer}`, async (t) => {
    const home = await Home.create(t);
    await home.sh('rm -rf shop/.git');
    for (const [key, code] of [['q', 12], [answer, 0]]) {
      const terminal = home.terminal('run', 'pay.lua');
      assert.match(await terminal.expect('[q]uit:'), /starts without the existing runs and deployments/);
      terminal.press(key, 'Enter');
      await terminal.exits(code);
    }
    assert.doesNotMatch(await home.terminal('run', 'pay.lua').expect('exit 0.'), /warning|Which/);
    assert.deepEqual(home.lines(ledger), ['paid', 'paid']);
  });
}

test("a job's pseudo-terminal is not asked with quiet or JSON output", async (t) => {
  const home = await Home.create(t);
  await home.sh('rm -rf shop/.git');
  for (const format of ['quiet', 'json']) await home.terminal('run', 'pay.lua', '-o', format).exits(12);
  assert.deepEqual(home.lines('ledger'), []);
});

test('every session reports an ignored runbook.yaml', async (t) => {
  const project = new Project(t);
  project.write('pay.lua', PAY.replace('ledger', 'ledger; false'));
  project.write('runbook.yaml', 'project: shop\n');
  for (const args of [['run', 'pay.lua'], ['resume'], ['run', 'pay.lua', '--continue']]) {
    assert.match((await project.runbook(...args)).output, /runbook.yaml is ignored: .*"version: 1"/);
  }
});

test('a mistake in runbook.yaml does not block a resume', async (t) => {
  for (const line of ['profils: {}', 'web: [']) {
    const project = new Project(t);
    project.write('r.lua', "gate 'go'");
    await project.exits(10, 'run', 'r.lua');
    project.write('runbook.yaml', `version: 1\n${line}\n`);
    await project.exits(0, 'resume', '--approve', 'go');
  }
});

test('a repository in the home directory covers only the directories that it tracks', async (t) => {
  const home = await Home.create(t);
  await home.sh('rm -rf shop/.git; git init -q; git add hello.lua');
  assert.match(await home.inShop(12, 'run pay.lua'), STOP);
  await home.sh('git add shop');
  assert.doesNotMatch(await home.inShop(0, 'run pay.lua'), /warning/);
});
