// A minimal client of the Kubernetes API, for cluster.mjs and the fake operator.
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';

let api;

/// `plane` is the directory of tests/real/control_plane.sh.
export function connect(plane) {
  const kubeconfig = readFileSync(join(plane, 'kubeconfig'), 'utf8');
  api = {
    server: /server: "([^"]+)"/.exec(kubeconfig)[1],
    token: /name: admin, user: {token: (\w+)/.exec(kubeconfig)[1],
    ca: readFileSync(join(plane, 'certificate.pem')),
  };
}

export const pluralOf = (kind) => {
  const word = kind.toLowerCase();
  return /[^aeiou]y$/.test(word) ? `${word.slice(0, -1)}ies` : `${word}s`;
};

/// Returns the answer, or undefined if there is no such object.
export function ask(method, path, body, type = 'application/json') {
  return new Promise((done, fail) => {
    const { server, token, ca } = api;
    const headers = { authorization: `Bearer ${token}`, 'content-type': type };
    const asked = request(server + path, { method, headers, ca }, async (answer) => {
      let text = '';
      for await (const part of answer) text += part;
      if (answer.statusCode === 404) done(undefined);
      else if (answer.statusCode >= 300) fail(new Error(`${method} ${path}: ${text}`));
      else done(JSON.parse(text));
    });
    asked.on('error', fail).end(body && JSON.stringify(body));
  });
}

export const pathOf = (apiVersion, plural, namespace, name) =>
  `${apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`}/namespaces/${namespace}/${plural}/${name}`;

export const apply = (object) => {
  const { apiVersion, kind, metadata } = object;
  const plural = kind === 'NetworkPolicy' ? 'networkpolicies' : pluralOf(kind);
  const path = pathOf(apiVersion, plural, metadata.namespace, metadata.name);
  return ask('PATCH', `${path}?fieldManager=teranode-operator&force=true`, object, 'application/apply-patch+yaml');
};
