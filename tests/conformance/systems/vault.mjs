// A real Vault. The versions of a secret count the writes.
import { trapRequest } from '../../support/traps.mjs';

export const isReal = true;

export async function start(project) {
  await project.serveReal('vault_server.sh');
  return { url: project.read('address').trim(), env: { TOKEN: project.read('token').trim() } };
}

export const rows = {
  'vault.run': async (project, { url, env }) => ({
    setup: `local server = vault.server { address = '${await trapRequest(project, url, /^POST /)}', token = secret('t', { env = 'TOKEN' }) }`,
    call: `server:run('POST', 'secret/data/${project.id}', { json = { data = { a = 'b' } }, timeout = limit })`,
    count: async () => {
      const response = await fetch(`${url}/v1/secret/metadata/${project.id}`, { headers: { 'x-vault-token': env.TOKEN } });
      return (await response.json()).data?.current_version ?? 0;
    },
  }),
};
