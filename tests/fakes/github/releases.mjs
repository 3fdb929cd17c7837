// Releases and their files: they live as long as the program. Written from GitHub's documentation of its REST API.
import { createHash } from 'node:crypto';

import { told } from '../stand_in.mjs';
import { answer, invalid, notFound, refusal } from './answers.mjs';

const all = []; // { repository, id, tag_name, draft, prerelease, assets, … }
const ids = { release: 0, asset: 0 };
let latest; // the release that somebody has made the latest

const isOf = (repository) => (release) => release.repository === repository.name;
const find = (repository, id) => all.filter(isOf(repository)).find((release) => release.id === Number(id));

function describeAsset({ bytes, ...asset }, release, url) {
  const size = bytes.length;
  const digest = asset.state === 'uploaded' ? `sha256:${createHash('sha256').update(bytes).digest('hex')}` : null;
  const folder = `${url.origin}/${release.repository}/releases/download/${pageOf(release)}`;
  return { ...asset, size, digest, browser_download_url: `${folder}/${asset.name}` };
}

/// A draft has no page by its tag.
const pageOf = ({ draft, id, tag_name }) => (draft ? `untagged-${id}` : tag_name);

function describe({ repository, ...release }, url) {
  const page = `${url.origin}/${repository}/releases/tag/${pageOf({ repository, ...release })}`;
  const upload_url = `${url.origin}/repos/${repository}/releases/${release.id}/assets{?name,label}`;
  const assets = release.assets.map((asset) => describeAsset(asset, { repository, ...release }, url));
  return { ...release, assets, html_url: page, upload_url };
}

/// Only who may write sees drafts.
const visible = (repository, { right }) =>
  all.filter(isOf(repository)).filter(({ draft }) => !draft || right === 'write');

/// The newest commit first, however late its release was made.
export function list(repository, asked) {
  const { per_page = 30, page = 1 } = Object.fromEntries(asked.url.searchParams);
  const sorted = visible(repository, asked).sort((a, b) => b.created_at.localeCompare(a.created_at) || b.id - a.id);
  const part = sorted.slice((page - 1) * per_page, page * per_page);
  return answer(
    200,
    part.map((release) => describe(release, asked.url)),
  );
}

const one = (release, { url }) => (release ? answer(200, describe(release, url)) : notFound());

export const read = (repository, asked, id) =>
  one(
    visible(repository, asked).find((release) => release.id === Number(id)),
    asked,
  );

/// Published ones only.
export const readByTag = (repository, asked, tag) =>
  one(
    all.filter(isOf(repository)).find(({ draft, tag_name }) => !draft && tag_name === tag),
    asked,
  );

export const readLatest = (repository, asked) =>
  one(latest?.repository === repository.name ? latest : undefined, asked);

/// Gives a release new fields, or returns what is wrong with them. Published, it makes its tag if there is none.
async function change(repository, release, value) {
  const { make_latest = 'true', ...fields } = value;
  const next = { ...release, ...fields };
  const wrong = (error) => invalid('Release', error);
  if (!next.tag_name) return wrong({ code: 'missing_field', field: 'tag_name' });
  const isSame = (other) => other.id !== release.id && !other.draft && other.tag_name === next.tag_name;
  if (!next.draft && all.filter(isOf(repository)).some(isSame)) {
    return wrong({ code: 'already_exists', field: 'tag_name' });
  }
  const tag = await repository.commit(`refs/tags/${next.tag_name}`);
  const commit = tag ?? (await repository.commit(next.target_commitish));
  if (!commit) return wrong({ code: 'invalid', field: 'target_commitish' });
  if (!next.draft && !tag) await repository.git(['update-ref', `refs/tags/${next.tag_name}`, commit]);
  const isPublished = !next.draft && !release.published_at;
  if (isPublished) next.published_at = new Date().toISOString();
  next.created_at = new Date(await repository.git(['log', '-1', '--format=%cI', commit])).toISOString();
  Object.assign(release, next);
  const mayBeLatest = !release.draft && !release.prerelease;
  if (mayBeLatest && (value.make_latest || isPublished) && String(make_latest) !== 'false') latest = release;
  return undefined;
}

export async function create(repository, { url, value }) {
  const release = {
    repository: repository.name,
    id: ids.release + 1,
    target_commitish: await repository.defaultBranch(),
    name: null,
    body: null,
    draft: false,
    prerelease: false,
    published_at: null,
    assets: [],
  };
  const wrong = await change(repository, release, value);
  if (wrong) return wrong;
  ids.release++;
  all.push(release);
  return answer(201, describe(release, url));
}

export async function update(repository, asked, id) {
  const release = find(repository, id);
  const losesTag = release?.draft && asked.value.draft !== false && !asked.value.tag_name; // undocumented
  const value = losesTag ? { ...asked.value, tag_name: `untagged-${release.id}` } : asked.value;
  return (release && (await change(repository, release, value))) ?? one(release, asked);
}

export function remove(repository, _, id) {
  const release = find(repository, id);
  if (!release) return notFound();
  all.splice(all.indexOf(release), 1);
  return answer(204);
}

/// Whether its files are as they are for good: published ones, in a repository that wants it so.
const isImmutable = ({ draft }) => !draft && told().immutable_releases === true;

/// Takes a file. GitHub renames what is not made of letters, digits, dots, dashes and underscores.
export function upload(repository, { url, headers, body }, id, state = 'uploaded') {
  const release = find(repository, id);
  if (!release) return notFound();
  const given = url.searchParams.get('name');
  if (!given || !headers['content-type']) return refusal(400, 'Bad Request');
  if (isImmutable(release)) return refusal(422, 'Cannot upload assets to an immutable release.');
  const name = given.replace(/[^\w.-]+/g, '.').replace(/^\.+|\.+$/g, '');
  if (release.assets.some((asset) => asset.name === name)) {
    return invalid('ReleaseAsset', { code: 'already_exists', field: 'name' });
  }
  const bytes = state === 'uploaded' ? body : Buffer.alloc(0);
  const asset = { id: ++ids.asset, name, label: null, state, content_type: headers['content-type'], bytes };
  release.assets.push(asset);
  return answer(201, describeAsset(asset, release, url));
}

/// "When an upstream failure occurs, you will receive a 502 … This may leave an empty asset with a state of starter."
export const failUpload = (repository, asked, id) => upload(repository, asked, id, 'starter');

export function removeAsset(repository, _, id) {
  for (const release of all.filter(isOf(repository))) {
    const index = release.assets.findIndex((asset) => asset.id === Number(id));
    if (index < 0) continue;
    if (isImmutable(release)) return refusal(422, 'Cannot delete assets of an immutable release.');
    release.assets.splice(index, 1);
    return answer(204);
  }
  return notFound();
}

/// What everybody downloads from a published release, by its path /OWNER/NAME/releases/download/TAG/FILE; undefined if
/// the path is another.
export function download(path) {
  const [, name, tag, file] = /^\/([^/]+\/[^/]+)\/releases\/download\/([^/]+)\/([^/]+)$/.exec(path) ?? [];
  if (!name) return undefined;
  const release = all.find((its) => its.repository === name && !its.draft && its.tag_name === decodeURIComponent(tag));
  const asset = release?.assets.find((its) => its.name === file && its.state === 'uploaded');
  return asset ? { status: 200, headers: { 'content-type': asset.content_type }, body: asset.bytes } : notFound();
}
