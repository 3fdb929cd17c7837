-- The former wording of prompts. Do not edit it: a run that has asked one keeps its answer only with the same text.

local _, handles = ...

return {
  down = handles.reworded('The chain and all else in the cluster %s is lost. Keys stay.'),
}
