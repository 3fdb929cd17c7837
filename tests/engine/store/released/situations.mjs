// How each store in situations/ was made. `record(project)` runs the released program, and leaves one unfinished run of r.lua.
import { waitUntil } from '../../../support/wait.mjs';

// The commands append to `ledger`. One fails while the file broken-NAME exists, and hangs while hang-NAME does.
const PRELUDE = `local data, fs, process = require 'data', require 'fs', require 'process'
local function effect(name)
  local script = '[ ! -e "broken-$0" ] && echo "$0" >>ledger && while [ -e "hang-$0" ]; do sleep 1; done'
  process.run { 'sh', '-c', script, name }
  return name
end
local function act(name) return step(name, function() return effect(name) end) end
`;

const COMMIT = 'git add -A; git -c user.name=a -c user.email=a@example.com commit -qm change';

/** A mock of Terraform, whose `init` selects an HTTP backend. */
export const TERRAFORM = `case $1 in
version) echo '{"terraform_version": "1.5.7"}' ;;
init)
  mkdir -p "\${TF_DATA_DIR:-.terraform}"
  echo '{"version": 3, "backend": {"type": "http", "config": {"address": "http://state.example/a"}}}' >"\${TF_DATA_DIR:-.terraform}/terraform.tfstate" ;;
output) echo '{"ip": {"sensitive": false, "type": "string", "value": "ip1"}}' ;;
state) echo '{"version": 4, "serial": 1, "lineage": "one", "outputs": {}, "resources": []}' ;;
esac`;

export function inProject(project, script) {
  return project.sh(`cd project; ${script}`);
}

export function commit(project, script) {
  return inProject(project, `${script}; ${COMMIT}`);
}

/** Writes r.lua. Edition 1 is selected by the absence of the key. */
function writeRecipe(project, edition, body, ...header) {
  const members = edition > 1 ? [`edition = ${edition}`, ...header] : header;
  project.write('project/r.lua', `local p = recipe { ${members.join(', ')} }\n${PRELUDE}${body}\n`);
}

function createCheckout(project, script = ':') {
  return commit(project, `git init -q --template= -b main; git config core.logAllRefUpdates false
    printf 'ledger\\nbroken-*\\n' >.gitignore; ${script}`);
}

/** Runs a command while an effect fails. */
async function failAt(project, name, ...args) {
  project.write(`project/broken-${name}`, '');
  await project.exits(1, ...args);
  await inProject(project, `rm 'broken-${name}'`);
}

async function killAt(project, name, ...args) {
  project.write(`project/hang-${name}`, '');
  const engine = project.launch(args);
  await waitUntil(() => project.lines('project/ledger').includes(name), { process: engine });
  engine.child.kill('SIGKILL');
  await engine.ended;
  await project.waitForReaper();
  await inProject(project, `rm 'hang-${name}'`);
}

const RUN = ['run', 'r.lua'];

const DEPLOY = `finally(function() effect 'unlock' end)
local function create(name)
  step(name, { undo = function(id) effect('delete ' .. id) end }, function() return effect(name) end)
end
create 'network'
each('hosts', { 'web1', 'web2' }, { jobs = 1 }, function(host) create(host) end)
finally(function() effect 'close tunnel' end)
step('migrate', { undo = function() effect 'restore' end }, function()
  effect 'back up'
  effect 'migrate'
end)
create 'dns'`;

const failedDeployment = (edition) => async (project) => {
  writeRecipe(project, edition, DEPLOY);
  await createCheckout(project);
  await failAt(project, 'migrate', ...RUN);
};

/** `code` comes between two steps that each have a `finally` and an `undo`. The library is loaded before the header. */
const removedFeature = (code, library = '') => async (project) => {
  writeRecipe(project, 4, `finally(function() effect 'unlock' end)
step('network', { undo = function() effect 'delete network' end }, function() effect 'network' end)
${code}
finally(function() effect 'close tunnel' end)
step('vm', { undo = function() effect 'delete vm' end }, function() effect 'vm' end)
act 'deploy'`);
  project.write('project/r.lua', `local prompts = require 'prompts'\n${project.read('project/r.lua')}`);
  project.write('project/lib/prompts.lua', `local _, handles = ...\nreturn { ${library} }\n`);
  await failAt(project, 'deploy', ...RUN);
};

const editedFile = (variables) => async (project) => {
  writeRecipe(project, 1, `step('set image', function() process.sh 'sed -i s/shop:1/shop:2/ app.yaml' end)
gate 'go'
step('publish', function() process.sh 'cat app.yaml >>ledger' end)`);
  await createCheckout(project, 'echo shop:1 >app.yaml');
  Object.assign(project.env, variables);
  await project.exits(10, ...RUN);
};

