-- The secrets of an OCR3 configuration. They are derived from ocr_seed, or else from the deployer's key. Only a seed
-- replaces a private secret that came from elsewhere.

local crypto = require 'crypto'
local ocr3 = require 'ocr3'
local offchain = require 'ocr3_offchain'

local secrets = {}

--- The hash of the publicly known secret that Chainlink's scripts and runbook 0.7 use by default.
local PUBLIC_SECRET_HASH = 'f5beca3bb11406079dc174183105c474c862a73c257ce8b3d9f5ca065e626469'

--- @param p { chain_id: integer, ocr_seed?: string, key?: string }
--- @param contract string
--- @return { shared_secret: string, ephemeral_key: string }
function secrets.of(p, contract)
  local seed = p.ocr_seed or crypto.hex_encode(crypto.hex_decode(p.key --[[@as string]])) -- with or without 0x
  return ocr3.secrets { seed = seed, chain_id = p.chain_id, contract = contract }
end

local function has_hash(event, hash)
  return event.offchainConfig:lower():find(hash, 1, true) ~= nil
end

--- Returns whether the run lacks the private secret of the configuration on the chain, and was given no new one.
local function is_protected(p, contract, event)
  if p.ocr_seed or has_hash(event, PUBLIC_SECRET_HASH) then
    return false
  end
  return not has_hash(event, crypto.keccak256({ secrets.of(p, contract).shared_secret, hex = true }):sub(3))
end

--- Returns the fields in which the configuration on the chain differs. A protected secret is not a difference.
--- @param p table as for secrets.of
--- @param contract string
--- @param wanted table the result of ocr3.set_config
--- @param event table the arguments of the last ConfigSet event
--- @return string[]
function secrets.changes(p, contract, wanted, event)
  local changes, keeps_secret = {}, is_protected(p, contract, event)
  for _, field in ipairs(ocr3.difference(wanted, event)) do
    if not (keeps_secret and field == offchain.SHARED_SECRET_FIELD) then
      table.insert(changes, field)
    end
  end
  return changes
end

--- Returns whether setConfig is needed. Fails if it would replace a protected secret.
--- @param p table as for secrets.of
--- @param contract string
--- @param wanted table the result of ocr3.set_config
--- @param event? table the arguments of the last ConfigSet event, if there is one
--- @return boolean
function secrets.must_send(p, contract, wanted, event)
  if not event then
    return true
  end
  local changes = secrets.changes(p, contract, wanted, event)
  if changes[1] and is_protected(p, contract, event) then
    fail {
      ('cannot change %s on %s without ocr_seed: the secret of its configuration does not come from this key')
        :format(table.concat(changes, ', '), contract),
      hint = 'set KEYSTONE_OCR_SEED to the seed that was used, or to a new one, then run: runbook resume '
        .. '--may-change ocr_seed',
      exit = 2,
    }
  end
  return changes[1] ~= nil
end

return secrets
