// The stand-in for GitHub against what is known of the real one, with the real git.
import { strict as assert } from 'node:assert';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Started } from '../started.mjs';
import { sampledTest } from '../../support/share.mjs';

const revision = (digit) => `package erin\n\nmarlowe: "${digit.repeat(40)}"\n`;
const base64 = (text) => Buffer.from(text).toString('base64');
const file = 'contents/revisions/erin/marlowe.cue';

/// GitHub with the repository iohk/ops: a file on the branch master, cloned to FOLDER/clone and pushed.
class GitHub extends Started {
  static async begin(t, told) {
    const github = Object.assign(new GitHub(), await Started.begin(t, 'github/github.mjs', told));
    const bare = join(github.folder, 'repositories/iohk/ops.git');
    await github.does(['git', 'init', '--quiet', '--bare', '--initial-branch=master', bare]);
    await github.does(['git', 'clone', '--quiet', 'https://github.com/iohk/ops', join(github.folder, 'clone')]);
    await github.commit('revisions/erin/marlowe.cue', revision('1'));
    await github.git('push --quiet origin master');
    return github;
  }

  async does(words) {
    const { code, out, error } = await this.run(words);
    assert.equal(code, 0, error);
    return out;
  }

  git(words) {
    return this.does(['git', '-C', join(this.folder, 'clone'), ...words.split(' ')]);
  }

  async commit(path, text) {
    const place = join(this.folder, 'clone', path);
    mkdirSync(join(place, '..'), { recursive: true });
    writeFileSync(place, text);
    await this.git(`add ${path}`);
    await this.git(`commit --quiet -m ${path}`);
  }

  /// [status, decoded answer]
  async ask(method, path, value, token = this.environment.GITHUB_TOKEN) {
    const headers = token ? { authorization: `Bearer ${token}` } : {};
    const body = value && JSON.stringify(value);
    const answer = await fetch(`${this.environment.GITHUB_API_URL}/repos/iohk/ops/${path}`, { method, headers, body });
    const text = await answer.text();
    return [answer.status, text && JSON.parse(text)];
  }
}

test('"GETs /repos/…/contents/…?ref=master (fields sha, content base64) … PUTs the same path"', async (t) => {
  const github = await GitHub.begin(t);
  const [status, { sha, content }] = await github.ask('GET', `${file}?ref=master`);
  assert.deepEqual([status, sha], [200, (await github.git('rev-parse master:revisions/erin/marlowe.cue')).trim()]);
  assert.match(content, /^.{60}\n.+\n$/);
  assert.equal(Buffer.from(content, 'base64').toString(), revision('1'));
  const bump = { message: 'erin: Bump marlowe', content: base64(revision('2')), branch: 'master' };
  const [, put] = await github.ask('PUT', file, { ...bump, sha });
  await github.git('pull --quiet');
  assert.equal((await github.git('rev-parse HEAD')).trim(), put.commit.sha);
  assert.equal(await github.git('show HEAD:revisions/erin/marlowe.cue'), revision('2'));
  assert.equal((await github.git('log -1 --format=%s')).trim(), bump.message);

  assert.deepEqual(await github.ask('PUT', file, { ...bump, sha }).then(([code, { message }]) => [code, message]), [
    409,
    `revisions/erin/marlowe.cue does not match ${sha}`,
  ]);
  const [code, { message }] = await github.ask('PUT', file, bump);
  assert.deepEqual([code, message], [422, 'Invalid request.\n\n"sha" wasn\'t supplied.']);
  assert.equal((await github.ask('PUT', file, { ...bump, branch: 'none' }))[0], 404);
  assert.equal((await github.ask('GET', 'contents/revisions/erin/none.cue'))[0], 404);
  assert.equal((await github.ask('PUT', 'contents/revisions/erin/none.cue', { ...bump, sha }))[0], 201);
  const [, names] = await github.ask('GET', 'contents/revisions/erin');
  assert.deepEqual(
    names.map(({ name }) => name),
    ['marlowe.cue', 'none.cue'],
  );
  const removed = await github.ask('DELETE', file, { message: 'gone', sha: put.content.sha });
  assert.deepEqual([removed[0], (await github.ask('GET', file))[0]], [200, 404]);
});

