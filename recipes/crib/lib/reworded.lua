-- The former wording of prompts. Do not edit it: a run that has asked one keeps its answer only with the same text.

local _, handles = ...

return {
  purge = handles.reworded('The namespace %s is removed, and with it the keys to these balances. To have them back, '
    .. 'go on with `runbook resume -p return_to=ADDRESS`.'),
  purge_with_refund = handles.reworded('The namespace %s is removed, and with it the keys to these balances. What '
    .. 'the nodes have is sent to %s first.'),
}
