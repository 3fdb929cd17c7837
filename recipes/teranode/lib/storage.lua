-- On what disks of a Kubernetes cluster a miner can be.

local storage = {}

--- Returns the StorageClass of the disk that a miner's services share, which has to be ReadWriteMany, and that of
--- databases; for the body of a step. Where nobody can tell them the run ends, and names those that there are.
--- @param home kubectl.Cluster
--- @param given? string
--- @return { shared: string, own: string }
function storage.classes(home, given)
  local names, default = {}, nil
  for index, class in ipairs(home:list { 'storageclasses', all_namespaces = true }) do
    names[index] = class.metadata.name
    local notes = class.metadata.annotations or {}
    default = notes['storageclass.kubernetes.io/is-default-class'] == 'true' and class.metadata.name or default
  end
  local shared = given or default
  if not shared then
    fail {
      'this cluster has no default StorageClass', exit = 2, final = true,
      hint = #names > 0 and 'set -p storage_class=NAME, where NAME is one of ' .. table.concat(names, ', ')
        or 'install a provisioner for ReadWriteMany volumes (NFS, EFS, CephFS)',
    }
  end
  return { shared = shared, own = default or shared }
end

--- Ends the run if a parameter asks for another shared disk than the one that a miner already has.
--- @param object table the miner's Cluster
--- @param p { storage: string?, storage_class: string? }
function storage.reject_change(object, p)
  local disk = object.spec.sharedStorage
  for name, current in pairs { storage = disk.storageResources.requests.storage, storage_class = disk.storageClass } do
    if p[name] and p[name] ~= current then
      fail {
        ('%s was created with %s=%s, and this recipe cannot change its disk'):format(object.metadata.name, name,
          current),
        hint = ('omit the %s parameter, or first remove the miner with the remove_miner recipe'):format(name),
        exit = 2, final = true,
      }
    end
  end
end

return storage
