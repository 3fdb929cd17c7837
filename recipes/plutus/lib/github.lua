-- What these recipes ask of GitHub's API. Everything is for the body of a step.

local crypto = require 'crypto'
local http = require 'http'
local json = require 'json'

local github = {}

--- What helps, by the status of the answer.
local MEANINGS = {
  [401] = 'set GITHUB_TOKEN=… to a valid token; then runbook resume',
  [403] = 'the token lacks a permission. Check its scopes with: gh auth status; then runbook resume',
  [404] = 'GitHub also returns 404 if the token lacks read access. Check the token with: gh auth status; then runbook '
    .. 'resume',
}

--- Sends a request to a path of the API. Returns false and the error if it fails.
--- @param p table parameters github, github_token
--- @param method string
--- @param path string "/repos/…"
--- @param call table options of http.request
--- @return boolean
--- @return table
local function try_request(p, method, path, call)
  call.method, call.url, call.bearer = method, p.github:gsub('/+$', '') .. path, p.github_token
  call.headers = { Accept = 'application/vnd.github+json', ['User-Agent'] = 'runbook' }
  return pcall(http.request, call)
end

--- Returns the response, or raises the error with a hint.
--- @param succeeded boolean
--- @param result table
--- @return table
local function checked(succeeded, result)
  if succeeded then
    return result
  end
  local detail = result.detail or {}
  result.hint = MEANINGS[detail.status] or result.hint
  if detail.status == 403 and (detail.body or ''):find 'rate limit' then
    result.transient, result.hint = true, "wait until GitHub's rate limit resets; then runbook resume"
  end
  error(result, 0)
end

--- The statuses with which GitHub redirects requests for a renamed or transferred repository.
local MOVED = { [301] = true, [307] = true }

--- Joins the parts of a path, percent-encoded.
local function path_of(...)
  return (table.concat({ ... }, '/'):gsub('[^%w/._~-]', function(letter)
    return ('%%%02X'):format(letter:byte())
  end))
end

--- Describes a repository, which may have been renamed or transferred.
--- @return { full_name: string, default_branch: string }
local function describe(p, repository)
  return checked(try_request(p, 'GET', path_of('/repos', repository), { follow_redirects = true })).value
end

--- Sends a request about a repository, under its current name. Statuses that are not in `expect` are errors.
--- @param p table parameters github, github_token
--- @param method string
--- @param repository string "owner/name"
--- @param path string below the repository: "pulls"
--- @param call? table options of http.request
--- @return table response
local function ask(p, method, repository, path, call)
  local succeeded, result = try_request(p, method, path_of('/repos', repository, path), call or {})
  if not succeeded and MOVED[(result.detail or {}).status] then
    return checked(try_request(p, method, path_of('/repos', describe(p, repository).full_name, path), call or {}))
  end
  return checked(succeeded, result)
end

