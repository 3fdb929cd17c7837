-- Tags of the repository that a checkout comes from, for the bodies of steps. What the remote says counts: tags of the
-- checkout may be old.

local git = require 'git'
local version_scheme = require 'version_scheme'

local tags = {}

--- Returns the commits of all tags, by name.
--- @param source string the checkout
--- @return table<string, string>
local function list(source)
  local commits = {}
  local said = git.run { 'ls-remote', '--tags', 'origin', folder = source, reads = true, decode = 'lines' }
  for _, line in ipairs(said.value) do
    local commit, name = line:match '^(%x+)%s+refs/tags/(.+)$'
    if name then -- that of an annotated tag follows the tag itself, as NAME^{}
      commits[name:gsub('%^{}$', '')] = commit
    end
  end
  return commits
end

--- Returns the newest of some versions whose commit lies before another one; nil if none does.
local function last_before(source, commit, versions, commits)
  table.sort(versions, function(one, other)
    return version_scheme.is_older(other, one)
  end)
  for _, version in ipairs(versions) do
    local its = commits[version.name]
    if its ~= commit and git.run({
      'merge-base', '--is-ancestor', its, commit, folder = source, reads = true, check = false,
    }).code == 0 then
      return version.name
    end
  end
end

--- @class teranode.Tag
--- @field commit string
--- @field short string the same, as people write it
--- @field date string of the commit, in seconds since 1970
--- @field previous? string the last tag before it; for a version that is no preview, the last of these
--- @field since? string the commit of that tag
--- @field is_newest boolean whether no version but previews is newer

--- Finds the tag of a version. Fails if the remote has none.
--- @param source string the checkout
--- @param scheme teranode.VersionScheme
--- @param version teranode.Version
--- @return teranode.Tag
function tags.find(source, scheme, version)
  local commits = list(source)
  local commit = commits[version.name]
  if not commit then
    fail {
      ('the remote has no tag %s'):format(version.name),
      hint = ('git tag %s COMMIT; git push origin %s; then runbook resume'):format(version.name, version.name),
    }
  end
  local is_whole = git.run({ 'rev-parse', '--is-shallow-repository', folder = source, reads = true }).text == 'false'
  git.run {
    'fetch', '--quiet', '--no-tags', '--no-write-fetch-head', is_whole and '--refmap=' or '--unshallow', 'origin',
    'refs/tags/' .. version.name, folder = source, idempotent = true, timeout = '10m',
  }
  local older, is_newest = {}, not version.is_preview
  for name in pairs(commits) do
    local other = scheme:read(name)
    if other and version_scheme.is_older(other, version) and (version.is_preview or not other.is_preview) then
      older[#older + 1] = other
    elseif other and not other.is_preview and version_scheme.is_older(version, other) then
      is_newest = false
    end
  end
  local said = git.run { 'log', '-1', '--format=%h %ct', commit, '--', folder = source, reads = true }
  local short, date = said.text:match '(%x+) (%d+)'
  local previous = last_before(source, commit, older, commits)
  return {
    commit = commit, short = short, date = date, is_newest = is_newest, previous = previous, since = commits[previous],
  }
end

--- Fails if a tag is not at this commit any more.
--- @param source string the checkout
--- @param name string
--- @param commit string
function tags.refuse_moved(source, name, commit)
  local now = list(source)[name]
  if now ~= commit then
    fail {
      ('the tag %s has moved: this release is built from %s, but the tag is %s'):format(name, commit,
        now and 'at ' .. now or 'gone'), exit = 12,
      hint = ('to restore the tag, run: git push --force origin %s:refs/tags/%s. Or run `runbook cancel @last` and '
        .. 'release a new version')
        :format(commit, name),
    }
  end
end

--- Text of others as text: it is no markup, and calls nobody.
local function plain(text)
  return (text:gsub('[\\`*_%[%]<>~|]', '\\%0'):gsub('^[#+-]', '\\%0'):gsub('@', '@\226\129\160'))
end

local LONGEST = 100000 -- GitHub takes a text of 125000 letters

--- Returns what has changed since the tag before, in Markdown.
--- @param source string the checkout
--- @param tag teranode.Tag
--- @return string
function tags.changes(source, tag)
  local range = tag.since and ('%s..%s'):format(tag.since, tag.commit) or tag.commit
  local log = git.run {
    'log', '--no-merges', '--format=%h %s', range, '--', folder = source, reads = true, decode = 'lines',
  }
  local lines, size = { tag.previous and ('Changes since %s:\n'):format(tag.previous) or 'Changes:\n' }, 0
  for index, line in ipairs(log.value) do
    local short, subject = line:match '^(%x+) (.*)$'
    local shown = ('- %s (%s)'):format(plain(subject), short)
    size = size + #shown + 1
    if size > LONGEST then
      lines[#lines + 1] = ('- and %d more'):format(#log.value - index + 1)
      break
    end
    lines[#lines + 1] = shown
  end
  return table.concat(lines, '\n')
end

return tags
