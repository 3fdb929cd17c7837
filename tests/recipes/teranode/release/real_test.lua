-- recipes/teranode/release with real tools, through crashes. release_test.mjs starts what is around it, and says in the
-- environment where that is.
local fs = require 'fs'
local http = require 'http'
local process = require 'process'
local test = require 'test'

-- A repository of its own at the stand-in for GitHub, with a tag. All of them have the same commits.
local BEGIN = [[
name=t$(date +%s%N)
bare=$GITHUB_FOLDER/repositories/bsv/$name.git
git init --quiet --bare --initial-branch=main "$bare"
git clone --quiet "https://github.com/bsv/$name" "$name" 2>/dev/null
cp -r "$SOURCE"/. "$name"
cd "$name"
export GIT_AUTHOR_DATE=2026-01-01T00:00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
git add .
git commit --quiet --message 'Begin'
git tag v0.1.0
git commit --quiet --allow-empty --message 'Say the version'
git tag --annotate --message 'The second' v0.2.0
git push --quiet origin main v0.1.0 v0.2.0
echo "$name"]]

local CHECK = '$([ "$ARCHITECTURE" = amd64 ] || echo qemu-aarch64-static) ./teranode.run --version'

local NAMES = {
  'GITHUB_API_URL', 'GITHUB_FOLDER', 'GIT_CONFIG_GLOBAL', 'GOCACHE', 'HOME', 'PATH', 'REGISTRY', 'SOURCE',
}

test('one release, with the same files', function()
  local variables = {}
  for _, name in ipairs(NAMES) do
    variables[name] = env(name)
  end
  variables.GITHUB_TOKEN = env 'WRITER' -- `env` gives nothing whose name is that of a secret
  local place = fs.temp()
  local name = process.sh({ BEGIN, cwd = place, idempotent = true }).text
  local image = ('%s/bsv/%s'):format(variables.REGISTRY, name)

  --- What everybody sees, and how often a page was made.
  local function published()
    local seen = { files = {}, tags = {} }
    local url = ('%s/repos/bsv/%s/releases'):format(variables.GITHUB_API_URL, name)
    for _, release in ipairs(http.get(url, { bearer = variables.GITHUB_TOKEN }).value) do
      for _, file in ipairs(release.assets) do
        seen.files[#seen.files + 1] = { release.tag_name, release.draft, file.name, file.state, file.digest }
      end
    end
    for _, tag in ipairs(process.run({ 'crane', 'ls', image, reads = true, decode = 'lines' }).value) do
      seen.tags[tag] = process.run({ 'crane', 'digest', ('%s:%s'):format(image, tag), reads = true }).text
    end
    seen.pages = process.run({
      'grep', '--count', ('^POST releases 201 /repos/bsv/%s/'):format(name), variables.GITHUB_FOLDER .. '/requests',
      reads = true, check = false,
    }).text
    return seen
  end

  local run = test.run('../../../../recipes/teranode/release.lua', {
    env = variables, state = published,
    calls = { process = test.real, git = test.real, http = test.real, ssh = test.real },
    params = {
      tag = 'v0.2.0', source = ('%s/%s'):format(place, name), image = image, upgrade = false, check = CHECK,
      signing_key = env 'SIGNER', amd64 = 'ssh:server', build = 'sh build.sh',
      arm64 = 'CC=aarch64-linux-gnu-gcc sh build.sh',
    },
  })
  test.equal(run.status, 'ok')
  local seen = published()
  test.equal({ #seen.files, seen.pages, seen.tags.latest }, { 4, '1', seen.tags['v0.2.0'] })
  for _, file in ipairs(seen.files) do
    test.equal({ file[1], file[2], file[4] }, { 'v0.2.0', false, 'uploaded' })
  end
end)
