// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

/// A contract that can be initialised once. Its flag is one byte, in the slot of what is declared before it.
abstract contract Initializable {
  uint8 private _initialized;

  event Initialized(uint8 version);

  modifier initializer() {
    require(_initialized == 0, 'Initializable: contract is already initialized');
    _initialized = 1;
    _;
    emit Initialized(1);
  }
}