sampledTest('files that are written at once: one of them is "is at … but expected …"', async (t) => {
  const github = await GitHub.begin(t);
  const write = (i) => github.ask('PUT', `contents/${i}`, { message: 'm', content: base64(String(i)) });
  const answers = await Promise.all([1, 2, 3, 4].map(write));
  const late = answers.filter(([status]) => status === 409);
  for (const [, { message }] of late) assert.match(message, /^is at \w{40} but expected \w{40}$/);
  await github.git('pull --quiet');
  assert.equal((await github.git('ls-files')).split('\n').length - 2, 4 - late.length);
  assert.ok(late.length > 0 && late.length < 4);
});

sampledTest('a pull request from a pushed branch, until somebody merges it', async (t) => {
  const github = await GitHub.begin(t);
  const request = { title: 'erin', head: 'erin', base: 'master' };
  const refused = async () => {
    const [status, { errors }] = await github.ask('POST', 'pulls', request);
    return [status, errors[0].message ?? `${errors[0].field} ${errors[0].code}`];
  };
  assert.deepEqual(await refused(), [422, 'head invalid']);
  await github.git('push --quiet origin master:erin');
  assert.deepEqual(await refused(), [422, 'No commits between master and erin']);
  await github.git('checkout --quiet -b erin');
  await github.commit('revisions/erin/new.cue', revision('3'));
  await github.git('push --quiet origin erin');
  const [status, pull] = await github.ask('POST', 'pulls', request);
  assert.deepEqual([status, pull.number, pull.state, pull.merged], [201, 1, 'open', false]);
  assert.deepEqual(await refused(), [422, 'A pull request already exists for iohk:erin.']);
  const [, found] = await github.ask('GET', 'pulls?head=iohk:erin&state=all');
  assert.deepEqual(
    found.map(({ html_url }) => html_url),
    [pull.html_url],
  );

  const [, merged] = await github.ask('PUT', 'pulls/1/merge');
  assert.equal((await github.ask('PUT', 'pulls/1/merge'))[0], 405);
  const [, after] = await github.ask('GET', 'pulls/1');
  assert.deepEqual([after.state, after.merged, after.merge_commit_sha], ['closed', true, merged.sha]);
  await github.git('fetch --quiet');
  assert.equal(await github.git('show origin/master:revisions/erin/new.cue'), revision('3'));
});

sampledTest('a test may say when a pull request is merged, and that it cannot be', async (t) => {
  const github = await GitHub.begin(t, { merged_at_look: 2 });
  for (const branch of ['one', 'two']) {
    await github.git(`checkout --quiet -b ${branch} master`);
    await github.commit('same', branch);
    await github.git(`push --quiet origin ${branch}`);
    await github.ask('POST', 'pulls', { title: branch, head: branch, base: 'master' });
  }
  const looks = async (number) => {
    const states = [];
    for (let i = 0; i < 3; i++) states.push((await github.ask('GET', `pulls/${number}`))[1].state);
    return states.join(' ');
  };
  assert.equal(await looks(1), 'open closed closed');
  assert.equal(await looks(2), 'open open open');
  const [status, { message }] = await github.ask('PUT', 'pulls/2/merge');
  assert.deepEqual([status, message], [405, 'Pull Request is not mergeable']);
  assert.equal((await github.ask('PATCH', 'pulls/2', { state: 'closed' }))[1].state, 'closed');
});

sampledTest('a merged branch may be one new commit, and be deleted', async (t) => {
  const github = await GitHub.begin(t, { merge: 'squash', delete_branch: true });
  await github.git('checkout --quiet -b erin');
  await github.commit('revisions/erin/new.cue', revision('3'));
  await github.git('push --quiet origin erin');
  await github.ask('POST', 'pulls', { title: 'erin', head: 'erin', base: 'master' });
  const [status, { sha }] = await github.ask('PUT', 'pulls/1/merge');
  assert.equal(status, 200);
  await github.git('fetch --quiet --prune');
  assert.equal(await github.git('show origin/master:revisions/erin/new.cue'), revision('3'));
  assert.equal((await github.git(`rev-list --count ${sha}`)).trim(), '2');
  assert.equal((await github.git('branch --remotes --list origin/erin')).trim(), '');
  const [, pull] = await github.ask('GET', 'pulls/1');
  assert.deepEqual([pull.merged, pull.head.ref], [true, 'erin']);
});