--- Reads all pages of a list. Returns nil if GitHub responds with an expected status other than 200.
--- @param p table parameters github, github_token
--- @param repository string
--- @param path string
--- @param field string the member of the response that holds the items
--- @param expect? integer[]
--- @return table[]?
local function list_all(p, repository, path, field, expect)
  local items, page = {}, 0
  repeat
    page = page + 1
    local response = ask(p, 'GET', repository, path, { query = { per_page = 100, page = page }, expect = expect })
    if response.status ~= 200 then
      return nil
    end
    for _, item in ipairs(response.value[field]) do
      items[#items + 1] = item
    end
  until #response.value[field] < 100 or #items >= response.value.total_count
  return items
end

--- The repository that a remote leads to.
--- @param url string https, ssh or a path
--- @return string "owner/name"
function github.repository(url)
  return url:gsub('%.git/*$', ''):match '([%w_.-]+/[%w_.-]+)/*$'
    or fail { url .. ' is not a GitHub repository', hint = 'git remote set-url origin git@github.com:OWNER/NAME.git' }
end

--- The branch that a repository is merged into.
function github.base(p, repository)
  return describe(p, repository).default_branch
end

--- What a file holds on a branch, tag or commit, and the blob that it is; nil if there is none.
--- @return string?, string?
function github.read(p, repository, path, ref)
  local found = ask(p, 'GET', repository, 'contents/' .. path, { query = { ref = ref }, expect = { 200, 404 } })
  if found.status ~= 200 then
    return nil
  end
  local blob = found.value
  if blob.encoding == 'none' then -- above 1 MB, the content is left out
    blob = ask(p, 'GET', repository, 'git/blobs/' .. blob.sha).value
  end
  return crypto.base64_decode((blob.content:gsub('%s', ''))), blob.sha
end

--- The open pull request of a branch; nil if there is none.
function github.open_pull(p, repository, head, base)
  repository = describe(p, repository).full_name -- the filter needs the current owner
  local query = { head = ('%s:%s'):format(repository:match '^[^/]+', head), base = base, state = 'open' }
  return ask(p, 'GET', repository, 'pulls', { query = query }).value[1]
end

--- Makes a branch where another one is now. One that is there stays only if its pull request is open.
function github.branch(p, repository, name, from)
  if github.open_pull(p, repository, name, from) then
    return
  end
  ask(p, 'DELETE', repository, 'git/refs/heads/' .. name, { idempotent = true, expect = { 204, 422 } })
  local base = ask(p, 'GET', repository, 'git/ref/heads/' .. from).value.object.sha
  ask(p, 'POST', repository, 'git/refs', {
    json = { ref = 'refs/heads/' .. name, sha = base }, idempotent = true, expect = { 201, 422 },
  })
end

--- Whether the workflows of a repository have a secret; nil if the token may not ask.
--- @return boolean?
function github.has_secret(p, repository, name)
  local own = ask(p, 'GET', repository, 'actions/secrets/' .. name, { expect = { 200, 401, 403, 404 } }).status
  local shared = list_all(p, repository, 'actions/organization-secrets', 'secrets', { 200, 401, 403, 404 })
  for _, one in ipairs(shared or {}) do
    own = one.name == name and 200 or own
  end
  if own == 200 or own == 404 and shared then
    return own == 200
  end
end

--- What a branch, tag or commit is now.
--- @param p table parameters github, github_token
--- @param repository string
--- @param ref string
--- @return table { commit, built, checks }: whether all of its checks have passed; those that have not
function github.commit(p, repository, ref)
  if type(ref) ~= 'string' or ref == '' or ref:find('..', 1, true) then -- git has none with two dots
    fail {
      ('%s is not a branch, tag or commit of %s'):format(json.encode(ref), repository),
      hint = [[-p revisions='{"marlowe": "feature/erin"}': each value must be a string]], final = true,
    }
  end
  local answer = ask(p, 'GET', repository, 'commits/' .. ref, { expect = { 200, 404, 422 } })
  if answer.status ~= 200 then
    fail { ('%s has no commit %s'):format(repository, ref), hint = 'if the commit exists only locally, push it; then '
      .. 'runbook resume' }
  end
  local commit, open = answer.value.sha, {}
  local combined = ask(p, 'GET', repository, ('commits/%s/status'):format(commit)).value
  for _, status in ipairs(combined.statuses) do
    if status.state ~= 'success' then
      open[#open + 1] = ('%s: %s'):format(status.context, status.state)
    end
  end
  if combined.statuses[1] and not open[1] and combined.state ~= 'success' then -- these are the first 30
    open[1] = 'one of the others: ' .. combined.state
  end
  local runs = assert(list_all(p, repository, ('commits/%s/check-runs'):format(commit), 'check_runs'))
  for _, run in ipairs(runs) do
    local is_fine = run.conclusion == 'success' or run.conclusion == 'skipped' or run.conclusion == 'neutral'
    if not is_fine then
      open[#open + 1] = ('%s: %s'):format(run.name, run.conclusion or run.status)
    end
  end
  local count = #combined.statuses + #runs
  return { commit = commit, built = count > 0 and not open[1], checks = count > 0 and open or { 'it has no checks' } }
end

--- Opens a pull request, or finds the one that is open for this branch.
--- @param p table parameters github, github_token
--- @param repository string
--- @param pull table { title, body, head, base }
--- @return table { number, url }
function github.pull_request(p, repository, pull)
  local function find()
    return github.open_pull(p, repository, pull.head, pull.base)
  end
  local found = find()
  if not found then
    local answer = ask(p, 'POST', repository, 'pulls', {
      json = pull, idempotent = true, expect = { 201, 422 },
    })
    found = answer.status == 201 and answer.value or find()
    if not found then
      local errors = answer.value.errors or {}
      fail { ('GitHub rejected the pull request: %s'):format((errors[1] or {}).message or answer.value.message) }
    end
  end
  return { number = found.number, url = found.html_url }
end

--- What has become of a pull request.
--- @return string "open", "merged" or "closed"
function github.state(p, repository, number)
  local pull = ask(p, 'GET', repository, 'pulls/' .. number).value
  return pull.merged and 'merged' or pull.state
end

--- Changes a file on a branch, whoever else does meanwhile.
--- Errors: RB0704 it is refused; detail.protected: only a pull request may change it
--- @param p table parameters github, github_token
--- @param repository string
--- @param file table { path, branch }
--- @param change fun(text: string): string, string the new text, and what the commit says of it
function github.change(p, repository, file, change)
  for _ = 1, 10 do
    local before, blob = github.read(p, repository, file.path, file.branch)
    local after, message = change(before)
    if after == before then
      return
    end
    local answer = ask(p, 'PUT', repository, 'contents/' .. file.path, {
      json = { message = message, content = crypto.base64_encode(after), sha = blob, branch = file.branch },
      idempotent = true, expect = { 200, 201, 409 },
    })
    local said = answer.value.message
    if answer.status ~= 409 then
      return
    elseif not said:find 'does not match' and not said:find 'but expected' then -- nobody else who writes, too
      error({
        code = 'RB0704', message = ('%s, %s: %s'):format(repository, file.branch, said),
        detail = { protected = true }, hint = 'this change requires a pull request',
      }, 0)
    end
  end
  fail { ('cannot update %s: other commits repeatedly changed the file during the '
    .. 'update'):format(file.path), hint = 'runbook resume', transient = true }
end

return github
