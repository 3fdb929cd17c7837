// The seven accounts: as the environment says, or else the first ones of the phrase that every development chain knows.
// They are read when this file is imported, which is before hardhat.config.ts loads a file.
import { HDNodeWallet } from 'ethers';

const phrase = `${'test '.repeat(11)}junk`;

export const accounts = ['admin', 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory'].map(
  (name, index) => {
    const wallet = HDNodeWallet.fromPhrase(phrase, '', `m/44'/60'/0'/0/${index}`);
    return {
      name,
      address: process.env[`${name.toUpperCase()}_ADDRESS`] || wallet.address,
      privateKey: process.env[`${name.toUpperCase()}_PRIVATE_KEY`] || wallet.privateKey,
    };
  },
);
