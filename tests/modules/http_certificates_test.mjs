// SSL_CERT_FILE and CURL_CA_BUNDLE, with a real TLS server and in comparison with curl.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';

import { Project, runbook } from '../support/project.mjs';

const UNUSABLE = {
  'missing.pem': /RB0703.*SSL_CERT_FILE was ignored: .*missing.pem/,
  'r.lua': /RB0703.*SSL_CERT_FILE was ignored: r.lua contains no PEM certificate/,
};

/** Starts a JSON-RPC server whose self-signed certificate is NAME.pem. */
async function serve(project, name) {
  await project.sh(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} \
    -addext subjectAltName=IP:127.0.0.1 -keyout ${name}.key -out ${name}.pem`);
  const server = createServer({ key: project.read(`${name}.key`), cert: project.read(`${name}.pem`) }, async (request, response) => {
    const body = request.method === 'POST' ? await json(request) : {};
    const reply = ({ id }) => ({ jsonrpc: '2.0', id, result: '0x1' });
    response.end(JSON.stringify(Array.isArray(body) ? body.map(reply) : reply(body)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  project.defer(() => server.close());
  return `https://127.0.0.1:${server.address().port}`;
}

/** `body` can use the URLs `one` and `two`. */
async function prepare(t, env, body) {
  const project = new Project(t, env);
  project.url = await serve(project, 'one');
  project.write('malformed.pem', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
  project.write('r.lua', `local eth, http = require 'eth', require 'http'
    local one, two = '${project.url}', '${await serve(project, 'two')}'
    step('call', function() ${body} end)`);
  return project;
}

for (const name of ['SSL_CERT_FILE', 'CURL_CA_BUNDLE']) {
  test(`${name} applies to every client, as it does to curl`, async (t) => {
    const project = await prepare(t, { [name]: 'one.pem' },
      `http.get(one); http.download(one, 'file'); eth.balance { '0x${'1'.repeat(40)}', url = one }`);
    await project.sh(`curl -sS ${project.url}`);
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
    project.env[name] = 'two.pem';
    assert.match(await project.exits(1, 'run', 'r.lua'), /RB0703.*SSL_CERT_FILE/s);
  });
}

test('both variables apply, and ca_file replaces them', async (t) => {
  const project = await prepare(t, { SSL_CERT_FILE: 'one.pem', CURL_CA_BUNDLE: 'two.pem' }, `http.get(one); http.get(two)
    assert(select(2, pcall(http.get, { one, ca_file = 'two.pem' })).code == 'RB0703'); http.get(one)`);
  await project.exits(0, 'run', 'r.lua');
});

test('a TLS error names an unusable bundle, but not an empty variable', async (t) => {
  const project = await prepare(t, { CURL_CA_BUNDLE: '' }, 'http.get(one)');
  for (const [file, cause] of Object.entries(UNUSABLE)) {
    project.env.SSL_CERT_FILE = file;
    const output = await project.exits(1, 'run', 'r.lua', '--fresh');
    assert.match(output.replace(/\s+/g, ' '), cause);
    assert.doesNotMatch(output, /CURL_CA_BUNDLE/);
  }
});

test(`the system's certificates stay trusted`, async (t) => {
  const project = await prepare(t, {}, 'http.get(one)');
  const trustingOne = (...argv) => project.start('unshare', '--map-root-user', '--mount', 'sh', '-ec',
    'mount --bind one.pem /etc/ssl/certs/ca-certificates.crt; exec "$@"', '-', ...argv).ended;
  if ((await trustingOne('curl', project.url)).code !== 0) {
    t.skip(`needs a mount namespace, and Debian's path of the CA bundle`);
    return;
  }
  for (const file of ['two.pem', ...Object.keys(UNUSABLE)]) {
    project.env.SSL_CERT_FILE = file;
    const { code, output } = await trustingOne(runbook, 'run', 'r.lua');
    assert.equal(code, 0, output);
  }
});

for (const [malformed, valid] of [['SSL_CERT_FILE', 'CURL_CA_BUNDLE'], ['CURL_CA_BUNDLE', 'SSL_CERT_FILE']]) {
  test(`a malformed ${malformed} is an error that names the file, as it is for curl`, async (t) => {
    const project = await prepare(t, { [malformed]: 'malformed.pem' }, 'http.get(one)');
    assert.equal((await project.start('curl', project.url).ended).code, 77);
    project.env[valid] = 'one.pem';
    const output = (await project.exits(1, 'run', 'r.lua')).replace(/\s+/g, ' ');
    assert.match(output, new RegExp(`RB0703.*a certificate in .*${malformed}=malformed.pem.* is malformed.*unset the variable`));
    delete project.env[malformed];
    await project.exits(0, 'resume');
  });
}
