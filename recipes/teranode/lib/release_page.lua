-- The page of a release at GitHub, for the bodies of steps: a draft until all files are there.

local http = require 'http'
local process = require 'process'

local release_page = {}

--- The file that is sent last: where it is, all others are.
release_page.SUMS = 'SHA256SUMS'

--- What helps, by the status of the answer.
local MEANINGS = {
  [401] = 'set GITHUB_TOKEN=… to a valid token; then runbook resume',
  [403] = "the token has no write permission for the repository's contents. To check its scopes, run: gh auth status",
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

--- Sends a request about the releases of a repository, under its current name.
--- @param p table parameters github, github_token, repository
--- @param method string
--- @param path string "/tags/v1.0"
--- @param call? table of http.request
--- @return table of http.request
local function ask(p, method, path, call)
  local function send(repository)
    return try_request(p, method, ('/repos/%s/releases%s'):format(repository, path), call or {})
  end
  local succeeded, result = send(p.repository)
  if not succeeded and MOVED[(result.detail or {}).status] then
    local moved = checked(try_request(p, 'GET', '/repos/' .. p.repository, { follow_redirects = true }))
    return checked(send(moved.value.full_name))
  end
  return checked(succeeded, result)
end

--- Updates a release and returns it. GitHub removes the tag of a draft unless the update repeats it.
--- @param p table parameters github, github_token, repository
--- @param page { id: integer, tag_name: string }
--- @param fields table
--- @return table
local function update(p, page, fields)
  fields.tag_name = page.tag_name
  local updated = ask(p, 'PATCH', '/' .. page.id, { json = fields, idempotent = true }).value
  if updated.tag_name ~= page.tag_name then
    fail {
      ('the release %s has the tag %s instead of %s'):format(updated.html_url, updated.tag_name, page.tag_name),
      hint = 'correct the tag on the release page; then runbook resume',
    }
  end
  return updated
end

--- Finds the page of a tag: the published one, else a draft; nil if there is none.
--- @param p table parameters github, github_token, repository
--- @param tag string
--- @return table? as GitHub describes it
function release_page.find(p, tag)
  local published = ask(p, 'GET', '/tags/' .. tag, { expect = { 200, 404 } })
  if published.status == 200 then
    return published.value
  end
  for number = 1, 100 do
    local list = ask(p, 'GET', '', { query = { per_page = 100, page = number } }).value
    for _, release in ipairs(list) do
      if release.tag_name == tag then
        return release
      end
    end
    if #list < 100 then
      return nil
    end
  end
end

--- Whether everybody can download a release.
--- @param page? table of release_page.find
--- @return boolean
function release_page.is_complete(page)
  for _, file in ipairs(page and not page.draft and page.assets or {}) do
    if file.name == release_page.SUMS and file.state == 'uploaded' then
      return true
    end
  end
  return false
end

--- Makes sure that there is a page for a tag, and that it has these notes. What others have written there stays.
--- @param p table parameters github, github_token, repository
--- @param tag string
--- @param notes string
--- @param commit string stands in the notes
--- @return { id: integer, tag_name: string, upload_url: string }
function release_page.prepare(p, tag, notes, commit)
  local page = release_page.find(p, tag)
  if not page then
    page = ask(p, 'POST', '', {
      json = { tag_name = tag, name = tag, body = notes, draft = true }, idempotent = true, -- else it is found
    }).value
  elseif not (page.body or ''):find(commit, 1, true) then
    local text = page.body and page.body ~= '' and page.body .. '\n\n' .. notes or notes
    update(p, page, { body = text })
  end
  return { id = page.id, tag_name = tag, upload_url = page.upload_url }
end

--- Returns where files are sent to. A token goes to no other host than GitHub's own.
local function upload_url(p, page)
  local url = page.upload_url:gsub('{.*$', '')
  local host, own = url:match '^https?://[^/]+', p.github:match '^https?://[^/]+'
  if host ~= own and host ~= own:gsub('//api%.', '//uploads.') then
    fail { ('the upload URL points to %s, which is not a GitHub host'):format(host or url) }
  end
  return url
end

--- Sends a file, unless the page has it. One that has arrived in part, or is another, gives way.
--- @param p table parameters github, github_token, repository
--- @param page { id: integer, upload_url: string }
--- @param file { name: string, path: string, sha256: string }
function release_page.upload(p, page, file)
  for _, there in ipairs(ask(p, 'GET', '/' .. page.id).value.assets) do
    if there.name == file.name then
      if there.state == 'uploaded' and there.digest == 'sha256:' .. file.sha256 then
        return
      end
      ask(p, 'DELETE', '/assets/' .. there.id, { idempotent = true, expect = { 204, 404 } })
    end
  end
  local sent = process.run {
    'curl', '--config', '-', '--fail-with-body', '--silent', '--show-error', '--request', 'POST', '--upload-file',
    file.path, '--header', 'Content-Type: application/octet-stream',
    ('%s?name=%s'):format(upload_url(p, page), file.name),
    stdin = ('header = "Authorization: Bearer %s"\n'):format(p.github_token), decode = 'json', idempotent = true,
    timeout = '1h',
  }
  if sent.value.name ~= file.name or sent.value.digest and sent.value.digest ~= 'sha256:' .. file.sha256 then
    fail { ('the name or checksum of the uploaded file %s does not match the local '
      .. 'file'):format(file.name), transient = true }
  end
end

--- Shows a page to everybody.
--- @param p table parameters github, github_token, repository
--- @param page { id: integer, tag_name: string }
--- @param is_preview boolean
--- @param is_latest boolean
--- @return string its address
function release_page.publish(p, page, is_preview, is_latest)
  return update(p, page, { draft = false, prerelease = is_preview, make_latest = tostring(is_latest == true) }).html_url
end

return release_page