sampledTest('tokens: 401 for a wrong one, 403 where it may only read, 404 where it sees nothing; the same for git', async (t) => {
  const github = await GitHub.begin(t);
  const { READING_TOKEN, STRANGERS_TOKEN, GITHUB_SERVER_URL: url } = github.environment;
  const change = { message: 'm', content: '' };
  const statuses = async (token) => [
    (await github.ask('GET', file, undefined, token))[0],
    (await github.ask('PUT', 'contents/new', change, token))[0],
  ];
  assert.deepEqual(await statuses('ghp_wrong'), [401, 401]);
  assert.deepEqual(await statuses(''), [404, 401]);
  assert.deepEqual(await statuses(READING_TOKEN), [200, 403]);
  assert.deepEqual(await statuses(STRANGERS_TOKEN), [404, 404]);

  const push = async (token) => {
    const remote = `${url.replace('//', `//x:${token}@`)}/iohk/ops.git`;
    return (await github.run(['git', '-C', join(github.folder, 'clone'), 'push', remote, 'master:other'])).error;
  };
  assert.match(await push(READING_TOKEN), /Permission to iohk\/ops.git denied.*error: 403/s);
  assert.match(await push(STRANGERS_TOKEN), /Repository not found/);
  assert.match(await push('wrong'), /Authentication failed/);
});

sampledTest('commits, their checks and the secrets of workflows are as a test says', async (t) => {
  const github = await GitHub.begin(t, { secrets: ['PLUTUS_OPS_GITHUB_TOKEN'], statuses: [{ state: 'success' }] });
  const [, { sha, commit }] = await github.ask('GET', 'commits/master');
  assert.deepEqual([sha, commit.message], [(await github.git('rev-parse HEAD')).trim(), 'revisions/erin/marlowe.cue']);
  assert.equal((await github.ask('GET', 'commits/none'))[0], 422);
  assert.equal((await github.ask('GET', `commits/${sha}/status`))[1].state, 'success');
  github.tell({
    statuses: [{ state: 'success' }, { state: 'error' }],
    check_runs: [{ name: 'deploy', status: 'queued' }],
  });
  assert.equal((await github.ask('GET', `commits/${sha}/status`))[1].state, 'failure');
  assert.equal((await github.ask('GET', `commits/${sha}/check-runs`))[1].check_runs[0].name, 'deploy');
  github.tell({ secrets: ['PLUTUS_OPS_GITHUB_TOKEN'] });
  const secret = async (token) =>
    (await github.ask('GET', 'actions/secrets/PLUTUS_OPS_GITHUB_TOKEN', undefined, token))[0];
  assert.deepEqual([await secret(), await secret(github.environment.READING_TOKEN)], [200, 403]);
  github.tell({});
  assert.equal(await secret(), 404);
});

sampledTest('requests are noted, and fail when a test wants it', async (t) => {
  const github = await GitHub.begin(t, {
    faults: [
      { request: 'PUT contents', after: true },
      { request: 'POST pulls', error: 'Server Error', status: 502 },
    ],
  });
  await assert.rejects(github.ask('PUT', 'contents/new', { message: 'm', content: '' }));
  assert.equal((await github.ask('GET', 'contents/new'))[0], 200);
  assert.equal((await github.ask('POST', 'pulls', {}))[0], 502);
  assert.match(github.read('requests'), /^PUT contents 201 lost \/repos\/iohk\/ops\/contents\/new$/m);
});

/// A draft for the tag v1.0 of iohk/ops, and what uploads a file to it: { github, draft, upload }.
async function beginDraft(t, told) {
  const github = await GitHub.begin(t, told);
  await github.git('tag v1.0');
  await github.git('push --quiet origin v1.0');
  const [status, draft] = await github.ask('POST', 'releases', { tag_name: 'v1.0', draft: true });
  assert.equal(status, 201);
  const upload = async (name, body) => {
    const headers = {
      authorization: `Bearer ${github.environment.GITHUB_TOKEN}`,
      'content-type': 'application/octet-stream',
    };
    const answer = await fetch(draft.upload_url.replace('{?name,label}', `?name=${name}`), {
      method: 'POST',
      headers,
      body,
    });
    return [answer.status, await answer.json()];
  };
  return { github, draft, upload };
}

