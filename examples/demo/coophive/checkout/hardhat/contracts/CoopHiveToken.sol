// SPDX-License-Identifier: MIT
pragma solidity ^0.8.21;

import './ControllerOwnable.sol';

/// An ERC-20 token. All of it belongs to the deployer at first; the supply is in slot 4.
contract CoopHiveToken is ControllerOwnable {
  mapping(address => uint256) public balanceOf;
  mapping(address => mapping(address => uint256)) public allowance;
  uint256 public totalSupply;
  string public name;
  string public symbol;

  event Transfer(address indexed from, address indexed to, uint256 value);
  event Approval(address indexed owner, address indexed spender, uint256 value);

  constructor(string memory itsName, string memory itsSymbol, uint256 supply) {
    name = itsName;
    symbol = itsSymbol;
    totalSupply = supply;
    balanceOf[msg.sender] = supply;
    emit Transfer(address(0), msg.sender, supply);
  }

  function decimals() external pure returns (uint8) {
    return 18;
  }

  function transfer(address to, uint256 amount) external returns (bool) {
    move(msg.sender, to, amount);
    return true;
  }

  function approve(address spender, uint256 amount) external returns (bool) {
    allowance[msg.sender][spender] = amount;
    emit Approval(msg.sender, spender, amount);
    return true;
  }

  function transferFrom(address from, address to, uint256 amount) external returns (bool) {
    require(allowance[from][msg.sender] >= amount, 'ERC20: insufficient allowance');
    allowance[from][msg.sender] -= amount;
    move(from, to, amount);
    return true;
  }

  function move(address from, address to, uint256 amount) private {
    require(balanceOf[from] >= amount, 'ERC20: transfer amount exceeds balance');
    balanceOf[from] -= amount;
    balanceOf[to] += amount;
    emit Transfer(from, to, amount);
  }
}
