// recipes/bitte/bootstrap for real: terraform 0.12, 0.13 and OpenTofu, nix, git, ssh, sops with a key of KMS, cfssl, vault and
// consul.
// AWS, the machines and the place of terraform's state are stand-ins. In a network of its own (tests/real/parts.sh says
// how), as root. RUNBOOK_KILLS=12 kills it so often, RUNBOOK_SEED=7 always at the same places.
import { strict as assert } from 'node:assert';
import { appendFileSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { answerFor } from '../../fakes/https_names.mjs';
import { runbook, top } from '../../support/paths.mjs';
import { start } from '../../support/processes.mjs';
import { Random, seed } from '../../support/random.mjs';
import { killCount } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { answers, asked, behindHttp, cluster, configure, google, isWhole, makeSite, oauthAnswers, parameters, startServers, things, verify } from './cluster.mjs';
import { changeEachInput } from './inputs.mjs';

const kills = killCount(12);

/// One session of the recipe; whoever is asked says yes, and has a login of Google.
function session(site, ...words) {
  const run = start([runbook, ...words, '--output', 'plain', ...answers], { cwd: site.folder, env: site.env });
  const log = process.env.BOOTSTRAP_LOG; // a file that shows how far it is
  if (log) for (const stream of [run.child.stdout, run.child.stderr]) stream.on('data', (text) => appendFileSync(log, text));
  run.child.on('exit', (code) => (site.isOver ||= code !== null)); // not killed
  return run;
}

/// Terraform Cloud, where the first generation keeps its state, and the login that `terraform login` leaves.
async function findTerraformCloud(t, site) {
  const { CLOUD_URL: url } = site.env;
  await answerFor(t, site.folder, ['app.terraform.io'], (asked, answer) => {
    const { host, ...headers } = asked.headers;
    const onward = request(url + asked.url, { method: asked.method, headers }, (reply) => {
      reply.pipe(answer.writeHead(reply.statusCode, reply.headers));
    });
    asked.pipe(onward.on('error', () => answer.destroy()));
  });
  const folder = join(site.folder, '.terraform.d');
  mkdirSync(folder);
  writeFileSync(join(folder, 'credentials.tfrc.json'), site.states.read('credentials.tfrc.json'));
  delete site.env.CLOUD_TOKEN; // only that file has the token
}

/// `more`: where terraform keeps its state, and what else differs.
function bootstrap(site, more) {
  return session(site, 'run', join(top, 'recipes/bitte/bootstrap.lua'), ...parameters(site, more));
}

const inCloud = { email: 'ada@example.com', invite: 'grace@example.com' };

async function ends(run, expected = 0) {
  const { code, output } = await run.ended;
  assert.equal(code, expected, output);
  assert.doesNotMatch(output, /add plain =/);
}

/// Kills the session when a step starts, and resumes the run. Call it before the run can reach the step: a resumed
/// session does not start a completed step again.
async function killAt(site, run, step) {
  await waitUntil(() => run.output.includes(`running     ${step}`), { process: run, seconds: 600 });
  run.child.kill('SIGKILL');
  const { code, signal } = await run.ended;
  assert.equal(signal, 'SIGKILL', `the session exited with ${code} before the kill at "${step}":\n${run.output}`);
  return session(site, 'resume', '@last');
}

/// Kills sessions again and again, each somewhere behind the one before, and returns the last one.
async function killedOften(site, run) {
  console.log(`RUNBOOK_KILLS=${kills} RUNBOOK_SEED=${seed}`);
  const random = new Random(seed, 'kills');
  for (let left = kills; left > 0; left--) {
    const events = 1 + random.below(24);
    const isThere = () => run.hasEnded || run.output.match(/^\S+ (running|ok) /gm)?.length >= events;
    await waitUntil(isThere, { seconds: 600 });
    if (await run.endsWithin(random.fraction())) break;
    console.log(`killed in: ${run.output.match(/(?<=^\S+ running +)\S.*$/gm)?.at(-1)}`);
    run.child.kill('SIGKILL');
    await run.ended;
    run = session(site, 'resume', '@last');
  }
  return run;
}

test('a cluster of generation B is made with Terraform Cloud, however often it is killed', async (t) => {
  const site = await makeSite(t, { generation: 'B' }, 'terraform-0.12');
  configure(site, 'services.consul.intentions = [{ sourceName = "web"; destinationName = "api"; }];');
  await findTerraformCloud(t, site);
  const first = bootstrap(site, inCloud);
  const serving = startServers(t, site);
  const run = await killedOften(site, first);
  const servers = await serving;
  await ends(run);
  isWhole(site);
  assert.equal(things(site, 'aws_launch_configuration').length, 1);
  assert.equal(things(site, 'consul_intention').length, 2);

  // What vault issues from now on is trusted by whoever trusts the cluster.
  await servers.vault('POST', 'pki/roles/server', { allow_any_name: true, key_type: 'ec', key_bits: 256 });
  const { data } = await servers.vault('POST', 'pki/issue/server', { common_name: 'web.service.consul' });
  site.write('../ours/secrets/issued.pem', data.certificate);
  assert.match(verify(site, '-CAfile', 'ca.pem', '-untrusted', 'issuing.pem', 'issued.pem'), /OK/);

  const { token } = servers.decrypted('nomad-token.enc.json');
  assert.equal(token, site.told.machines.all.nomad_token);
  assert.equal((await site.run(`grep -rl --exclude='secrets.json*' ${token} .runbook ours`, site.folder)).out, '');

  const before = readFileSync(join(site.ours, 'encrypted/cert.json'), 'utf8');
  await ends(bootstrap(site, inCloud)); // again: nothing changes
  assert.equal(readFileSync(join(site.ours, 'encrypted/cert.json'), 'utf8'), before);
  assert.equal((await site.must('git rev-list --count HEAD', site.ours)).trim(), '3');
  isWhole(site);

  await changeEachInput(t, site, inCloud);
});

/// Has the skeleton run clients in another region, too. Returns their image there, which the skeleton does not name.
async function addRegion(site, region) {
  const file = 'clusters/other/playground/default.nix';
  const group = `{ region = "${region}"; desiredCapacity = 0; }`;
  site.write(file, site.read(file).replace('(lib.forEach [', `(lib.forEach [ ${group} `));
  const register = `aws ec2 register-image --region ${region} --name client --root-device-name /dev/xvda`;
  return (await site.must(`${register} --query ImageId --output text`)).trim();
}

test('a cluster of generation C is made by Terraform 0.13 in a new account, with the login of its pages', async (t) => {
  const site = await makeSite(t, { generation: 'C', peering_options: 'yes' });
  assert.match(await site.must('terraform version'), /^Terraform v0\.13\.7/);
  const elsewhere = await addRegion(site, 'us-east-2');
  const message = 'The Launch Configuration creation operation is not available in your account.';
  const request = 'autoscaling CreateLaunchConfiguration';
  site.aws.tell({ faults: [{ request, error: 'UnsupportedOperation', message, times: 9 }] });
  site.told = { refuses: { aws_launch_configuration: `UnsupportedOperation: ${message}` } };
  let run = bootstrap(site, behindHttp(site));
  await ends(run, 12);
  assert.match(run.output, /clients are configured in us-east-2, but no client image is set for that region/);
  site.isOver = false;
  const file = '../ours/clusters/infra/production/default.nix';
  site.write(file, site.read(file).replace('amis = {', `amis = { us-east-2 = "${elsewhere}";`));
  run = session(site, 'resume', '@last');
  // The run needs the servers only after these two steps, so it can pass both while the servers start.
  const serving = startServers(t, site, { hasPublicCertificate: false });
  run = await killAt(site, run, 'apply core');
  run = await killAt(site, run, 'switch the configuration/core-1');
  const servers = await serving;
  run = await killAt(site, run, 'sign the vault intermediate CA');
  await ends(run, 12);
  assert.match(run.output, /Vault has no public certificate/); // the fake routing machine requests none
  await servers.storePublicCertificate();
  run = session(site, 'resume', '@last');
  await ends(run);
  isWhole(site);
  assert.deepEqual(things(site, 'aws_instance').filter((server) => server.user_data), []);
  assert.deepEqual(things(site, 'consul_intention'), []);
  const cached = await site.must('grep -h "^Sig:" $(grep -l "^StorePath:.*nixos-system-client" *.narinfo)', join(site.cloud, 'buckets/infra-bucket'));
  assert.match(cached, /^(Sig: infra-production-0:\S+\n){4}$/); // two groups, before and after the certificates
  const templates = things(site, 'aws_launch_template');
  assert.deepEqual(templates.map((one) => one.image_id).sort(), [elsewhere, site.images.client_image].sort());
  assert.match(Buffer.from(templates[0].user_data, 'base64').toString(), /environment\.etc\.ready\.text = "true";/);

  const login = await site.must('sops --decrypt encrypted/oauth-secrets', site.ours);
  const [id, secret, cookies] = login.trim().split('\n');
  assert.equal(id, `OAUTH2_PROXY_CLIENT_ID=${google.client_id}`);
  assert.equal(secret, `OAUTH2_PROXY_CLIENT_SECRET=${google.client_secret}`);
  assert.match(cookies, /^OAUTH2_PROXY_COOKIE_SECRET=\w{32}$/);
  assert.doesNotMatch(run.output, /correct-horse/);

  // What has failed there for good is restarted until it runs, and what somebody has stopped is started.
  const fails = { nomad: { times: 2, says: 'no space left on device' } };
  const { machines } = site.told;
  site.tell({ ...site.told, machines: { ...machines, 'core-2': { gives_up: true, fails } } });
  const systemctl = (name, words) => {
    const { public_ip: address } = things(site, 'aws_instance').find(({ tags }) => tags.Name === name);
    return site.run(`ssh -F secrets/ssh_config root@${address} systemctl ${words}`, site.ours);
  };
  assert.match((await systemctl('core-2', 'restart nomad')).err, /Job for nomad.service failed/);
  assert.equal((await systemctl('core-3', 'stop nomad')).exit, 0);
  const helped = session(site, 'run', join(top, 'recipes/bitte/troubleshoot.lua'), ...asked({ cluster, folder: 'ours' }));
  await ends(helped);
  assert.match(helped.output, / ok +round 1\/restart nomad\/core-3.* ok +round 2\/restart nomad\/core-2/s);
  assert.deepEqual(site.history(/^quorum lost/), []);
});

test('a newer bitte is refused before anything is made', async (t) => {
  const site = await makeSite(t, { generation: 'D' });
  const run = bootstrap(site, inCloud);
  await ends(run, 12);
  assert.match(run.output, /uses a newer version of bitte/);
  assert.equal(existsSync(site.ours), false);
  assert.deepEqual(readdirSync(join(site.cloud, 'things')), []);
});

/// Has a server keep the skeleton that wants a login. Returns its URL, with this login.
async function keepBehindLogin(t, site) {
  await site.must('git clone --quiet --bare . ../skeleton.git && git -C ../skeleton.git update-server-info');
  const server = createServer(({ url, headers }, answer) => {
    const file = join(site.folder, url.split('?')[0]);
    if (headers.authorization !== `Basic ${btoa('ada:battery/staple')}`)
      answer.writeHead(401, { 'WWW-Authenticate': 'Basic realm="git"' }).end();
    else if (existsSync(file)) answer.end(readFileSync(file));
    else answer.writeHead(404).end();
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  return `http://ada:battery%2Fstaple@127.0.0.1:${server.address().port}/skeleton.git`;
}

test('the makefile of a skeleton behind a login replaces the key pair, and the recipe brings it back', async (t) => {
  const site = await makeSite(t);
  const skeleton = await keepBehindLogin(t, site);
  const refused = bootstrap(site, { ...behindHttp(site), skeleton });
  await refused.ended;
  assert.match(refused.output, /the URL in the skeleton parameter contains a password.*SKELETON_URL/s);
  site.env.SKELETON_URL = skeleton;
  let run = bootstrap(site, { ...behindHttp(site), skeleton: undefined });
  await waitUntil(() => run.output.includes('running     plan network'), { process: run, seconds: 600 });
  run.child.kill('SIGKILL');
  await run.ended;
  const key = join(site.ours, 'secrets/nix-secret-key-file');
  const before = readFileSync(key, 'utf8');
  const nameless = await site.run('BITTE_CLUSTER= make secrets/nix-public-key-file', site.ours);
  assert.match(nameless.err, /unknown flag '-0'/); // older ones of nix take it for a name
  await site.must('make secrets/nix-public-key-file', site.ours);
  assert.notEqual(readFileSync(key, 'utf8'), before);

  // The upload has used the original key, so the resume asks about it. The rerun restores that key.
  const kept = ['--reuse', 'prebuild and upload the client systems'];
  run = session(site, 'resume', '@last', '--rerun', 'generate the nix cache key', ...kept, '--until', 'plan network');
  await run.ended;
  assert.equal(readFileSync(key, 'utf8'), before, run.output);
  assert.doesNotMatch(run.output, / FAIL /);
  assert.equal((await site.run('grep -rlE "battery.{1,3}staple" .runbook', site.folder)).out, '');
});

test('the gate prints the whole diff, a later edit reaches the plan, and local state is kept per workspace', async (t) => {
  const site = await makeSite(t, { generation: 'C' }, 'tofu');
  const exits = async (exit, line) => {
    const ran = await site.run(`${runbook} ${line} --output plain 2>&1`, site.folder);
    if (process.env.BOOTSTRAP_LOG) appendFileSync(process.env.BOOTSTRAP_LOG, ran.out);
    assert.equal(ran.exit, exit, ran.out);
    return ran.out;
  };
  const quoted = (words) => words.map((word) => `'${word}'`).join(' ');
  const command = () => `run ${top}/recipes/bitte/bootstrap.lua ${parameters(site, { backend: 'local' }).join(' ')}`;

  const gate = await exits(10, command());
  for (const line of [`name = "${cluster}";`, 'domain = "infra.example.org";', 's3Bucket = "infra-bucket";'])
    assert.match(gate, new RegExp(`^ +\\+ +${line}$`, 'm'));

  // The edits that the guide asks for at the gate are no reason for a question or a note.
  const edit = (file, from, to) => site.write(`../ours/${file}`, site.read(`../ours/${file}`).replace(from, to));
  site.write('../ours/clusters/infra/production/acme.nix', '{ }');
  edit('clusters/infra/production/default.nix', '  cluster = {', '  imports = [ ./acme.nix ];\n  cluster = {');
  const reviewed = await exits(10, `resume --approve 'approve the repository' ${quoted(oauthAnswers)}`);
  assert.match(reviewed, /waiting +approve network/);
  assert.doesNotMatch(reviewed, /has changed|warning/);

  // A later edit outdates the plan, and the command of the guide includes it.
  const flags = quoted(answers);
  edit('bitte/terraform.nix', 'Name = ', 'Owner = "ada"; Name = ');
  assert.match(await exits(11, `resume ${flags}`), /RB1227/);
  assert.deepEqual(site.history(/^made/), []);
  assert.match(await exits(10, "resume --from 'evaluate the flake' --yes"), /waiting +approve network/);
  await exits(0, `resume ${flags} --until 'apply core'`);
  assert.deepEqual([...new Set(things(site, 'aws_vpc').map(({ tags }) => tags.Owner))], ['ada']);
  const types = (workspace) => JSON.parse(site.read(`../ours/secrets/${workspace}.tfstate`)).resources.map(({ type }) => type);
  assert.deepEqual([types('network').includes('aws_instance'), types('core').includes('aws_instance')], [false, true]);
  assert.deepEqual(site.history(/^destroyed/), []);
});
