-- Releases a tag: builds binaries and images for amd64 and arm64, publishes a page with checksums, and upgrades the
-- testing environment miner by miner. A second run does only the missing work, and reuses the built files.
--
--   runbook run recipes/teranode/release -p tag=v0.16.0 -p source=../teranode -p arm64=ssh:HOST

local builders = require 'builders'
local cluster = require 'cluster'
local crypto = require 'crypto'
local fs = require 'fs'
local git = require 'git'
local hints = require 'hints'
local images = require 'images'
local miner = require 'miner'
local process = require 'process'
local release_page = require 'release_page'
local tags = require 'tags'
local upgrading = require 'upgrading'
local version_scheme = require 'version_scheme'

local p = recipe {
  name = 'teranode/release',
  summary = 'Build binaries, images and a release page from a tag, then upgrade the testing environment',
  params = miner.parameters {
    tag = param.string { help = 'tag that has been pushed, such as v0.16.0' },
    source = param.path { default = '.', help = 'checkout of the repository with the tag' },
    scheme = param.string {
      default = 'vMAJOR.MINOR.PATCH[-beta-NUMBER]', help = 'version format; the part in brackets marks prereleases',
    },
    amd64 = param.string {
      required = false, may_change = true,
      help = 'where to build for amd64: ssh:HOST, or a command that runs locally (default: this machine, if it is '
        .. 'amd64)',
    },
    arm64 = param.string { required = false, may_change = true, help = 'where to build for arm64: ssh:HOST, or a '
      .. 'command that runs locally (default: this machine, if it is arm64)' },
    build = param.string {
      required = false, may_change = true,
      help = 'build command, run on the builder host in the source directory (default: docker build)',
    },
    check = param.string {
      default = './teranode.run --version', may_change = true,
      help = 'command that prints the version, run on the builder',
    },
    approve = param.string { required = false, help = 'command that decides whether the commit can be released; a '
      .. 'non-zero exit code stops the release' },
    signing_key = param.path { required = false, may_change = true, help = 'ssh key for signing the checksums' },
    image = param.string { default = 'ghcr.io/bsv-blockchain/teranode', help = 'name of the images, without a tag' },
    repository = param.string {
      required = false, help = 'GitHub repository as OWNER/NAME (default: taken from the git remote "origin")',
    },
    github = param.url { env = 'GITHUB_API_URL', default = 'https://api.github.com', help = "address of GitHub's API" },
    github_token = param.secret {
      env = 'GITHUB_TOKEN', may_change = true, help = "token with write permission for the repository's contents",
    },
    folder = param.path { default = 'releases', help = 'directory for the files of each release' },
    upgrade = param.boolean { default = true, help = 'upgrade the testing environment after publishing' },
    together = param.boolean {
      default = false, help = 'upgrade all miners at once; use this if the versions have different consensus rules',
    },
  },
  needs = { crane = '*', curl = '>=7.76', git = '>=2.31' },
  lock = function(p)
    return p.upgrade and 'teranode/environment' or 'teranode/release ' .. p.tag
  end,
}

local scheme = version_scheme.of(p.scheme)
local version = scheme:read(p.tag) or fail {
  ('%s does not match the version scheme %s'):format(p.tag, p.scheme), exit = 2, final = true,
  hint = 'to use another version format, set -p scheme=FORMAT, in which uppercase words stand for numbers',
}
local folder, image = ('%s/%s'):format(p.folder, p.tag), ('%s:%s'):format(p.image, p.tag)

local tag = step('find the tag', { timeout = '15m', on_replay = 'repeat' }, function()
  return tags.find(p.source, scheme, version)
end)
local place = step('find the GitHub repository', function()
  local url = git.run({ 'remote', 'get-url', 'origin', folder = p.source, reads = true }).text
  return p.repository or url:gsub('%.git/*$', ''):match '([%w_.-]+/[%w_.-]+)/*$'
    or fail { url .. ' is not a GitHub repository', hint = 'runbook resume -p repository=OWNER/NAME' }
end)
local github = { github = p.github, github_token = p.github_token, repository = place }
local home = p.upgrade and miner.home(p)

