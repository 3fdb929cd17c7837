import { DeployFunction } from 'hardhat-deploy/types';

const deployMediation: DeployFunction = async ({ deployments: { deploy, execute }, getNamedAccounts }) => {
  const { admin } = await getNamedAccounts();
  const sender = { from: admin, log: true };
  await deploy('CoopHiveMediationRandom', sender);
  await execute('CoopHiveMediationRandom', sender, 'initialize');
  return true; // never again
};
deployMediation.id = 'deployMediation';
export default deployMediation;
