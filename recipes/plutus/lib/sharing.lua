-- Several environments can use one directory in revisions/. In plutus-ops, dev-node uses that of staging.

local environments = require 'environments'

local sharing = {}

--- Returns the names of the other environments that use the same revisions directory as this one.
--- @param deploy plutus.Source deploy.cue
--- @param name string
--- @return string[]
function sharing.others(deploy, name)
  local folder, names = environments.find(deploy, name).revisions, {}
  for _, other in ipairs(environments.of(deploy)) do
    if folder and other.revisions == folder and other.name ~= name then
      names[#names + 1] = other.name
    end
  end
  return names
end

--- Asks for approval if a change to a revisions directory also affects other environments.
--- @param folder string the directory in revisions/
--- @param others? string[] the result of sharing.others; nil if the run did not record it
function sharing.approve(folder, others)
  if others and others[1] then
    gate('change the shared revisions', {
      text = ('revisions/%s is also used by %s. Its commits are deployed there too. Continue?'):format(
        folder, table.concat(others, ', ')),
    })
  end
end

return sharing
