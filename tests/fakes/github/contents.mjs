// Files by their path: GET, PUT and DELETE /repos/OWNER/NAME/contents/PATH.
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { folder } from '../stand_in.mjs';
import { answer, notFound, refusal } from './answers.mjs';

const nameOf = (path) => path.split('/').at(-1);

/// As GitHub sends it: in lines of 60 signs.
const inLines = (bytes) => bytes.toString('base64').replace(/.{1,60}/g, '$&\n');

const encoded = (bytes) => ({ encoding: 'base64', content: inLines(bytes) });

/// Larger files are returned without their content.
const LARGEST_INLINE = 1024 * 1024;

const describe = ({ type, sha, path }, url) => ({
  type: type === 'tree' ? 'dir' : 'file',
  name: nameOf(path),
  path,
  sha,
  url,
});

export async function read(repository, { url }, path) {
  const ref = url.searchParams.get('ref') ?? (await repository.defaultBranch());
  const commit = await repository.commit(ref);
  if (!commit) return notFound(`No commit found for the ref ${ref}`);
  const entry = path === '' ? { type: 'tree' } : await repository.entry(commit, path);
  if (!entry) return notFound();
  if (entry.type === 'tree') {
    const lines = await repository.git(['ls-tree', '-z', `${commit}:${path}`]);
    const entries = [...lines.matchAll(/\d+ (\w+) (\w+)\t([^\0]+)/g)];
    const inside = ([, type, sha, name]) => describe({ type, sha, path: path ? `${path}/${name}` : name }, url);
    return answer(200, entries.map(inside));
  }
  const bytes = await repository.bytes(entry.sha);
  const content = bytes.length > LARGEST_INLINE ? { encoding: 'none', content: '' } : encoded(bytes);
  return answer(200, { ...describe(entry, url), size: bytes.length, ...content });
}

export async function readBlob(repository, _, sha) {
  if ((await repository.read('cat-file', '-t', sha)) !== 'blob') return notFound();
  const bytes = await repository.bytes(sha);
  return answer(200, { sha, size: bytes.length, ...encoded(bytes) });
}

/// A commit on top of `parent` in which `line`, as git's index has it, stands for one file.
async function commitFile(repository, parent, line, { message, author, committer = author }) {
  const place = mkdtempSync(join(folder, 'index-'));
  const env = { GIT_INDEX_FILE: join(place, 'index') };
  const as = { name: 'Operator', email: 'operator@example.com' };
  for (const [who, its] of Object.entries({ AUTHOR: author, COMMITTER: committer })) {
    env[`GIT_${who}_NAME`] = its?.name ?? as.name;
    env[`GIT_${who}_EMAIL`] = its?.email ?? as.email;
  }
  try {
    await repository.git(['read-tree', parent], { env });
    await repository.git(['update-index', '-z', '--index-info'], { env, input: `${line}\0` });
    const tree = await repository.git(['write-tree'], { env });
    return await repository.git(['commit-tree', tree, '-p', parent, '-F', '-'], { env, input: message });
  } finally {
    rmSync(place, { recursive: true });
  }
}

/// PUT with a content, DELETE without.
export async function write(repository, { url, value, method }, path) {
  const { message, content, sha, branch = await repository.defaultBranch() } = value;
  const lack = (name) => refusal(422, `Invalid request.\n\n"${name}" wasn't supplied.`);
  if (message === undefined) return lack('message');
  if (method === 'PUT' && content === undefined) return lack('content');
  if (/[^\w+/=\s]/.test(content ?? '')) return refusal(422, 'content is not valid Base64');
  const parent = await repository.head(branch);
  if (!parent) return notFound(`Branch ${branch} not found`);
  const old = await repository.entry(parent, path);
  if (!old && method === 'DELETE') return notFound();
  if (old && sha === undefined) return lack('sha');
  if (old && sha !== old.sha) return refusal(409, `${path} does not match ${sha}`);

  const bytes = Buffer.from(content ?? '', 'base64');
  const blob = method === 'PUT' ? await repository.git(['hash-object', '-w', '--stdin'], { input: bytes }) : undefined;
  const line = blob ? `${old?.mode ?? '100644'} ${blob}\t${path}` : `0 ${'0'.repeat(40)}\t${path}`;
  const commit = await commitFile(repository, parent, line, value);
  if (!(await repository.move(branch, parent, commit))) {
    return refusal(409, `is at ${await repository.head(branch)} but expected ${parent}`);
  }
  const file = blob ? describe({ type: 'blob', sha: blob, path }, url) : null;
  return answer(old ? 200 : 201, { content: file, commit: { sha: commit, message } });
}
