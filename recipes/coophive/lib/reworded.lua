-- The former wording of prompts. Do not edit it: a run that has asked one keeps its answer only with the same text.

local _, handles = ...

return {
  clean = handles.reworded('The contracts on it, what the accounts have and all jobs are gone then. Keys stay.'),
  unreachable_host = handles.reworded('Nobody gets in there. If its programs run, or start again one day, two with '
    .. 'one key disturb each other.'),
}
