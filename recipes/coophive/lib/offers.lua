-- Compares the solver's resource offers with the parameter offer_gpu. The solver keeps an offer until it restarts, and
-- a provider does not replace an offer that the solver already has.

local http = require 'http'

local offers = {}

--- Whether the solver has an active offer from a provider. Call it inside a step.
--- Errors: RB1212: all the provider's offers contradict `gpu`
--- @param options { solver: string, provider: string, gpu: boolean, hint: string } the solver's URL, the provider's
---   address, whether it must offer a GPU, and how to restart the solver
--- @return boolean
function offers.exist(options)
  local url = ('%s/api/v1/resource_offers?active=true&resource_provider=%s'):format(options.solver, options.provider)
  local active = http.get({ url = url, decode = 'json' }).value or {}
  for _, offer in ipairs(active) do
    local details = offer.job_offer -- CoopHive's misnomer, which a checkout may have corrected
    if not details then
      log "the solver's offer has an unknown format, and was not compared with offer_gpu"
      return true
    elseif (details.spec.gpu > 0) == options.gpu then
      return true
    end
  end
  if #active > 0 then
    fail {
      ('the solver still has an earlier offer %s a GPU'):format(options.gpu and 'without' or 'with'),
      hint = options.hint,
    }
  end
  return false
end

return offers
