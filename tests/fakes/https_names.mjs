// Names of the internet that lead to a test: https://NAME is answered here, and this machine trusts that. It puts other
// files over /etc/hosts and the list of trusted authorities: as root, in a network and with mounts of its own.
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';

/// Until the test `t` ends, `listener` answers for `names`. Its files are in `folder`.
export async function answerFor(t, folder, names, listener) {
  const [key, certificate] = ['key.pem', 'certificate.pem'].map((name) => join(folder, name));
  const alternatives = names.map((name) => `DNS:${name}`).join(',');
  const words = `req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=test -addext subjectAltName=${alternatives}`;
  execFileSync('openssl', [...words.split(' '), '-keyout', key, '-out', certificate], { stdio: 'pipe' });
  for (const [file, more] of [
    ['/etc/hosts', `\n127.0.0.1 ${names.join(' ')}\n`],
    ['/etc/ssl/certs/ca-certificates.crt', `\n${readFileSync(certificate)}`],
  ]) {
    const own = join(folder, file.split('/').at(-1));
    writeFileSync(own, readFileSync(file, 'utf8') + more);
    execFileSync('mount', ['--bind', own, file]);
    t.after(() => spawnSync('umount', [file]));
  }
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, listener);
  await new Promise((resolve) => server.listen(443, '127.0.0.1', resolve));
  t.after(() => server.close());
}
