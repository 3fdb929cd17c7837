-- Which namespaces these recipes act on: as for cribbit.sh, those whose names begin with crib-. Others are of somebody
-- who knows nothing of CRIB.

local namespaces = {}

local PREFIX = 'crib-'

--- Why a namespace is not taken; nil if it is.
--- @param p table parameter any_namespace
function namespaces.problem(p, name)
  if name:sub(1, #PREFIX) ~= PREFIX and not p.any_namespace then
    return ('%s is not a CRIB namespace: the name must start with %s'):format(name, PREFIX)
  end
end

--- Refuses the namespace of a run before its first step.
--- @param p table parameters namespace, any_namespace
function namespaces.check(p)
  local problem = namespaces.problem(p, p.namespace)
  if problem then
    fail {
      problem, hint = ('pass -p namespace=%sNAME. If you own the namespace and want to use it anyway, pass -p '
        .. 'any_namespace=yes'):format(PREFIX),
      exit = 2,
    }
  end
end

return namespaces
