-- The former wording of prompts. Do not edit it: a run that has asked one keeps its answer only with the same text.

local _, handles = ...

return {
  clean = handles.reworded('Their chain, coins, keys and settings are gone then. Databases that were given by an '
    .. 'address stay.'),
  diverged_miners = handles.reworded('They do not share a chain now: %s'),
  remove_miner = handles.reworded [[
%s of the network %s is removed, and with it its disks: %s. So is the key to what it has earned. To keep that, first
type `kubectl --namespace %s get secret teranode --output yaml`

To stop it and keep all of it, deny this, and type
`kubectl --namespace %s patch %s --type merge --patch '{"spec": {"enabled": false}}'`]],
  small_machine = handles.reworded('This machine has too little of: %s. The node may be slow, or end.'),
}
