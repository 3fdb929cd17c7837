// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './Initializable.sol';
import './Ownable.sol';

enum ServiceType { Solver, Mediator, ResourceProvider, JobCreator }

/// Who takes part, and where each can be reached. Everybody writes only of himself.
contract CoopHiveUsers is Ownable, Initializable {
  struct User {
    address userAddress;
    string metadataCID;
    string url;
    ServiceType[] roles;
  }

  mapping(address => User) private users;
  mapping(ServiceType => address[]) private lists;

  function initialize() external initializer {}

  /// Of an unknown account: all fields empty.
  function getUser(address user) external view returns (User memory) {
    return users[user];
  }

  function updateUser(string memory metadataCID, string memory url, ServiceType[] memory roles) external {
    users[msg.sender] = User(msg.sender, metadataCID, url, roles);
  }

  function showUsersInList(ServiceType role) external view returns (address[] memory) {
    return lists[role];
  }

  function addUserToList(ServiceType role) external {
    require(users[msg.sender].userAddress != address(0), 'User must exist');
    require(hasRole(users[msg.sender].roles, role), 'User must have that role');
    address[] storage list = lists[role];
    for (uint256 i = 0; i < list.length; i++) {
      require(list[i] != msg.sender, 'User is already part of that list');
    }
    list.push(msg.sender);
  }

  function hasRole(ServiceType[] storage roles, ServiceType role) private view returns (bool) {
    for (uint256 i = 0; i < roles.length; i++) {
      if (roles[i] == role) return true;
    }
    return false;
  }
}
