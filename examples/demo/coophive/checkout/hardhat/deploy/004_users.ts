import { DeployFunction } from 'hardhat-deploy/types';

const deployUsers: DeployFunction = async ({ deployments: { deploy, execute }, getNamedAccounts }) => {
  const { admin } = await getNamedAccounts();
  const sender = { from: admin, log: true };
  await deploy('CoopHiveUsers', sender);
  await execute('CoopHiveUsers', sender, 'initialize');
  return true; // never again
};
deployUsers.id = 'deployUsers';
export default deployUsers;
