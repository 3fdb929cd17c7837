-- Files of plutus-ops and of upstream repositories, as people really save them.
local environments = require 'environments'
local plutus = require 'for_tests'
local source = require 'source'
local test = require 'test'
local upstream = require 'upstream'

local LIST = 'clusters/plutus/playground/default.nix'

--- What an edit makes of each file of plutus-ops.
local EDITS = {
  ['deploy.cue'] = function(file)
    return environments.add(file, 'staging', { name = 'erin', revisions = 'erin', label = 'erin' })
  end,
  ['revisions/combined.cue'] = function(file)
    return environments.combine(file, 'staging', 'erin')
  end,
  [LIST] = function(file)
    return environments.list(file, 'erin', "Erin's")
  end,
}

--- And what takes it back.
local BACK = {
  ['deploy.cue'] = environments.remove, ['revisions/combined.cue'] = environments.separate,
  [LIST] = environments.unlist,
}

local function edit(path, text)
  return EDITS[path](source.of(path, text, path:find 'nix$' and 'nix' or 'cue'))
end

--- Calls a function with each file, as several people save it.
local function as_saved(check)
  local files = plutus.ops()
  for path in pairs(EDITS) do
    local text = files[path]
    for name, saved in pairs {
      plainly = text, by_windows = text:gsub('\n', '\r\n'), without_last_line_end = text:gsub('\n$', ''),
      with_a_mark = '\239\187\191' .. text, with_blank_lines_at_the_end = text .. '\n\n',
      with_blanks_at_line_ends = text:gsub('\n', '  \n'), indented_by_spaces = text:gsub('\t', '  '),
    } do
      check(path, saved, name)
    end
  end
end

test('an edit adds lines and changes none, however the file was saved', function()
  as_saved(function(path, saved, name)
    local after = edit(path, saved).text
    local rest = after
    for line in saved:gmatch '[^\n]*\n?' do -- all old lines are there, in their order
      local from, to = rest:find(line, 1, true)
      assert(from, ('%s, %s: lost %q'):format(path, name, line))
      rest = rest:sub(to + 1)
    end
    local _, ends = after:gsub('\r\n', '')
    local _, all = after:gsub('\n', '')
    test.equal(ends, name == 'by_windows' and all or 0)
  end)
end)

test('the same edit again changes nothing, and taken back it leaves the file as it was', function()
  as_saved(function(path, saved, name)
    local once = edit(path, saved)
    test.equal({ name, edit(path, once.text).text:sub(-90) }, { name, once.text:sub(-90) })
    test.equal(edit(path, once.text).text, once.text)
    if name ~= 'without_last_line_end' then
      test.equal({ name, BACK[path](once, 'erin').text:sub(-60) }, { name, saved:sub(-60) })
      test.equal(BACK[path](once, 'erin').text, saved)
    end
  end)
end)

--- The error of an edit with other words in the file.
local function message(path, from, to)
  local text = plutus.ops()[path]
  local first, last = text:find(from, 1, true)
  local is_done, problem = pcall(edit, path, text:sub(1, first - 1) .. to .. text:sub(last + 1))
  return not is_done and problem.message
end

test('what cannot be understood is named by its line', function()
  test.equal(message('deploy.cue', '#portBase: 1787', '#portBase: 1776 + 11'),
    'deploy.cue:25: cannot determine the next free port because this #portBase is not a number literal: '
      .. '#portBase: 1776 + 11')
  test.equal(message('deploy.cue', '"pioneers": {', '"pioneers": jobs: {'),
    'deploy.cue:29: cannot parse this environment entry: "pioneers": jobs: {')
  test.equal(message('deploy.cue', '"pioneers"}', '"erin"}'),
    'deploy.cue:29: the environment pioneers already uses the host names derived from "erin": "pioneers": {')
  test.equal(message('deploy.cue', '"prod"', '"prod'), 'deploy.cue:14: unterminated string: '
    .. 'jobs: #jobs & {#namespace: "prod, #portBase: 1820}')
  test.equal(message('revisions/combined.cue', '"staging": staging', '"staging": staging & {}'),
    'revisions/combined.cue:1: expected the field for the revision staging to be on a separate line: package revisions')
  test.equal(message(LIST, 'pioneers.description', 'inherit (x) pioneers; more'),
    LIST .. ':8: cannot parse this namespace entry: inherit (x) pioneers; more = "Pioneers";')
end)

local function workflow(text, ref)
  return upstream.run_for(source.of('deploy.yml', text), ref).text
end

test('a workflow runs for one more branch, or for tags', function()
  local text = plutus.upstream()[upstream.WORKFLOW]
  local after = workflow(text, 'deploy-erin')
  test.equal(after, (text:gsub('      %- sprint%-%*\n', '%0      - deploy-erin\n')))
  test.equal(workflow(after, 'deploy-erin'), after)
  test.equal(workflow(text, upstream.DATES), (text:gsub('      %- sprint%-%*\n',
    '%0    tags:\n      - \'v[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]\'\n')))
  test.equal(workflow('on:\r\n  push:\r\n    branches: [ main, "x" ] # [a]\r\n', 'erin'),
    'on:\r\n  push:\r\n    branches: [ main, "x", erin ] # [a]\r\n')
  test.equal(workflow('"on":\n  push:\n    branches:\n    - main\njobs: {}\n', '1.10'),
    '"on":\n  push:\n    branches:\n    - main\n    - \'1.10\'\njobs: {}\n')
  local is_done, problem = pcall(workflow, 'name: x\non: push\n', 'erin')
  test.equal({ is_done, problem.message },
    { false, 'deploy.yml:1: cannot add an entry to "on: push: branches:" because its value '
      .. 'is not a plain list: name: x' })
end)

test('a branch is mapped once, and not to two environments', function()
  local text = plutus.upstream()[upstream.SCRIPT]
  local script = source.of('deploy-bitte', text)
  local after = upstream.map(script, 'deploy-erin', 'erin')
  test.equal(after.text, (text:gsub('    %[sprint[^\n]*\n', '%0    [deploy-erin]=erin\n')))
  test.equal(upstream.map(after, 'deploy-erin', 'erin').text, after.text)
  local _, problem = pcall(upstream.map, after, 'sprint-', 'erin')
  test.equal(problem.message, "deploy-bitte:8: the branch's lookup key, sprint-, is already mapped to sprint: "
    .. '[sprint-]=sprint # of this month')
end)
