-- The former wording of prompts. Do not edit it: a run that has asked one keeps its answer only with the same text.

local _, handles = ...

return {
  built_commits = handles.reworded('Deploy them to %s now?'),
  deploy_core = handles.reworded('This also brings what others have merged since its last deployment:\n\n%s'),
  deploy_jobs = handles.reworded('Bring this to %s?\n\n%s'),
  manual_core = handles.reworded [[
Only core-1 can %s, since the token for nomad may not.

1. In a checkout of what was merged: `bitte deploy core-1`, or `bitte rebuild -o core-1` where `bitte` has no `deploy`.
2. The workflow *Deploy* of plutus-ops has failed meanwhile, also for other environments: run it again.
]],
  unbuilt_commits = handles.reworded('Deploy them to %s now? The cluster builds what is not built itself: that takes '
    .. 'an hour, and the deployment may be given up before.'),
}
