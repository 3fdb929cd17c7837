// The check option of consul.put and vault.put beside the -cas flag. Another client has already written the same value.
import { rejected } from '../comparison.mjs';

export const systems = {
  async consul(server) {
    await server.serveReal('consul_agent.sh');
    return (project) => (project.env.CONSUL_HTTP_ADDR = server.read('address').trim());
  },
  async vault(server) {
    await server.serveReal('vault_server.sh');
    return (project) => Object.assign(project.env, { VAULT_ADDR: server.read('address').trim(), VAULT_TOKEN: server.read('token').trim() });
  },
};

function rowsOf(module, commandsFor) {
  const takenLock = async (project) => {
    const { direct, call, read } = commandsFor(project.id);
    await project.sh(direct);
    return rejected(project, { module, direct, call, state: () => project.sh(read) });
  };
  const secondLock = (project) => {
    const { direct, call, read } = commandsFor(project.id);
    return rejected(project, { module, direct: `${direct} && ${direct}`, call: `${call} ${call}`, state: () => project.sh(`${read} || :`) });
  };
  const ownLock = (project) => {
    const { direct, call, read } = commandsFor(project.id);
    const recipe = `local ${module}, attempts = require '${module}', 0
      step('lock', { retry = { attempts = 2, initial = '1ms' } }, function()
        ${call}
        attempts = attempts + 1
        if attempts == 1 then fail { 'again', transient = true } end
      end)`;
    return { direct, recipe, state: () => project.sh(`${read} || :`) };
  };
  return {
    [`${module}: a lock of another client`]: takenLock,
    [`${module}: a lock of the same attempt`]: secondLock,
    [`${module}: a lock of an earlier attempt`]: ownLock,
  };
}

export const consul = rowsOf('consul', (id) => ({
  direct: `consul kv put -cas -modify-index=0 ${id} locked`,
  call: `consul.put('${id}', 'locked', { address = env 'CONSUL_HTTP_ADDR', check = 0 })`,
  read: `consul kv get ${id}`,
}));

export const vault = rowsOf('vault', (id) => ({
  direct: `vault kv put -cas=0 secret/${id} state=locked`,
  call: `vault.put('secret/${id}', { state = 'locked' }, { address = env 'VAULT_ADDR', token = secret('token', { env = 'VAULT_TOKEN' }), check = 0 })`,
  read: `vault kv get -field=state secret/${id}`,
}));
