// Sends random secrets through shell traces, files, an env file, URLs and a commit, locally and over a real sshd. Needs root.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { startHost } from '../modules/ssh/planning.mjs';
import { Project } from '../support/project.mjs';
import { Random, seed } from '../support/random.mjs';

const QUOTES = ["'", '"', '`', '$', '\\', '\\n', '%41', '&lt;', ' ', '!'];
const NON_ASCII = ['ä', 'ß', '€', '密', '😀', '\u00a0', '\u0085', '\u200b'];
const CONTROLS = ['\n', '\r\n', '\t', '\x1b', '\x01'];

/** Returns a value with one character of each list, between words that survive every quoting and so reveal a leak. */
function generate(random, ...lists) {
  const word = () => `Zq${random.sample([...'ghijkmnpqrstuvwxyz'], 8).join('')}`;
  return random.sample(lists).reduce((text, list) => text + random.pick(...list) + word(), word());
}

const SCRIPT = `set -x
test -n "$PW" && test -n "$URL"
copy=$PW
printf '%s\\n' "$PW" "\${PW@Q}" "$(printf %q "$PW")"
export -p
set
printf %s "$PW" | sha256sum >digest-$NAME`;

const RECIPE = `local p = recipe { env_file = 'run.env', params = { pw = param.secret { env = 'PW' }, url = param.string { env = 'DATABASE_URL' } } }
secret('token', { env = 'FILE_TOKEN' })
local fs, git, process = require 'fs', require 'git', require 'process'
local host = require('ssh').host 'server'
local function options(name, more)
  more.env = { PW = p.pw, URL = p.url, LC_ALL = env 'LC_ALL', NAME = name }
  return more
end
local script = [[${SCRIPT}]]
step('local', function() return process.sh(options('local', { script })).stderr end)
step('env file', function() return process.sh('set -x; printf %s "$FILE_TOKEN$FILE_URL$INHERITED_URL" | sha256sum >file-digest').stderr end)
step('remote', function() return host:sh(script, options('once', {})).stderr end)
step('idempotent', function() return host:sh(script, options('idempotent', { idempotent = true })).stdout end)
step('files', function()
  fs.write('work/app.env', 'PASSWORD=' .. p.pw)
  host:write('app.env', 'PASSWORD=' .. p.pw)
end)
step('publish', function()
  git.commit('Release', { folder = 'work' })
  git.push { folder = 'work' }
end)`;

for (const locale of ['C', 'C.UTF-8']) {
  test(`no secret leaks in the locale ${locale}`, async (t) => {
    const project = new Project(t, { LANG: locale, LC_ALL: locale });
    await startHost(project);
    project.write('.gitconfig', '[user]\nname = Ada\nemail = ada@example.com\n');
    project.write('r.lua', RECIPE);
    await project.sh(`git init -q --bare -b main origin.git; git clone -q origin.git work
      git -C work commit -q --allow-empty -m Start; git -C work push -q origin HEAD`);
    const random = new Random(seed, 'leaks', locale);
    for (const lists of [[NON_ASCII], [QUOTES, QUOTES, NON_ASCII], [QUOTES, NON_ASCII, CONTROLS, ['\n']]]) {
      const PW = generate(random, ...lists);
      const DATABASE_URL = `postgres://app:${generate(random, ["'", '"', '$', '%40', '!'], NON_ASCII)}@db/shop`;
      const [FILE_URL, INHERITED_URL] = ['file', 'shell'].map((user) => `amqp://${user}:${generate(random, ['"', '$', '%40', '!'], NON_ASCII)}@mq`);
      const FILE_TOKEN = generate(random, ['"', '`', '$', '\\', ' '], NON_ASCII, ['\n']);
      project.write('run.env', `FILE_TOKEN='${FILE_TOKEN}'\nFILE_URL='${FILE_URL}'\n`, 0o600);
      Object.assign(project.env, { PW, DATABASE_URL, INHERITED_URL });
      const context = `seed ${seed}: ${JSON.stringify([PW, DATABASE_URL, FILE_TOKEN, FILE_URL, INHERITED_URL])}`;
      await project.sh('rm -f work/app.env home/app.env');

      const { code, output } = await project.runbook('run', '--fresh', 'r.lua');
      const [status, logs, report] = await Promise.all([['status', '--output', 'json'], ['logs'], ['report', '--file', '-']]
        .map(([command, ...flags]) => project.exits(0, command, '@last', ...flags)));
      assert.deepEqual([output, status, logs, report].join('\n').match(/.{0,80}Zq[g-z]{8}.{0,80}/g), null, context);
      assert.match(logs, /declare -x PW=.*\[secret pw/, context);
      assert.equal(code, 1, output);
      assert.match(output.replace(/\s+/g, ' '), /would publish a secret in app.env/, context);

      // The journal and the logs are searched whatever their mode; other files only if they are world-readable.
      const search = "-type f -exec grep -laE 'Zq[g-z]{8}' {} +";
      assert.equal(await project.sh(`find .runbook/state.db* .runbook/runs/*/logs ${search} || :
        find . -perm -004 ${search} || :`), '', context);
      assert.equal(await project.sh('git -C origin.git log --all --format=%s'), 'Start');
      for (const file of ['work/app.env', 'home/app.env']) assert.equal(project.read(file), `PASSWORD=${PW}`, context);
      assert.equal(project.read('file-digest').slice(0, 64), createHash('sha256').update(FILE_TOKEN + FILE_URL + INHERITED_URL).digest('hex'), context);
      await project.sh('for file in digest-* home/digest-*; do printf %s "$PW" | sha256sum | cmp - $file; done');
    }
  });
}
