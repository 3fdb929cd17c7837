// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './ControllerOwnable.sol';
import './Initializable.sol';

/// Knows the token that jobs are paid with.
contract CoopHivePayments is ControllerOwnable, Initializable {
  address private tokenAddress;

  function initialize(address token) external initializer {
    tokenAddress = token;
  }

  function getTokenAddress() external view returns (address) {
    return tokenAddress;
  }
}
