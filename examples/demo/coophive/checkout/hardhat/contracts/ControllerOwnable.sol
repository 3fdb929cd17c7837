// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './Ownable.sol';

/// The owner says which account or contract controls it, until the owner forgoes that. The controller is in slot 1.
abstract contract ControllerOwnable is Ownable {
  address private controllerAddress;
  bool private isControllerFixed;

  modifier onlyController() {
    require(msg.sender == controllerAddress, 'ControllerOwnable: Only the controller can call this method');
    _;
  }

  function setControllerAddress(address controller) external onlyOwner {
    require(controller != address(0), 'ControllerOwnable: Controller address must be defined');
    require(!isControllerFixed, 'ControllerOwnable: canChangeControllerAddress is disabled');
    controllerAddress = controller;
  }

  function getControllerAddress() public view returns (address) {
    return controllerAddress;
  }

  function disableChangeControllerAddress() external onlyOwner {
    isControllerFixed = true;
  }
}
