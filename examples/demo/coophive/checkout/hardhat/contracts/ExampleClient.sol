// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './CoopHiveOnChainJobCreator.sol';
import './Initializable.sol';
import './Ownable.sol';

/// Orders a cowsay job and keeps its result.
contract ExampleClient is Ownable, Initializable, JobClient {
  address private jobManager;
  mapping(uint256 => string) private results;

  event JobCreated(uint256 id, string message);
  event JobCompleted(uint256 id, string dealId, string dataId);

  function initialize(address manager) external initializer {
    jobManager = manager;
  }

  function runCowsay(string memory message) external {
    string[] memory inputs = new string[](1);
    inputs[0] = string.concat('Message=', message);
    uint256 id = CoopHiveOnChainJobCreator(jobManager).runJob('cowsay:v0.0.1', inputs, msg.sender);
    emit JobCreated(id, message);
  }

  function submitResults(uint256 id, string memory dealId, string memory dataId) external {
    require(msg.sender == jobManager, 'Only the job manager can call this method');
    results[id] = dataId;
    emit JobCompleted(id, dealId, dataId);
  }

  /// Empty until the job is done.
  function getJobResult(uint256 id) external view returns (string memory) {
    return results[id];
  }
}
