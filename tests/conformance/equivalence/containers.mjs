// compose.down and docker.up beside docker compose.
import assert from 'node:assert/strict';

import { recipeOf, rejected } from '../comparison.mjs';
import { start } from '../systems/docker.mjs';

export const systems = {
  async docker(server) {
    const { env } = await start(server);
    return (project) => Object.assign(project.env, env);
  },
};

const SERVICE = { image: 'box:1', command: 'sleep 600', stop_signal: 'KILL', network_mode: 'none' };
const DATABASE = { ...SERVICE, volumes: ['db:/db', '.:/project'], pre_stop: [{ command: 'touch /project/stopped' }] };

/** Starts a project with a volume, and runs `down --volumes` after the shell command `change`. */
function down({ change, services, before = '', call = 'down { volumes = true }', ...expected }) {
  return async (project) => {
    const { id } = project;
    const external = { volumes: { db: { external: true, name: `${id}_db` } } };
    const files = {
      'compose.yaml': { services: { db: DATABASE, ...services }, volumes: { db: {} } },
      'external.yaml': { services: { db: DATABASE }, ...external },
      'override.yaml': external,
    };
    for (const [name, content] of Object.entries(files)) project.write(name, JSON.stringify(content));
    await project.sh(`docker compose --profile '*' up --detach; ${change}`);
    const list = `docker ps --all --filter name=${id} --format '{{.Names}}' | sort; docker volume ls --quiet --filter name=${id}`;
    return {
      direct: `${before} docker compose down --volumes`,
      recipe: recipeOf('compose', `shop:${call}`, { setup: `local shop = compose.project '${id}'` }),
      state: async () => [await project.sh(list), project.exists('stopped')],
      ...expected,
    };
  };
}

/** Starts a container with data in an anonymous volume, and returns both ways to give it another image. */
async function replacement(project, image) {
  const { id } = project;
  const file = (settings) => JSON.stringify({ services: { db: { ...SERVICE, container_name: id, volumes: ['/data'], ...settings } } });
  project.write('compose.yaml', file({}));
  await project.sh(`docker compose up --detach; docker exec ${id} touch /data/rows`);
  project.write('compose.yaml', file({ image, command: 'sleep 601' }));
  return {
    direct: 'docker compose up --detach',
    call: `docker.up { '${image}', 'sleep', '601', name = '${id}', volumes = { '/data' }, network = 'none', replace = true }`,
    state: () => project.sh(`docker ps --filter name=${id} --format '{{.Command}}'; docker exec ${id} ls /data || :`),
  };
}

/** Starts a container that inherits TAG=1 through `flags`, and deploys it again with TAG=2. */
const inheritedVariable = (flags, replace, expected) => async (project) => {
  const { id } = project;
  const options = `name = '${id}', network = 'none', replace = ${replace}, flags = { '--stop-signal=KILL', '${flags}' }`;
  const recipe = recipeOf('docker', `docker.up { 'box:1', 'sleep', '600', ${options} }`);
  project.write('names.env', 'TAG\nUNSET\n');
  project.write('first.lua', recipe);
  project.env.TAG = '1';
  await project.exits(0, 'run', 'first.lua');
  assert.doesNotMatch(await project.exits(0, 'plan', '--exit-code', 'first.lua'), /warning/);
  project.env.TAG = '2';
  return {
    direct: `docker rm --force ${id}; docker run --detach --name ${id} --network none --stop-signal=KILL ${flags} box:1 sleep 600`,
    recipe,
    state: () => project.sh(`docker exec ${id} sh -c 'echo $TAG'`),
    ...expected,
  };
};

const PROTECT = 'mv external.yaml compose.yaml';
const REQUIRE_VARIABLE = "echo 'services: {db: {hostname: \"${HOST:?}\"}}' >compose.override.yaml";
const WITHOUT_HOOK = { services: { db: { ...SERVICE, volumes: ['db:/db'] } } };
/** The project was started with another file than the one that Compose finds now. */
const otherFile = (content) => ({ ...WITHOUT_HOOK, change: `mv compose.yaml used.yaml; echo '${content}' >compose.yaml` });

export const docker = {
  'compose: down keeps an external volume, and runs hooks': down({ change: PROTECT }),
  'compose: down with an override file': down({ change: 'mv override.yaml compose.override.yaml' }),
  'compose: down with COMPOSE_FILE in .env': down({ change: 'echo COMPOSE_FILE=external.yaml >.env' }),
  'compose: down with a missing env_file': down({ change: `${PROTECT}; echo 'services: {db: {env_file: gone}}' >compose.override.yaml` }),
  'compose: down keeps orphans': down({ change: PROTECT, services: { old: SERVICE } }),
  'compose: down removes all profiles': down({ change: ':', services: { debug: { ...SERVICE, profiles: ['debug'] } }, before: 'COMPOSE_PROFILES=debug' }),
  'compose: down without a file': down({ change: 'rm compose.yaml', before: 'COMPOSE_PROJECT_NAME=$(basename $PWD | tr A-Z a-z)' }),
  'compose: down lacks a variable': down({ change: REQUIRE_VARIABLE, before: 'HOST=db', fails: /has no value/ }),
  'compose: down beside another file': down(otherFile('services: {db: {image: box}}')),
  'compose: down beside an invalid file': down({ ...otherFile('services: ['), before: 'COMPOSE_FILE=used.yaml', fails: /RB0612/ }),
  'compose: down keeps an external volume without hooks': down({ ...WITHOUT_HOOK, change: 'mv override.yaml compose.override.yaml' }),
  'compose: run with down': down({ change: PROTECT, call: `run { 'down', '-v' }`, fails: /call compose.down/ }),
  'docker: an inherited variable changes': inheritedVariable('--env=TAG', true),
  'docker: an inherited variable of an env file changes, without replace':
    inheritedVariable('--env-file=names.env', false, { fails: /RB0905.*a different value of TAG/ }),
  // The daemon has its own network, in which nothing listens on this port.
  'docker: the new image cannot be pulled': async (project) => rejected(project, { module: 'docker', ...await replacement(project, '127.0.0.1:1/db:2') }),
  'docker: a replacement with an anonymous volume': async (project) => {
    const { call, ...row } = await replacement(project, 'box:1');
    return { ...row, recipe: recipeOf('docker', call), warns: /add "[0-9a-f]{64}:\/data" to the volumes option/ };
  },
};
