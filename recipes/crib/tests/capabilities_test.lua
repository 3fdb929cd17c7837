-- What the registry is told, as it was computed elsewhere.
local test = require 'test'
local capabilities = require 'capabilities'
local crib = require 'for_tests'

test('the capabilities registry is told what others computed', function()
  local vectors = crib.read 'capabilities_registry_vectors.json'
  for id, hashed in pairs(vectors.hashedCapabilityIds) do
    assert(capabilities.hashed_id(id) == hashed, id)
  end
  for peer_id, bytes in pairs(vectors.peerIdToBytes32) do
    assert(capabilities.p2p_id(peer_id) == bytes and capabilities.p2p_id('p2p_' .. peer_id) == bytes, peer_id)
  end
  local configs = vectors.capabilityConfigProto
  assert(capabilities.usual_config('consensus', 1) == configs.emptyDefault)
  assert(capabilities.usual_config('trigger', 1) == configs.remoteTrigger_20s_60s_min2)
  assert(capabilities.usual_config('target', 1) == configs.remoteTarget_signedReportSignatures)
  assert(capabilities.config {
    trigger = { registration_refresh = '1500ms', registration_expiry = '0s', min_responses = 300 },
  } == '0x0a00120f0a0808011080cab5ee01120018ac02')

  assert(capabilities.signer '0x4E7049207874e8c9fB7756231F322e0F5C602367'
    == '0x4e7049207874e8c9fb7756231f322e0f5c602367000000000000000000000000')
  assert(capabilities.encryption_public_key(3) == '0x000003' .. ('0'):rep(58))
end)

test('what is no capability, peer id or signer is refused', function()
  crib.refused('expected name@version', capabilities.hashed_id, 'streams-trigger')
  crib.refused('is not an ed25519 peer id', capabilities.p2p_id, 'QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N')
  crib.refused('is not an ed25519 peer id', capabilities.p2p_id, '12D3KooW0')
  crib.refused('20 bytes as hex', capabilities.signer, 'ab')
end)
