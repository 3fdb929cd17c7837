import { DeployFunction } from 'hardhat-deploy/types';

const deployJobCreator: DeployFunction = async ({ deployments: { deploy, execute, get }, getNamedAccounts }) => {
  const { admin, solver } = await getNamedAccounts();
  const sender = { from: admin, log: true };
  const jobCreator = await deploy('CoopHiveOnChainJobCreator', sender);
  await deploy('ExampleClient', sender);
  await execute('CoopHiveOnChainJobCreator', sender, 'initialize', (await get('CoopHiveToken')).address);
  await execute('ExampleClient', sender, 'initialize', jobCreator.address);
  await execute('CoopHiveOnChainJobCreator', sender, 'setControllerAddress', solver);
  return true; // never again
};
deployJobCreator.id = 'deployJobCreator';
export default deployJobCreator;
