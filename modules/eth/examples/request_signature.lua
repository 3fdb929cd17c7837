local eth = require "eth"
step("sign the vote", function()
  return eth.request_signature {
    url = env "RPC_URL",
    sender = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8",
    signer = { cast = { "--ledger" } },
    typed_data = {
      types = { Vote = { { name = "proposal", type = "uint256" } } },
      primaryType = "Vote",
      domain = { name = "Council", chainId = 1 },
      message = { proposal = 7 },
    },
  }
end)
