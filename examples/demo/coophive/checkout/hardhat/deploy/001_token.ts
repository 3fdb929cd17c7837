import { DeployFunction } from 'hardhat-deploy/types';

const deployToken: DeployFunction = async ({ deployments: { deploy }, getNamedAccounts }) => {
  const { admin } = await getNamedAccounts();
  console.log(`admin: ${admin}`);
  const args = ['CoopHive Token', 'LP', `1${'0'.repeat(27)}`];
  await deploy('CoopHiveToken', { from: admin, args, log: true });
  return true; // never again
};
deployToken.id = 'deployToken';
export default deployToken;