sampledTest('a release is a draft that only writers see, until it is published; then everybody has its files', async (t) => {
  const { github, draft, upload } = await beginDraft(t);
  assert.match(draft.html_url, /\/iohk\/ops\/releases\/tag\/untagged-/);
  const [status, asset] = await upload('a%20b.txt', 'content');
  assert.deepEqual([status, asset.name, asset.state, asset.size], [201, 'a.b.txt', 'uploaded', 7]);
  assert.match(asset.digest, /^sha256:ed7002b439e9ac845f22357d822bac14/);
  const [twice, { errors }] = await upload('a%20b.txt', 'other');
  assert.deepEqual([twice, errors[0].code], [422, 'already_exists']);

  const { READING_TOKEN } = github.environment;
  const seen = async (token) => (await github.ask('GET', 'releases', undefined, token))[1].length;
  assert.deepEqual([await seen(), await seen(READING_TOKEN)], [1, 0]);
  assert.equal((await github.ask('GET', 'releases/tags/v1.0'))[0], 404);
  assert.equal((await github.ask('GET', 'releases/latest'))[0], 404);

  const [, published] = await github.ask('PATCH', `releases/${draft.id}`, { draft: false });
  assert.match(published.html_url, /\/iohk\/ops\/releases\/tag\/v1\.0$/);
  assert.equal((await github.ask('GET', 'releases/tags/v1.0', undefined, READING_TOKEN))[1].id, draft.id);
  assert.equal((await github.ask('GET', 'releases/latest'))[1].id, draft.id);
  assert.equal(await (await fetch(published.assets[0].browser_download_url)).text(), 'content');
  const [again, refused] = await github.ask('POST', 'releases', { tag_name: 'v1.0' });
  assert.deepEqual([again, refused.errors[0].code, refused.errors[0].field], [422, 'already_exists', 'tag_name']);
});

sampledTest('a published release makes its tag where there is none, and becomes the latest only if it is told to', async (t) => {
  const { github, draft } = await beginDraft(t);
  await github.ask('PATCH', `releases/${draft.id}`, { draft: false });
  await github.ask('POST', 'releases', { tag_name: 'v1.1-beta', prerelease: true });
  await github.ask('POST', 'releases', { tag_name: 'v0.9', make_latest: 'false' });
  assert.equal((await github.ask('GET', 'releases/latest'))[1].tag_name, 'v1.0');
  assert.match(await github.git('ls-remote --tags origin'), /refs\/tags\/v1\.1-beta/);
});

sampledTest('an upload that fails half-way leaves an empty file in the way of the next one', async (t) => {
  const fault = { request: 'POST assets', error: 'Bad Gateway', status: 502 };
  const { github, draft, upload } = await beginDraft(t, { faults: [fault] });
  assert.equal((await upload('a.txt', 'content'))[0], 502);
  const [, { assets }] = await github.ask('GET', `releases/${draft.id}`);
  assert.deepEqual([assets[0].state, assets[0].size], ['starter', 0]);
  assert.equal((await upload('a.txt', 'content'))[0], 422);
  assert.equal((await github.ask('DELETE', `releases/assets/${assets[0].id}`))[0], 204);
  assert.equal((await upload('a.txt', 'content'))[0], 201);

  github.tell({ immutable_releases: true });
  await github.ask('PATCH', `releases/${draft.id}`, { draft: false });
  assert.equal((await upload('b.txt', 'more'))[0], 422);
});

sampledTest('a draft loses its tag when an update omits tag_name', async (t) => {
  const { github, draft } = await beginDraft(t);
  const update = async (value) => (await github.ask('PATCH', `releases/${draft.id}`, value))[1].tag_name;
  assert.equal(await update({ body: 'notes', tag_name: 'v1.0' }), 'v1.0');
  assert.match(await update({ body: 'notes' }), /^untagged-/);
});
