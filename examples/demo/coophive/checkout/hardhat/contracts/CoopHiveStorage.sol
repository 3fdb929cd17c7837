// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './ControllerOwnable.sol';
import './Initializable.sol';

/// Stands where the deals are kept; the stand-ins keep theirs in the solver.
contract CoopHiveStorage is ControllerOwnable, Initializable {
  function initialize() external initializer {}
}
