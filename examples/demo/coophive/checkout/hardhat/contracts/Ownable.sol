// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

/// Belongs to the account that deployed it; `owner` is in slot 0.
abstract contract Ownable {
  address public owner = msg.sender;

  modifier onlyOwner() {
    require(msg.sender == owner, 'Ownable: caller is not the owner');
    _;
  }
}
