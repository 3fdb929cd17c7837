import { DeployFunction } from 'hardhat-deploy/types';

const deployStorage: DeployFunction = async ({ deployments: { deploy, execute }, getNamedAccounts }) => {
  const { admin } = await getNamedAccounts();
  const sender = { from: admin, log: true };
  await deploy('CoopHiveStorage', sender);
  await execute('CoopHiveStorage', sender, 'initialize');
  return true; // never again
};
deployStorage.id = 'deployStorage';
export default deployStorage;
