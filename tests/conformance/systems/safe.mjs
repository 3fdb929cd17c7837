// A real Safe on anvil, with a mock of the Transaction Service. The owners execute each proposal at once.
import { trapRequest } from '../../support/traps.mjs';

export const isReal = true;
export const seconds = 3;

export const rows = {
  'safe.propose': async (project) => {
    // The default tests load this file without the npm packages.
    const { DELEGATE, Safe } = await import('../../support/safe.mjs');
    const { TransactionService } = await import('../../fakes/safe/service.mjs');
    const safe = await Safe.start(project);
    const service = await TransactionService.start(project, safe);
    service.delegates.push(DELEGATE.address);
    service.afterPost = (transaction) => safe.execute(transaction);
    project.env.KEY = DELEGATE.key;
    return {
      setup: `local owners = safe.account { address = '${safe.address}',
        chain = require('eth').chain { url = '${safe.url}', key = secret('key', { env = 'KEY' }) },
        service = { url = '${await trapRequest(project, service.origin, /^POST /)}/api', key = '${service.key}' } }`,
      call: `owners:propose('call', { to = '${DELEGATE.address}' })`,
      count: () => service.posts,
    };
  },
};
