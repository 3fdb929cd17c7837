// The times of schedules: the next one of a CronJob, and the one that a recipe reads. Needs no cluster.
import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { expectExit } from './manual_cluster.mjs';

const random = new Random(seed);
const between = (low, high) => low + random.below(high - low + 1);
const seconds = (text) => Date.parse(text) / 1000;

/** Each case starts with the expression, the zone and the time. An unknown result is 0. */
async function nextTimes(t, cases) {
  const project = new Project(t);
  cpSync(join(top, 'stdlib/cluster/cron.lua'), project.path('lib/cron.lua'));
  project.write('cases.json', JSON.stringify(cases));
  project.write('next.lua', `local cron, fs, json = require 'cron', require 'fs', require 'json'
step('next', function()
  local times = {}
  for i, case in ipairs(json.decode(fs.read 'cases.json')) do times[i] = cron.next(unpack(case)) or 0 end
  fs.write('times.json', json.encode(times))
end)`);
  await expectExit(project.runbook('run', 'next.lua'), 0);
  return JSON.parse(project.read('times.json'));
}

/** Returns the text of a field, and a predicate for its values. */
function randomField(low, high) {
  const first = between(low, high);
  const [last, step] = [between(first, high), between(2, 7)];
  return [
    ['*', () => true],
    [`${first}`, (n) => n === first],
    [`${first},${last}`, (n) => n === first || n === last],
    [`${first}-${last}`, (n) => n >= first && n <= last],
    [`*/${step}`, (n) => (n - low) % step === 0],
    [`${first}/${step}`, (n) => n >= first && (n - first) % step === 0],
    [`${first}-${last}/${step}`, (n) => n >= first && n <= last && (n - first) % step === 0],
  ][Math.max(0, between(-2, 6))];
}

function search(fields, after) {
  const [minute, hour, day, month, weekday] = fields.map(([, matches]) => matches);
  const needsBoth = fields[2][0] === '*' || fields[4][0] === '*';
  for (let time = after - (after % 60) + 60; time < after + 5 * 366 * 86400; time += 60) {
    const date = new Date(time * 1000);
    if (!minute(date.getUTCMinutes()) || !hour(date.getUTCHours()) || !month(date.getUTCMonth() + 1)) continue;
    if (day(date.getUTCDate()) + weekday(date.getUTCDay()) >= (needsBoth ? 2 : 1)) return time;
  }
  return 0;
}

test('the next time of a random expression is the first minute that matches', async (t) => {
  const cases = Array.from({ length: 100 }, () => {
    const fields = [[0, 59], [0, 23], [1, 31], [1, 12], [0, 6]].map((range) => randomField(...range));
    const after = between(1.7e9, 2e9);
    return [fields.map(([text]) => text).join(' '), 'UTC', after, search(fields, after)];
  });
  (await nextTimes(t, cases)).forEach((time, i) => assert.equal(time, cases[i][3], `seed ${seed}: ${cases[i]}`));
});

test('the next time follows names, macros and clock changes, and is otherwise unknown', async (t) => {
  if (!existsSync('/usr/share/zoneinfo/Europe/Berlin')) return t.skip('tzdata is not installed');
  const cases = [
    ['0 0 ? FEB mon-Wed', 'UTC', '2024-01-01T00:00Z', '2024-02-05T00:00Z'],
    ['@daily', 'Asia/Kolkata', '2024-01-01T18:30Z', '2024-01-02T18:30Z'],
    ['30 2 * * *', 'Europe/Berlin', '2024-03-30T12:00Z', '2024-04-01T00:30Z'],
    ['30 2 * * *', 'Europe/Berlin', '2024-10-27T00:30Z', '2024-10-27T01:30Z'],
    ['0 9 1 7 *', 'America/New_York', '2024-01-01T00:00Z', '2024-07-01T13:00Z'],
    ['*/10 * * * * * *', 'UTC', '2024-01-01T23:59:50Z', '2024-01-02T00:00:00Z'],
    ['15 0 3 * * * *', 'Europe/Berlin', '2024-03-31T00:59:30Z', '2024-03-31T01:00:15Z'],
    ['0 0 * January 7 2026', 'UTC', '2024-01-01T00:00Z', '2026-01-04T00:00Z'],
    ...['@every 1h', '0 0 L * *', '0 0 30 2 *', '*/0 * * * *'].map((cron) => [cron, 'UTC', '2024-01-01T00:00Z']),
    ['@daily', 'Nowhere/Else', '2024-01-01T00:00Z'],
  ].map(([cron, zone, after, next]) => [cron, zone, seconds(after), next ? seconds(next) : 0]);
  assert.deepEqual(await nextTimes(t, cases), cases.map((entry) => entry[3]));
});

const DAILY = `local function day() return require('time').format(scheduled_time() or 0, '%F') end
recipe { params = { db = param.string { default = 'a' } }, lock = function() return day() end }
gate 'go'
output { day = day() }`;

test('a recipe reads its scheduled time in its lock function, after a resume, and in a test', async (t) => {
  const project = new Project(t);
  project.write('r.lua', DAILY);
  await expectExit(project.runbook('run', 'r.lua', '--once-for', '2030-01-02T02:30:00Z'), 10);
  await expectExit(project.runbook('run', 'r.lua', '--once-for', '2030-01-02T09:00:00Z', '--fresh'), 12, /lock "2030-01-02"/);
  await expectExit(project.runbook('resume', '--approve', 'go'), 0, /day\W+2030-01-02/);
  await expectExit(project.runbook('run', 'r.lua', '--once-for', 'XYZ', '--approve', 'go'), 0, /day\W+1970-01-01/);
  project.write('r_test.lua', `local test = require 'test'
test('day', function()
  test.equal(test.run('r.lua', { scheduled_time = '2031-05-06', answers = { go = true } }).outputs.day, '2031-05-06')
end)`);
  await expectExit(project.runbook('test', 'r_test.lua'), 0);
});

test('in a local store, a newer run supersedes one whose --once-for value looks like a tick', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "gate 'go'");
  await expectExit(project.runbook('run', 'r.lua', '--once-for', '2030-01-01T00:00:00Z a'), 10);
  await expectExit(project.runbook('run', 'r.lua', '--once-for', '2030-01-02T00:00:00Z b', '--fresh', '--approve', 'go'), 0);
  await expectExit(project.runbook('run', 'r.lua', '--approve', 'go'), 0);
});

test('after --cancel-on-failure, @failed shows the run, and resume prints how to repeat it', async (t) => {
  const project = new Project(t);
  project.write('runbook.yaml', 'version: 1\nprofiles: { night: { params: { db: b } } }');
  project.write('r.lua', `recipe { params = { db = param.string { default = 'a' } } } step('s', function() fail 'disk full' end)`);
  await expectExit(project.runbook('run', 'r.lua', '--profile', 'night', '-p', 'db=a', '--once-for', 'monday', '--cancel-on-failure'), 1);
  await expectExit(project.runbook('status', '@failed'), 0, /disk full/);
  await expectExit(project.runbook('runs', '--failed'), 0, /it failed .*: s: RB\d+ disk full/);
  await expectExit(project.runbook('undo', '@failed'), 2, /no failed runs/);
  await expectExit(project.runbook('resume'), 2, /runbook run r.lua -p db=a --fresh --once-for monday --profile night/);
  await expectExit(project.runbook('schedule', 'list'), 2, /RB3701/);
});
