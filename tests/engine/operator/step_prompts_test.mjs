// The prompts of --step and of gates, in a real terminal.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

function projectWith(t, recipe, env) {
  const project = new Project(t, env);
  project.install('note', 'echo "$1" >>effects');
  project.write('r.lua', `local fs, process = require 'fs', require 'process'\n${recipe}`);
  return project;
}

const step = (project, ...args) => new TerminalRun(project, [...args, '--step']);

describe('prompts', { concurrency: 3 }, () => {
  test('side effects prompt; reads and recorded calls do not; quit and Ctrl-C leave a resumable run', async (t) => {
    const project = projectWith(t, `step('work', function()
      process.run { 'true', reads = true }
      process.run { 'note', 'one' }
      process.run { 'note', 'two' }
      fs.write('file', 'text')
    end)`);
    let run = step(project, 'run', 'r.lua');
    await run.answer(/next: work/, 'y');
    await run.answer(/next call in work:\s+note one/, 'yes');
    await run.answer(/note two/, 'q');
    await run.exits(130);
    assert.deepEqual(project.lines('effects'), ['one']);

    run = step(project, 'resume');
    await run.answer(/next: work/, 'y');
    assert.match(await run.expect('your choice:'), /note two/);
    run.press('C-c');
    await run.exits(130);

    run = step(project, 'resume');
    await run.answer(/next: work/, 'y');
    await run.answer(/note two/, 'y');
    await run.answer(/write file/, 'y');
    await run.exits(0);
    assert.deepEqual(project.lines('effects'), ['one', 'two']);
  });

  test('a step with an interrupted nested call cannot be skipped, so that is not offered', async (t) => {
    const project = projectWith(t, `step('outer', function()
      step('inner', { probe = function() return outcome.not_done() end }, function() process.sh 'if mkdir killed; then kill -9 $PPID; fi' end)
    end)
    step('last', function() end)`);
    await project.exits(null, 'run', 'r.lua');
    const run = step(project, 'resume');
    assert.doesNotMatch(await run.answer(/next: outer /, 'y'), /s\[k\]ip/);
    await run.answer(/next: outer\/inner[^]*s\[k\]ip/, '!');
    await run.exits(0);
  });

  test('after "only steps", calls no longer prompt, but steps do', async (t) => {
    const project = projectWith(t, `for _, name in ipairs { 'a', 'b' } do
      step(name, function() process.run { 'note', name .. 1 } process.run { 'note', name .. 2 } end) end`);
    const run = step(project, 'run', 'r.lua');
    await run.answer(/next: a/, 'y');
    await run.answer(/note a1[^]*ask only before steps/, 'l');
    await run.expect('next: b');
    assert.deepEqual(project.lines('effects'), ['a1', 'a2']);
    await run.answer(/run this step/, 'y');
    await run.exits(0);
    assert.deepEqual(project.lines('effects'), ['a1', 'a2', 'b1', 'b2']);
  });

  for (const output of ['plain', 'tree']) {
    test(`a second key shows that the ${output} prompt waits for Enter`, async (t) => {
      const run = new TerminalRun(projectWith(t, "gate 'go'"), ['run', 'r.lua'], output);
      await run.expect('your choice:');
      run.press('ap');
      await run.shows(/choice: ap {2}\(press Enter\)/);
      run.press('prove', 'Enter');
      await run.shows(/exit 0\./);
      assert.doesNotMatch(run.screen, /Enter/);
    });
  }

  test('! stays in effect after an unknown outcome is resolved', async (t) => {
    const project = projectWith(t, `step('a', function() process.sh 'kill -9 $$' end) step('b', function() process.run { 'note', 'b' } end)`);
    const run = step(project, 'run', 'r.lua');
    await run.answer(/next: a/, '!');
    await run.answer(/outcome of a is unknown/, 'y');
    await run.expect('result as JSON');
    run.press('Enter');
    await run.exits(0);
    assert.deepEqual(project.lines('effects'), ['b']);
  });

  test('the question for a decoded result rejects the output alone, and shows a form that works', async (t) => {
    const project = projectWith(t, `step('a', function()
      process.run { 'note', process.sh { 'kill -9 $$', decode = 'json' }.value.hash }
    end)`);
    const run = new TerminalRun(project, ['run', 'r.lua']);
    await run.answer(/outcome of a is unknown/, 'y');
    const [form] = (await run.expect('result as JSON')).match(/\{.*OUTPUT\}/);
    run.press('{"hash":"1f3c"}', 'Enter');
    await run.shows(/needs the field "value"[^]*result as JSON/);
    run.press(form.replace('OUTPUT', '{"hash":"1f3c"}'), 'Enter');
    await run.exits(0);
    assert.deepEqual(project.lines('effects'), ['1f3c']);
  });

  test("the question for the result of a request with decode does not show a command's form", async (t) => {
    const server = createServer((request) => request.socket.destroy()).listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    const project = projectWith(t, `step('a', function()
      require('http').post { url = 'http://127.0.0.1:${server.address().port}/', decode = 'json' }
    end)`);
    const run = new TerminalRun(project, ['run', 'r.lua']);
    await run.answer(/outcome of a is unknown/, 'y');
    assert.doesNotMatch(await run.expect('result as JSON'), /OUTPUT/);
    run.press('Enter');
    await run.exits(0);
  });

  test('t confirms one step and ! all steps, but neither answers a gate', async (t) => {
    const project = projectWith(t, `
      step('a', function() process.run { 'note', 'a1' } process.run { 'note', 'a2' } end)
      step('b', function() process.run { 'note', 'b1' } process.run { 'note', 'b2' } end)
      gate('go')
      step('c', function() process.run { 'note', 'c' } end)`);
    const run = step(project, 'run', 'r.lua');
    await run.answer(/next: a/, 'a');
    await run.expect('a is not a valid choice');
    run.press('y', 'Enter');
    await run.answer(/note a1/, 't');
    await run.answer(/next: b/, 'y');
    await run.expect('your choice:');
    run.press('all', 'Enter', 'a', 'Enter', 'a', 'Enter'); // the type-ahead must not approve the gate
    await run.answer(/go is waiting/, '!');
    await run.expect('! is not a valid choice');
    for (const wrong of ['y', 'n', 'abort', 'all', 'a a', 'ä']) {
      run.press(wrong, 'Enter');
      await run.expect(`${wrong} is not a valid choice. a, d or x:`);
    }
    assert.deepEqual(project.lines('effects'), ['a1', 'a2', 'b1', 'b2']);
    run.press(' Approve ', 'Enter');
    await run.exits(0);
    assert.equal(project.lines('effects').at(-1), 'c');
  });

  test('a slowly typed word is one answer', async (t) => {
    const project = projectWith(t, `pcall(gate, 'first') gate('second')`);
    const run = new TerminalRun(project, ['run', 'r.lua']);
    await run.expect('your choice:');
    for (const key of ['d', 'e', 'n', 'y', 'Enter']) {
      run.press(key);
      await sleep(50);
    }
    await run.expect('reason (optional):');
    run.press('Enter');
    assert.match(await run.expect('your choice:'), /second is waiting/);
    run.press('x'); // a single key needs no Enter
    await run.exits(10);
  });

  test('items take turns, and quit lets a call in flight finish', async (t) => {
    const project = projectWith(t, `each('hosts', { 'a', 'b' }, { jobs = 2 }, function(host)
      process.run { 'slow', host }
      process.run { 'note', 'after ' .. host }
    end)`);
    project.install('slow', 'touch begun; until [ -e go ]; do sleep 0.05; done; note "$1"');
    const run = step(project, 'run', 'r.lua');
    const waiting = [];
    for (let calls = 0; calls < 2; ) {
      const prompt = await run.expect('your choice:');
      const host = /next call in hosts\/(.):\s+slow \1/.exec(prompt)?.[1];
      if (host) calls = waiting.push(host);
      if (calls === 2) await waitUntil(() => project.exists('begun'), { describe: () => run.screen.trimEnd() });
      run.press(host ? ['t', 'q'][calls - 1] : 'y', 'Enter');
    }
    await run.expect(`stopping when the calls in hosts/${waiting[0]} have finished`);
    project.write('go', '');
    await run.exits(130);
    assert.deepEqual(project.lines('effects'), [waiting[0]]);
    const resumed = await project.runbook('resume');
    assert.equal(resumed.code, 0, resumed.output);
    assert.deepEqual(project.lines('effects').sort(), ['a', 'after a', 'after b', 'b']);
  });

  test('secrets are masked; the calls of a called recipe and of finally prompt', async (t) => {
    const project = projectWith(t, `
      local p = recipe { params = { token = param.secret { env = 'TOKEN' } } }
      finally(function() process.run { 'note', 'tidy' } end)
      step('save', function() fs.write('key-' .. p.token, 'x') end)
      run_recipe('child')`, { TOKEN: 'hunter2-hunter2' });
    project.write('child.lua', `step('inner', function() require('process').run { 'note', 'child' } end)`);
    let run = step(project, 'run', 'r.lua');
    await run.answer(/next: save/, 'y');
    assert.doesNotMatch(await run.answer(/write .*key-/, 'y'), /hunter2|rbsecret/);
    await run.answer(/next: child\/inner/, 'y');
    await run.answer(/next call in child\/inner:\s+note child/, 'y');
    await run.answer(/next call in finally\/1:\s+note tidy/, 'q');
    await run.exits(130);
    run = step(project, 'resume');
    await run.answer(/note tidy/, 'y');
    await run.exits(0);
    assert.deepEqual(project.lines('effects'), ['child', 'tidy']);
  });

  test('time at a prompt does not count toward a timeout, but the time after it does', async (t) => {
    const project = projectWith(t, `step('outer', { timeout = '5s' }, function()
      step('inner', { timeout = '5s' }, function() process.run { 'note', 'one' } end)
      process.run { 'sleep', '60', reads = true }
    end)`);
    const run = step(project, 'run', 'r.lua');
    await run.answer(/next: outer/, 'y');
    await run.answer(/next: outer\/inner/, 'y');
    await run.expect('your choice:');
    await sleep(5500);
    run.press('y', 'Enter');
    await run.expect('outer did not finish within 5.0s');
    assert.deepEqual(project.lines('effects'), ['one']);
  });

  test('a function in Lua prompts once for each call, under its own name', async (t) => {
    const project = projectWith(t, `local git = require 'git'
      step('tag', function()
        git.run { 'tag', 'v1' }
        git.run { 'tag', 'v2' }
        process.run { 'note', 'tagged' }
      end)`);
    await project.sh('git init -q; git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m first');
    const run = step(project, 'run', 'r.lua');
    await run.answer(/next: tag/, 'y');
    await run.answer(/git\.run .*"v1"/, 'y');
    await run.answer(/git\.run .*"v2"/, 'y');
    await run.answer(/note tagged/, 'y');
    await run.exits(0);
  });

  test('--until treats a tolerated item as finished', async (t) => {
    const project = projectWith(t, `
      each('hosts', { 'a', 'b', 'c' }, { max_failures = 1 }, function(host)
        if host == 'b' then fail 'down' end
      end)
      gate('go')
      step('later', function() process.run { 'note', 'later' } end)`);
    assert.equal((await project.runbook('run', 'r.lua')).code, 10);
    const { output } = await project.runbook('resume', '--until', 'hosts/b', '--approve', 'go');
    assert.match(output, /stopped after hosts\/b/);
    assert.deepEqual(project.lines('effects'), []);
  });
});
