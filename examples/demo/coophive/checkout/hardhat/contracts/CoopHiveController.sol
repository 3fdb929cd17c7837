// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './Initializable.sol';
import './Ownable.sol';

/// The one address that the services need: it knows those of the other contracts.
contract CoopHiveController is Ownable, Initializable {
  address private storageAddress;
  address private usersAddress;
  address private paymentsAddress;
  address private mediationAddress;
  address private jobCreatorAddress;

  function initialize(address deals, address users, address payments, address mediation, address jobCreator)
    external
    initializer
  {
    storageAddress = deals;
    usersAddress = users;
    paymentsAddress = payments;
    mediationAddress = mediation;
    jobCreatorAddress = jobCreator;
  }

  function setStorageAddress(address deals) external onlyOwner {
    storageAddress = deals;
  }

  function getStorageAddress() external view returns (address) {
    return storageAddress;
  }

  function getUsersAddress() external view returns (address) {
    return usersAddress;
  }

  function getPaymentsAddress() external view returns (address) {
    return paymentsAddress;
  }

  function getMediationAddress() external view returns (address) {
    return mediationAddress;
  }

  function getJobCreatorAddress() external view returns (address) {
    return jobCreatorAddress;
  }
}
