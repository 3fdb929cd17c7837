import { DeployFunction } from 'hardhat-deploy/types';

const deployPayments: DeployFunction = async ({ deployments: { deploy, execute, get }, getNamedAccounts }) => {
  const { admin } = await getNamedAccounts();
  const sender = { from: admin, log: true };
  const payments = await deploy('CoopHivePayments', sender);
  await execute('CoopHivePayments', sender, 'initialize', (await get('CoopHiveToken')).address);
  await execute('CoopHiveToken', sender, 'setControllerAddress', payments.address);
  return true; // never again
};
deployPayments.id = 'deployPayments';
export default deployPayments;