local published = step('check for an existing release', function()
  local function refuse(message, hint)
    fail { message, hint = hint, exit = 12, final = true }
  end
  local page, there = release_page.find(github, p.tag), images.find(image)
  if there and not next(there) then
    refuse(('%s already exists, and is not a multi-architecture image index'):format(image),
      'another user pushed this tag: use a new tag for a new version')
  end
  if release_page.is_complete(page) then
    if not (page.body or ''):find(tag.commit, 1, true) or not there then
      refuse(('the release %s already exists, but does not match commit %s, or its image %s is missing')
        :format(page.html_url, tag.commit, image),
        'the tag has moved, or another user created the release: use a new tag for a new version')
    end
    return page.html_url
  end
  for architecture in pairs(there or {}) do
    if not fs.exists(builders.record(folder, architecture)) then
      refuse(('%s already exists, but its build files are not in %s'):format(image, folder),
        'to finish the release, run `runbook resume` in the directory where the release was started. Otherwise, '
          .. 'release a new version')
    end
  end
  return false
end)
if home then
  step('check the test environment', function()
    local selector = 'app.kubernetes.io/managed-by=runbook'
    for _, object in ipairs(home:list { cluster.KIND, all_namespaces = true, selector = selector }) do
      local config = home:in_namespace(object.metadata.namespace):get('configmap/' .. object.spec.configMapName)
      if config.data.network == 'regtest' then
        return true
      end
    end
    fail {
      'there are no miners to upgrade', exit = 40,
      final = true, -- an unfinished run would keep the lock that the environment recipe needs
      hint = ('create the miners with: %s; then run this recipe again. To skip the upgrade instead, pass -p '
        .. 'upgrade=false'):format(hints.cluster_recipe(home, 'environment')),
    }
  end)
end

--- Writes the checksums, signed where there is a key, and returns all files of the page, the checksums last.
local function checksums(built)
  local files, lines = {}, {}
  local function add(name, sha256)
    files[#files + 1] = { name = name, path = ('%s/%s'):format(folder, name), sha256 = sha256 }
  end
  for index, architecture in ipairs(builders.ARCHITECTURES) do
    local one = built[architecture]
    add(one.archive, one.sha256)
    lines[index] = ('%s  %s\n'):format(one.sha256, one.archive)
  end
  local text = table.concat(lines)
  if p.signing_key then
    local signature = process.run({
      'ssh-keygen', '-Y', 'sign', '-n', 'file', '-f', p.signing_key, stdin = text, reads = true, quiet = true,
      env = { SSH_ASKPASS = '/bin/false', SSH_ASKPASS_REQUIRE = 'force' }, -- nobody is there to type a passphrase
    }).stdout
    fs.write(('%s/%s.sig'):format(folder, release_page.SUMS), signature)
    add(release_page.SUMS .. '.sig', crypto.sha256(signature))
  end
  fs.write(('%s/%s'):format(folder, release_page.SUMS), text)
  add(release_page.SUMS, crypto.sha256(text))
  return files
end

--- Reads the tags again, because a newer version may have been released during the build or before a resume.
local function is_still_newest()
  return tag.is_newest and tags.find(p.source, scheme, version).is_newest
end

if not published then
  local who = builders.find(p, folder)
  if p.approve then
    step('run the approval command', { timeout = '1h' }, function()
      process.sh { p.approve, cwd = p.source, env = { GIT_VERSION = p.tag, GIT_SHA = tag.commit }, idempotent = true }
    end)
  end
  local work = {}
  for _, architecture in ipairs(builders.ARCHITECTURES) do
    work[architecture] = function()
      return builders.build(p, tag, who[architecture], architecture, folder)
    end
  end
  -- One that fails leaves the other as it is: nothing is published before all are built.
  local built = parallel('build', work, { keep_going = true, timeout = '8h', on_replay = 'repeat' })
  local files = step('write checksums', function()
    return checksums(built)
  end)

  -- Who sees the page can have all that it names: so it comes last.
  local digest = step('push the images', { timeout = '2h', on_replay = 'repeat' }, function()
    tags.refuse_moved(p.source, p.tag, tag.commit)
    return images.publish(p.image, p.tag, built, folder)
  end)
  local page = step('draft the release', { on_replay = 'repeat' }, function()
    local notes = ('%s\n\nThe image is `%s@%s`. All is built of %s.'):format(tags.changes(p.source, tag), image, digest,
      tag.commit)
    return release_page.prepare(github, p.tag, notes, tag.commit)
  end)
  each('upload assets', files, {
    key = 'name', timeout = '1h', retry = { attempts = 3, on = { 'RB0612' } }, on_replay = 'repeat',
  }, function(file)
    release_page.upload(github, page, file)
  end)
  published = step('publish the release', { on_replay = 'repeat' }, function()
    tags.refuse_moved(p.source, p.tag, tag.commit)
    return release_page.publish(github, { id = page.id, tag_name = p.tag }, version.is_preview, is_still_newest())
  end)
end
if tag.is_newest then
  step('tag the image as latest', { on_replay = 'repeat' }, function()
    if not is_still_newest() then
      return log(('a newer version has been tagged, so %s does not become latest'):format(p.tag))
    end
    images.tag(p.image, 'latest', images.find(image))
  end)
end
output { page = published, image = image }

if home then
  local all = miner.find(home)
  upgrading.run(all, miner.choose(all), function()
    return image
  end, p)
end
