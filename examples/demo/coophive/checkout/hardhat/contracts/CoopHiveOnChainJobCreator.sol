// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './ControllerOwnable.sol';
import './CoopHiveToken.sol';
import './Initializable.sol';

/// Gets the result of a job that it ordered.
interface JobClient {
  function submitResults(uint256 id, string memory dealId, string memory dataId) external;
}

/// Takes jobs from contracts. Its controller, an account, sees them in the log, has them done, and submits the results.
contract CoopHiveOnChainJobCreator is ControllerOwnable, Initializable {
  address private tokenAddress;
  uint256 private unused; // the next two are in the slots 4 and 5
  uint256 private requiredDeposit;
  uint256 private nextJobID;
  mapping(uint256 => address) private clients;

  event JobAdded(uint256 id, address client, address payee, string module, string[] inputs);

  function initialize(address token) external initializer {
    tokenAddress = token;
  }

  function getTokenAddress() external view returns (address) {
    return tokenAddress;
  }

  function getRequiredDeposit() external view returns (uint256) {
    return requiredDeposit;
  }

  function setRequiredDeposit(uint256 deposit) external onlyController {
    requiredDeposit = deposit;
  }

  /// The payee has allowed the controller to take the deposit.
  function runJob(string memory module, string[] memory inputs, address payee) external returns (uint256 id) {
    uint256 allowed = CoopHiveToken(tokenAddress).allowance(payee, getControllerAddress());
    require(allowed >= requiredDeposit, 'Token allowance not enough');
    id = nextJobID++;
    clients[id] = msg.sender;
    emit JobAdded(id, msg.sender, payee, module, inputs);
  }

  function submitResults(uint256 id, string memory dealId, string memory dataId) external onlyController {
    JobClient(clients[id]).submitResults(id, dealId, dataId);
  }
}
