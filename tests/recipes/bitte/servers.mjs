// What runs on the machines of the cluster, for real: vault with its login by AWS, three servers of consul and of nomad,
// and two machines for jobs, with the certificates and keys that the recipe has made.
import { execFileSync } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { request as send } from 'node:https';
import { join } from 'node:path';

import { cache } from '../../support/paths.mjs';
import { start } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';

const STARTUP = { seconds: 600, every: 0.05, retryOn: Error };

export class Servers {
  constructor(t, { folder, repository, environment }) {
    Object.assign(this, { folder, repository, environment, running: [] });
    mkdirSync(folder, { recursive: true });
    t.after(() => this.end());
  }

  end() {
    for (const { child } of this.running) child.kill('SIGKILL');
  }

  secret(name) {
    return join(this.repository, 'secrets', name);
  }

  decrypted(name) {
    const words = ['--decrypt', join(this.repository, 'encrypted', name)];
    return JSON.parse(execFileSync(join(cache, 'bin/sops'), words, { env: this.environment }));
  }

  start(name, words) {
    const log = openSync(join(this.folder, `${name}.log`), 'a');
    const env = { ...this.environment, HOME: this.folder };
    this.running.push(start([join(cache, 'bin', words[0]), ...words.slice(1)], { stdio: ['ignore', log, log], env }));
  }

  /// One request to what the certificates of the cluster are for; what it answers.
  ask(port, method, path, headers, body) {
    const options = { method, headers, ca: readFileSync(this.secret('ca.pem')) };
    return new Promise((resolve, reject) => {
      const asked = send(`https://127.0.0.1:${port}/v1/${path}`, options, (response) => {
        let text = '';
        response.on('data', (more) => (text += more)).on('end', () => {
          if (response.statusCode >= 400) reject(new Error(`${method} ${path}: ${response.statusCode} ${text}`));
          else resolve(text && JSON.parse(text));
        });
      });
      asked.on('error', reject);
      asked.end(body && JSON.stringify(body));
    });
  }

  /// One request to vault, as who may all.
  vault(method, path, body) {
    return this.ask(8200, method, path, { 'X-Vault-Token': this.root ?? '' }, body);
  }

  /// As `vault-bootstrap` and `vault-setup` do it: an admin is bound to an IAM user.
  async startVault(admin, sts) {
    const file = join(this.folder, 'vault.hcl');
    writeFileSync(
      file,
      `storage "inmem" {}
disable_mlock = true
api_addr = "https://127.0.0.1:8200"
listener "tcp" {
  address       = "127.0.0.1:8200"
  tls_cert_file = "${this.secret('cert.pem')}"
  tls_key_file  = "${this.secret('cert-key.pem')}"
}
`,
    );
    this.start('vault', ['vault', 'server', '-config', file]);
    const made = await waitUntil(() => this.vault('PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 }), STARTUP);
    this.root = made.root_token;
    await this.vault('PUT', 'sys/unseal', { key: made.keys[0] });
    await waitUntil(() => this.vault('GET', 'sys/health'), STARTUP);
    await this.vault('POST', 'sys/mounts/pki', { type: 'pki', config: { max_lease_ttl: '87600h' } });
    await this.vault('POST', 'sys/mounts/kv', { type: 'kv', options: { version: '2' } });
    await this.vault('POST', 'sys/auth/aws', { type: 'aws' });
    await this.vault('PUT', 'sys/policies/acl/admin', {
      policy: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }',
    });
    await this.vault('POST', 'auth/aws/config/client', {
      sts_endpoint: sts,
      iam_endpoint: sts,
      sts_region: 'eu-central-1',
    });
    await this.vault('POST', `auth/aws/role/${admin.split('/').at(-1)}`, {
      auth_type: 'iam',
      bound_iam_principal_arn: admin,
      resolve_aws_unique_ids: false,
      policies: 'default,admin',
      max_ttl: '24h',
    });
  }

  /// What the machine `routing` does once it has its certificate.
  storePublicCertificate() {
    return waitUntil(() => this.vault('POST', 'kv/data/bootstrap/letsencrypt/cert', { data: { value: 'certificate' } }), STARTUP);
  }

  /// Three servers that hear each other only with the same gossip key. `configured` is the cluster's services.consul.acl.
  async startConsul(configured) {
    const { encrypt, acl } = this.decrypted('consul-core.json');
    for (const [index, address] of ['127.0.0.1', '127.0.0.2', '127.0.0.3'].entries()) {
      const name = `consul-${index + 1}`;
      const settings = {
        node_name: name,
        server: true,
        bootstrap_expect: 3,
        bind_addr: address,
        client_addr: address,
        data_dir: join(this.folder, name),
        retry_join: ['127.0.0.1'],
        retry_interval: '1s',
        encrypt,
        disable_update_check: true,
        ports: { dns: -1, grpc: -1, grpc_tls: -1, serf_wan: -1 },
        acl: {
          enabled: configured?.enabled,
          default_policy: configured?.defaultPolicy,
          down_policy: configured?.downPolicy,
          enable_token_persistence: configured?.enableTokenPersistence,
          tokens: { initial_management: acl.tokens.master, agent: acl.tokens.master },
        },
      };
      writeFileSync(join(this.folder, `${name}.json`), JSON.stringify(settings));
      this.start(name, ['consul', 'agent', '-config-file', join(this.folder, `${name}.json`)]);
    }
    await waitUntil(async () => {
      const leader = await fetch('http://127.0.0.1:8500/v1/status/leader');
      return (await leader.json()) !== '';
    }, STARTUP);
    // All machines share this agent and one Vault, whose in-memory storage does not register it.
    await waitUntil(async () => {
      const request = { method: 'PUT', headers: { 'X-Consul-Token': acl.tokens.master }, body: '{"Name": "vault"}' };
      return (await fetch('http://127.0.0.1:8500/v1/agent/service/register', request)).ok;
    }, STARTUP);
  }

  /// Three servers, and two machines for jobs. Returns the token that may do everything.
  async startNomad() {
    const { encrypt } = this.decrypted('nomad.json').server;
    for (const index of [1, 2, 3, 4, 5]) {
      const name = `nomad-${index}`;
      const address = `127.0.0.${index}`;
      const server = {
        enabled: true,
        bootstrap_expect: 3,
        encrypt,
        raft_multiplier: 5,
        server_join: { retry_join: ['127.0.0.1'] },
      };
      // Without the list it asks the addresses where clouds describe their machines.
      const options = { 'fingerprint.denylist': 'env_aws,env_azure,env_gce,env_digitalocean' };
      const client = { enabled: true, servers: ['127.0.0.1'], network_interface: 'lo', options };
      const settings = {
        name,
        bind_addr: address,
        advertise: { http: address, rpc: address, serf: address },
        data_dir: join(this.folder, name),
        disable_update_check: true,
        acl: { enabled: true },
        tls: {
          http: true,
          ca_file: this.secret('ca.pem'),
          cert_file: this.secret('cert.pem'),
          key_file: this.secret('cert-key.pem'),
        },
        ...(index <= 3 ? { server } : { client }),
      };
      writeFileSync(join(this.folder, `${name}.json`), JSON.stringify(settings));
      this.start(name, ['nomad', 'agent', '-config', join(this.folder, `${name}.json`)]);
    }
    const made = await waitUntil(() => this.ask(4646, 'POST', 'acl/bootstrap', {}), STARTUP);
    return made.SecretID;
  }
}
