// The HTTP backend of terraform: FOLDER/states/CLUSTER/WORKSPACE is a state, and its lock lies beside it. What a test
// deletes there is lost, what it writes is there.
import { mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { folder, readIfThere, replace, told } from '../stand_in.mjs';

const headers = { 'content-type': 'application/json' };
const saysLock = (status, lock) => ({ status, headers, body: JSON.stringify(lock) });

/// As terraform documents it. With `vault_backend` as the server vault-backend 1.0.1 differs from that.
const methods = {
  GET: ({ state }) => (state === undefined ? { status: 404 } : { status: 200, headers, body: state }),

  POST({ path, lock, url, body, vault_backend }) {
    if (lock && lock.ID !== url.searchParams.get('ID')) return saysLock(423, lock);
    if (!lock && vault_backend) return { status: 422 };
    replace(path, body);
    return { status: 200 };
  },

  LOCK({ path, lock, body, vault_backend }) {
    if (lock) return saysLock(vault_backend ? 409 : 423, lock);
    replace(`${path}.lock`, body);
    return { status: 200 };
  },

  /// `terraform force-unlock` does not send which lock it means, whatever ID it was given.
  UNLOCK({ path, lock, body, vault_backend }) {
    if (body.length === 0 && vault_backend) return { status: 400 };
    if (!lock && vault_backend) return { status: 422 };
    if (lock && body.length > 0 && JSON.parse(body).ID !== lock.ID) return saysLock(409, lock);
    rmSync(`${path}.lock`, { force: true });
    return { status: 200 };
  },
};

/// `passwords`: the tokens that the user TOKEN may have.
export function answerBackend(asked, passwords) {
  const [, credentials = ''] = (asked.headers.authorization ?? '').split(' ');
  const [user, password] = Buffer.from(credentials, 'base64').toString().split(':');
  if (user !== 'TOKEN' || !passwords.has(password)) {
    return { status: 401, headers: { 'www-authenticate': 'Basic realm="vault-backend"' } };
  }
  const [, name] = /^\/state\/([\w-]+\/[\w-]+)$/.exec(asked.url.pathname) ?? [];
  if (!name) return { status: 404 };
  if (!methods[asked.method]) return { status: 405 };
  const path = join(folder, 'states', name);
  mkdirSync(dirname(path), { recursive: true });
  const lock = readIfThere(`${path}.lock`);
  const { vault_backend } = told();
  return methods[asked.method]({
    ...asked,
    path,
    vault_backend,
    state: readIfThere(path),
    lock: lock && JSON.parse(lock),
  });
}
