-- Reads the `flags` of git.clone that also concern the update of an existing clone.
local clone_flags, handles = ...

--- Returns whether a flag is present, with or without a value.
--- @param flags? string[]
--- @param name string
--- @return boolean
function clone_flags.has(flags, name)
  for _, flag in ipairs(flags or {}) do
    if flag:match '^[^=]*' == name then
      return true
    end
  end
  return false
end

--- Returns the last value of --branch or -b.
--- @param flags string[]
--- @return string?
local function branch_of(flags)
  local branch
  for index, flag in ipairs(flags) do
    if flag == '--branch' or flag:find '^%-[lnqsv]*b$' then
      branch = flags[index + 1]
    else
      branch = flag:match '^%-%-branch=(.+)' or flag:match '^%-[lnqsv]*b(.+)' or branch
    end
  end
  return branch
end

--- Returns the ref that the option or the flags select. Rejects flags that the checkout would override.
--- @param options git.clone.Options
--- @return string?
function clone_flags.selected_ref(options)
  for _, flag in ipairs { '--no-checkout', '-n', '--revision' } do
    if clone_flags.has(options.flags, flag) then
      handles.refuse('RB0306',
        ('git.clone checks out the ref option or the default branch, which overrides %s'):format(flag),
        'remove the flag, or use git.run { "clone", … }')
    end
  end
  local ref, branch = options.ref, branch_of(options.flags or {})
  if ref and branch and ref ~= branch and not ref:find '^%x+$' then -- a commit can be on that branch
    handles.refuse('RB0306', ('git.clone: ref = "%s" overrides --branch %s'):format(ref, branch), 'remove one of them')
  end
  return ref or branch
end

return clone_flags
