// Boots the machines that Terraform creates, and gives them access to the mocks of AWS and its metadata service.
import { once } from 'node:events';
import { readFileSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';

import { cluster } from '../cluster.mjs';
import { Machine } from './machine.mjs';

const BRIDGE = '172.16.255.1'; // set by run.sh
const CLIENT_ADDRESS = '172.16.3.10';
export const bucket = 'infra-bucket';
export const awsUrl = `http://${BRIDGE}:4566`;
export const metadataUrl = `http://${BRIDGE}:4567`;

async function serve(t, url, handler) {
  const server = createServer(handler).listen(new URL(url).port, BRIDGE);
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
}

export class Cloud {
  /// The running machines, by name.
  machines = {};
  #credentials = {};

  constructor(site) {
    this.site = site;
    this.account = site.user.replace(/:user\/.*/, '');
  }

  async start(t) {
    const { site } = this;
    writeFileSync(join(site.cloud, 'network'), '172.16'); // public and private addresses are equal
    await site.must(`aws s3 mb s3://${bucket}`);
    for (const role of ['core', 'client']) this.#credentials[role] = await this.#createRole(`${cluster}-${role}`);

    await serve(t, awsUrl, (incoming, response) => {
      const { method, headers, url: path } = incoming;
      const forwarded = request(site.env.AWS_ENDPOINT_URL, { method, headers, path, agent: false }, (reply) => {
        reply.pipe(response.writeHead(reply.statusCode, reply.headers));
      });
      incoming.pipe(forwarded.on('error', (error) => response.destroy(error)));
    });
    await serve(t, metadataUrl, ({ url, socket }, response) => {
      const body = {
        '/latest/meta-data/local-ipv4': socket.remoteAddress,
        '/latest/meta-data/iam/info': JSON.stringify({ InstanceProfileArn: `${this.account}:instance-profile/${cluster}` }),
      }[url];
      response.writeHead(body ? 200 : 404).end(body);
    });
  }

  async #createRole(name) {
    const Statement = [{ Effect: 'Allow', Principal: { Service: 'ec2.amazonaws.com' }, Action: 'sts:AssumeRole' }];
    const policy = JSON.stringify({ Version: '2012-10-17', Statement });
    await this.site.must(`aws iam create-role --role-name ${name} --assume-role-policy-document '${policy}'`);
    const assumed = await this.site.must(`aws sts assume-role --role-arn ${this.account}:role/${name} --role-session-name machine`);
    return JSON.parse(assumed).Credentials;
  }

  /// The resources whose ID has this prefix. Terraform may be writing others, under temporary names.
  #resources(prefix) {
    const folder = join(this.site.cloud, 'things');
    const files = readdirSync(folder).filter((name) => name.startsWith(prefix) && name.endsWith('.json'));
    return files.map((name) => join(folder, name)).map((file) => ({ file, ...JSON.parse(readFileSync(file, 'utf8')).attributes }));
  }

  async #boot(name, address, role) {
    const { AccessKeyId, SecretAccessKey, SessionToken } = this.#credentials[role];
    const machine = new Machine(this.site, name, address, {
      AWS_ACCESS_KEY_ID: AccessKeyId,
      AWS_SECRET_ACCESS_KEY: SecretAccessKey,
      AWS_SESSION_TOKEN: SessionToken,
      AWS_REGION: this.site.env.AWS_REGION,
      AWS_ENDPOINT_URL: awsUrl,
      AWS_KMS_ENDPOINT: awsUrl,
      AWS_EC2_METADATA_DISABLED: 'true',
    });
    await machine.boot(this.#resources('key-')[0].public_key);
    this.machines[name] = machine;
  }

  /// Instead of running its user data, the client installs the system that bootstrap has uploaded to the binary cache.
  async #bootClient(group) {
    await this.#boot('client', CLIENT_ADDRESS, 'client');
    const system = realpathSync(join(this.site.ours, '.terraform/runbook', group));
    const key = readFileSync(join(this.site.ours, 'encrypted/nix-public-key-file'), 'utf8');
    await this.machines.client.run(`nix copy --from s3://${bucket} --trusted-public-keys '${key}' ${system}
      systemd-run --unit amazon-init ${system}/bin/switch-to-configuration switch`);
  }

  async bootNewMachines() {
    for (const { tags, private_ip: address } of this.#resources('i-')) {
      if (!this.machines[tags.Name]) await this.#boot(tags.Name, address, 'core');
    }
    const [group] = this.#resources('asg-');
    if (group && !this.machines.client) await this.#bootClient(group.tags.Name);
  }

  async terminate(name) {
    await this.machines[name].powerOff();
    delete this.machines[name];
    rmSync(this.#resources('i-').find(({ tags }) => tags.Name === name).file);
  }

  async describe() {
    return (await Promise.all(Object.values(this.machines).map((machine) => machine.describe()))).join('\n');
  }
}