export const SITUATIONS = {
  edition_1: failedDeployment(1),
  edition_2: failedDeployment(2),
  edition_3: failedDeployment(3),
  edition_4: failedDeployment(4),

  async partial_undo(project) {
    writeRecipe(project, 3, `step('network', { undo = function() effect 'delete network' end }, function() effect 'network' end)
step('vm', { undo = function(id) effect('delete ' .. id) end }, function()
  return process.sh('n=vm$(($(grep -c ^vm ledger || true) + 1)); echo $n >>ledger; echo $n').text
end)
gate 'go'`);
    await project.exits(10, ...RUN);
    await project.exits(10, 'resume', '--rerun', 'vm');
    await failAt(project, 'delete network', 'undo', '@last', '--yes');
  },

  async killed_cancel(project) {
    writeRecipe(project, 1, `finally(function() effect 'unlock' end)
finally(function() process.run { 'sh', '-c', 'grep -q drain ledger || echo drain >>ledger; [ ! -e hang-drain ] || sleep 600', idempotent = true } end)
finally(function() effect 'close tunnel' end)
gate 'go'`);
    await project.exits(10, ...RUN);
    await killAt(project, 'drain', 'cancel', '@last');
  },

  async null_setup(project) {
    writeRecipe(project, 2, `if setup(function() return nil end) == data.null then act 'create' else act 'update' end
gate 'go'`);
    await project.exits(10, ...RUN);
  },

  async null_field(project) {
    writeRecipe(project, 4, `local found = step('look', function() return process.run { 'echo', '{"id": null}', decode = 'json', reads = true }.value end)
if found.id == data.null then act 'create' else act 'update' end
gate 'go'`);
    await project.exits(10, ...RUN);
  },

  async repeat_waiver(project) {
    writeRecipe(project, 1, `step('copy', function() process.run { 'cp', 'app.conf', 'live.conf', idempotent = true } end)
act 'check'
step('activate', function() process.sh 'cat live.conf >>ledger' end)`, "on_replay = 'repeat'");
    await createCheckout(project, 'echo live.conf >>.gitignore; echo wrong >app.conf');
    await failAt(project, 'check', ...RUN);
  },

  async terraform_data_dir(project) {
    writeRecipe(project, 1, `local infra = require('terraform').workspace { env = { TF_DATA_DIR = 'data' } }
finally(function() effect('release ' .. infra:output().ip) end)
step('create', function() effect('create ' .. infra:output().ip) end)
gate 'go'
step('deploy', function() effect('deploy ' .. infra:output().ip) end)`);
    project.write('project/main.tf', 'terraform {\n  backend "http" {}\n}\n');
    project.install('terraform', TERRAFORM);
    await project.exits(10, ...RUN);
  },

  async rejected_finally(project) {
    writeRecipe(project, 1, `finally(function()
  require('git').clone { url = '/srv/project', folder = '/srv/copy', flags = { '--no-checkout' } }
  effect 'unlock'
end)
act 'lock'
gate 'go'`);
    await createCheckout(project);
    await project.exits(10, ...RUN);
  },

  async copied_link(project) {
    writeRecipe(project, 1, `step('publish', function()
  fs.copy('current.conf', 'live.conf')
  effect 'reload'
end)`);
    await inProject(project, 'echo one >v1.conf; echo two >v2.conf; ln -s v1.conf current.conf');
    await failAt(project, 'reload', ...RUN);
  },

  async newer_run(project) {
    writeRecipe(project, 1, "gate 'go'\nact('deploy ' .. p.version)", 'params = { version = param.string {} }');
    await project.exits(10, ...RUN, '-p', 'version=1');
    const [{ run }] = await project.json('runs');
    await project.exits(0, ...RUN, '-p', 'version=2', '--fresh', '--approve', 'go');
    await project.exits(10, 'resume', run);
  },

  unrecorded_edit: editedFile({}),
  saved_edit: editedFile({ CI: 'true' }),

  async unrecorded_secret(project) {
    writeRecipe(project, 3, `local function send(name)
  step(name, function() process.run { 'sh', '-c', 'echo "$0 $KEY" >>ledger', name, env = { KEY = p.token }, idempotent = true } end)
end
send 'configure'
gate 'go'
send 'log in'`, "params = { token = param.secret { env = 'TOKEN' } }");
    await project.exits(10, ...RUN);
  },

  removed_edition: removedFeature("if prompts.is_new() then act 'plan' end", 'is_new = function() return handles.edition() >= 2 end'),
  removed_reworded: removedFeature("act 'plan'", "deploy = handles.reworded 'Go on?'"),
  removed_inputs: removedFeature("step('plan', { inputs = { size = 1 } }, function() effect 'plan' end)"),
};
