import { DeployFunction } from 'hardhat-deploy/types';

const deployController: DeployFunction = async ({ deployments: { deploy, execute, get }, getNamedAccounts }) => {
  const { admin } = await getNamedAccounts();
  const sender = { from: admin, log: true };
  const controller = await deploy('CoopHiveController', sender);
  const parts = ['Storage', 'Users', 'Payments', 'MediationRandom', 'OnChainJobCreator'];
  const addresses = await Promise.all(parts.map(async (part) => (await get(`CoopHive${part}`)).address));
  await execute('CoopHiveController', sender, 'initialize', ...addresses);
  for (const part of ['Storage', 'Payments', 'MediationRandom']) {
    await execute(`CoopHive${part}`, sender, 'setControllerAddress', controller.address);
  }
  return true; // never again
};
deployController.id = 'deployController';
export default deployController;
