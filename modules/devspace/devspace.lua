-- Beside the primitives: a handle, which is a table of options with the primitives as methods, and
-- declares its cluster as a target of the run.
local M, handles = ...

--- @class devspace.ProjectOptions
--- @field cwd? string directory that contains devspace.yaml; default: the project root
--- @field config? string configuration file; default: devspace.yaml
--- @field context? string kubeconfig context; default: the current context
--- @field namespace? string namespace to deploy to; default: the context's namespace
--- @field kubeconfig? string kubeconfig file; default: $KUBECONFIG or ~/.kube/config
--- @field bind_context? boolean child processes also use this context and namespace; default: true
--- @field profiles? string[] profiles to apply, in order
--- @field vars? table values for the variables in devspace.yaml
--- @field env? table environment variables for devspace and its child processes; may contain secrets
--- @field timeout? string timeout for each call
--- @field project? string name of the handle and its target; default: "project", then "project 2" …

--- A handle for a project and the cluster it is deployed to. Every primitive is available as a method that takes
--- a table of the remaining options: `project:deploy { override_image_tag = "v1.2.3" }`,
--- `project:run { "ttl", args = { "crib-a", "7d" } }`.
--- @class devspace.Project
--- @field name string
local Project = handles.class(M, 'cwd')

--- Returns a project handle and records its cluster as a target of the run. A resume against a different server or
--- namespace is rejected. An omitted context or namespace is read from the kubeconfig at the start of each session.
--- Errors: RB3108 no such context · RB1209 the target has changed
--- ```lua
--- local devspace = require 'devspace'
--- local project = devspace.project { cwd = 'shop', context = 'staging', namespace = 'shop' }
--- step('deploy', function() return project:deploy {} end)
--- ```
--- @param options? devspace.ProjectOptions
--- @return devspace.Project
function M.project(options)
  return handles.targeted(Project, 'project', options, function(known)
    local found = M.connect(known)
    known.context, known.namespace = found.context, found.namespace
    return { server = found.server, namespace = found.namespace }
  end)
end

return M
