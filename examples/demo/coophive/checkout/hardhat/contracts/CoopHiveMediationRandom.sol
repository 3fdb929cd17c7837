// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './ControllerOwnable.sol';
import './Initializable.sol';

/// Stands where a mediator is drawn; no result comes to one.
contract CoopHiveMediationRandom is ControllerOwnable, Initializable {
  function initialize() external initializer {}
}
