-- Decides whether a push that git reported as failed has nevertheless reached the remote.
local pushes = ...
local client = require 'runbook.git.client'

--- @class git.Refspec
--- @field source string empty for a deletion
--- @field destination? string
--- @field is_forced boolean

--- Splits an argument of git push: "main", "HEAD:main", "+main".
--- @param refspec string
--- @return git.Refspec
function pushes.parse(refspec)
  local plus, rest = refspec:match '^(%+?)(.*)$'
  local source, destination = rest:match '^(.*):([^:]+)$'
  return { source = source or rest, destination = destination, is_forced = plus == '+' }
end

--- Returns the full names that the destination of a refspec may have on the remote.
--- @param options git.Options
--- @param refspec git.Refspec
--- @return string[]
local function destination_names(options, refspec)
  local destination = refspec.destination
  if not destination then
    return { client.query(options, 'rev-parse', '--verify', '--symbolic-full-name', refspec.source) }
  elseif destination:find '^refs/' then
    return { destination }
  end
  return { 'refs/heads/' .. destination, 'refs/tags/' .. destination }
end

--- @param options git.Options
--- @param remote string
--- @param url string
--- @param refspec git.Refspec
--- @return boolean
local function has_arrived(options, remote, url, refspec)
  local names = destination_names(options, refspec)
  local ours = client.query(options, 'rev-parse', '--verify', refspec.source .. '^{}')
  if not ours or #names == 0 then
    return false
  end
  local refs = client.remote_refs(options, remote, url, names)
  local name = refs[names[1]] and names[1] or names[#names]
  local theirs = refs[name .. '^{}'] or refs[name]
  -- Only a branch may have moved on since. A tag must be at our commit, and so must the target of a forced push.
  if not theirs or theirs == ours or refspec.is_forced or name:find '^refs/tags/' then
    return theirs == ours
  end
  -- Fetches only the commits: remote-tracking branches stay where they are.
  client.run(options, {
    'fetch', '--quiet', '--no-write-fetch-head', '--no-tags', '--refmap=', '--', remote, name, reads = true,
  }, url)
  return client.query(options, 'merge-base', '--is-ancestor', ours, theirs) ~= nil
end

--- Returns whether the remote has everything that these refspecs push.
--- @param options git.Options
--- @param remote string
--- @param url string
--- @param refspecs string[]
--- @return boolean
function pushes.have_arrived(options, remote, url, refspecs)
  for _, refspec in ipairs(refspecs) do
    if not has_arrived(options, remote, url, pushes.parse(refspec)) then
      return false
    end
  end
  return true
end

return pushes
