import { strict as assert } from 'assert';
import { deployments, ethers, getNamedAccounts } from 'hardhat';

/// The deployed contract, as this account calls it.
async function contract(name: string, account = 'admin') {
  const signer = await ethers.getSigner((await getNamedAccounts())[account]);
  return ethers.getContractAt(name, (await deployments.get(name)).address, signer);
}
const refuses = (call: Promise<unknown>, reason: string) =>
  assert.rejects(call, (error: Error) => error.message.includes(reason));

beforeEach(async () => {
  await deployments.fixture();
});

describe('the contracts', () => {
  it('are initialised once', async () => {
    const again = 'Initializable: contract is already initialized';
    for (const name of ['CoopHiveStorage', 'CoopHiveUsers', 'CoopHiveMediationRandom']) {
      await refuses((await contract(name)).initialize(), again);
    }
    for (const name of ['CoopHivePayments', 'CoopHiveOnChainJobCreator', 'ExampleClient']) {
      await refuses((await contract(name)).initialize(ethers.ZeroAddress), again);
    }
  });

  it('take a controller from their owner alone, until that is forgone', async () => {
    const { solver } = await getNamedAccounts();
    const token = await contract('CoopHiveToken');
    await refuses((await contract('CoopHiveToken', 'solver')).setControllerAddress(solver), 'not the owner');
    await refuses(token.setControllerAddress(ethers.ZeroAddress), 'Controller address must be defined');
    await token.disableChangeControllerAddress();
    await refuses(token.setControllerAddress(solver), 'canChangeControllerAddress is disabled');
  });
});

describe('the users', () => {
  it('are listed once, in a role that they have', async () => {
    const users = await contract('CoopHiveUsers', 'solver');
    const { solver } = await getNamedAccounts();
    await refuses(users.addUserToList(0), 'User must exist');
    await users.updateUser('', 'http://localhost:8080', [0]);
    await refuses(users.addUserToList(1), 'User must have that role');
    await users.addUserToList(0);
    await refuses(users.addUserToList(0), 'User is already part of that list');
    assert.deepEqual([...(await users.showUsersInList(0))], [solver]);
    assert.equal((await users.getUser(solver)).url, 'http://localhost:8080');
  });
});

describe('a job on chain', () => {
  it('needs an allowance for the deposit, and gets its result from the controller', async () => {
    const { solver } = await getNamedAccounts();
    const asSolver = await contract('CoopHiveOnChainJobCreator', 'solver');
    await asSolver.setRequiredDeposit(2n * 10n ** 18n);
    const client = await contract('ExampleClient', 'job_creator');
    await refuses(client.runCowsay('moo'), 'Token allowance not enough');
    await (await contract('CoopHiveToken', 'job_creator')).approve(solver, 2n * 10n ** 18n);
    await client.runCowsay('moo');
    assert.equal(await client.getJobResult(0), '');
    await refuses(
      (await contract('CoopHiveOnChainJobCreator')).submitResults(0, 'deal', 'data'),
      'Only the controller',
    );
    await asSolver.submitResults(0, 'deal', 'data');
    assert.equal(await client.getJobResult(0), 'data');
  });
});
