-- A tag that becomes a release. git and the builds are real; crane and curl are small scripts that keep what they are
-- given in a folder, and the release page is played here.
local fs = require 'fs'
local json = require 'json'
local miners = require 'miners_for_tests'
local process = require 'process'
local test = require 'test'

-- Leaves a program that says its version, and an image of it.
local BUILD = [[
printf '#!/bin/sh\necho "teranode version %s (commit: %s)"\n' "$GIT_VERSION" "$GIT_COMMIT" >"$FILES/teranode.run"
chmod +x "$FILES/teranode.run"
mkdir ../image && cd ../image
echo "{\"architecture\":\"${IMAGE_FOR:-$ARCHITECTURE}\"}" >config.json
tar --mtime=@0 --transform 's,^,app/,' -C "$FILES" -cf layer.tar teranode.run
echo '[{"Config":"config.json"}]' >manifest.json
tar --mtime=@0 --owner=0 --group=0 -cf "$IMAGE" config.json layer.tar manifest.json
rm -r "$PWD"
]]

local CRANE = [[#!/bin/bash
set -eu
case $1 in
  manifest) cat "$WORLD/tag-${2##*:}" 2>/dev/null || { echo 'Error: MANIFEST_UNKNOWN' >&2; exit 1; } ;;
  digest) echo "sha256:$(sha256sum <"$3" | cut -c 1-64)" ;;
  export) tar -xO layer.tar ;;
  push) cp "$2" "$WORLD/${3##*@}" ;;
  index)
    list=
    for word; do
      [ "${word%@*}" = "$word" ] ||
        list="$list,{\"digest\":\"${word##*@}\",\"platform\":$(tar -xOf "$WORLD/${word##*@}" config.json)}"
    done
    echo "{\"manifests\":[${list#,}]}" >"$WORLD/tag-${4##*:}"
    echo "$4@sha256:$(sha256sum <"$WORLD/tag-${4##*:}" | cut -c 1-64)"
    ;;
  *) echo "unknown command: $1" >&2; exit 1 ;;
esac
]]

local CURL = [[#!/bin/bash
set -eu
name=${!#}
name=${name##*=}
while [ "$1" != --upload-file ]; do shift; done
grep -q '^header = "Authorization: Bearer correct horse"$'
if [ -e "$WORLD/broken" ]; then
  rm "$WORLD/broken"
  echo '{"state":"starter","digest":""}' >"$WORLD/file-$name"
  exit 22
fi
[ ! -e "$WORLD/file-$name" ]
echo "{\"name\":\"$name\",\"state\":\"uploaded\",\"digest\":\"sha256:$(sha256sum <"$2" | cut -c 1-64)\"}" |
  tee "$WORLD/file-$name"
]]

-- No test reaches a host: this one answers as for one that is down.
local SSH = [[#!/bin/sh
echo 'ssh: connect to host builder port 22: Connection refused' >&2
exit 255
]]

--- The release page, whose files are those that curl has sent.
--- @param release? table one that a person has begun
local function page(place, release)
  local function shown()
    release.assets = {}
    for index, path in ipairs(fs.glob('file-*', { root = place })) do
      local file = json.decode(fs.read(place .. '/' .. path))
      file.id, file.name = path, path:sub(6)
      release.assets[index] = file
    end
    return release
  end
  return {
    ['http.request'] = function(call)
      local path = call.url:match '/releases(.*)'
      if call.method == 'POST' then
        assert(not release, 'there is a draft already')
        release = call.json
        release.id, release.upload_url = 1, 'https://uploads.github.com/repos/bsv/teranode/releases/1/assets{?name}'
      elseif call.method == 'PATCH' then
        for name, value in pairs(call.json) do
          release[name] = value
        end
        if release.draft and not call.json.tag_name then -- undocumented behaviour of GitHub
          release.tag_name = 'untagged-0123'
        end
        release.html_url = 'https://github.com/bsv/teranode/releases/tag/' .. release.tag_name
      elseif call.method == 'DELETE' then
        fs.remove(place .. path:match '/file.*')
        return { status = 204 }
      elseif path:find '^/tags/' then
        return release and not release.draft and { status = 200, value = shown() } or { status = 404 }
      elseif path == '' then
        return { status = 200, value = { release and shown() } }
      elseif path ~= '/1' then
        error('the mock does not implement ' .. call.url)
      end
      return { status = 200, value = shown() }
    end,
    state = function()
      return release and { shown(), fs.glob('*', { root = place }) }
    end,
  }
end

--- What `release` is tested with: a repository of three versions, the last one on the commit of its preview.
local function world(params, release)
  local place = fs.temp()
  process.sh {
    [[
    mkdir -p bin bsv/teranode
    cd bsv/teranode
    export GIT_AUTHOR_DATE=2026-01-01T00:00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
    git init --quiet
    git config user.name Ada
    git config user.email ada@example.com
    git remote add origin "$PWD"
    for version in v0.1.0 v0.2.0-beta-1 v0.2.0; do
      [ "$version" = v0.2.0 ] || git commit --quiet --allow-empty -m "Begin *$version*, @ada"
      git tag "$version"
    done]], cwd = place, idempotent = true,
  }
  for name, text in pairs { crane = CRANE, curl = CURL, ssh = SSH } do
    fs.write(('%s/bin/%s'):format(place, name), text, { mode = '0755' })
  end
  local all = {
    tag = 'v0.2.0', source = place .. '/bsv/teranode', amd64 = BUILD, arm64 = BUILD, upgrade = false,
  }
  for name, value in pairs(params or {}) do
    all[name] = value
  end
  local github = page(place, release)
  return {
    params = all, calls = { github, process = test.real, git = test.real },
    env = { PATH = ('%s/bin:%s'):format(place, env 'PATH'), WORLD = place, GITHUB_TOKEN = 'correct horse' },
  }, place, github
end

test('a tag becomes a release, once, through crashes', function()
  local options, place, github = world()
  local run = test.run('../release.lua', options)
  test.equal({ run.status, run.outputs.image }, { 'ok', 'ghcr.io/bsv-blockchain/teranode:v0.2.0' })
  local release = github.state()[1]
  test.equal({ release.draft, release.prerelease, release.make_latest, #release.assets }, { false, false, 'true', 3 })
  local changes = 'Changes since v0.1.0:\n\n- Begin \\*v0.2.0-beta-1\\*, @\226\129\160ada ('
  assert(release.body:find(changes, 1, true), release.body)
  test.equal(fs.read(place .. '/tag-latest'), fs.read(place .. '/tag-v0.2.0'))
end)

test('typed again it builds and publishes nothing, and a preview is not the latest', function()
  local options, _, github = world()
  local run = test.run('../release.lua', options)
  local before = github.state()
  local again = test.run('../release.lua', { after = run, params = options.params })
  test.equal({ again.status, again.outputs, github.state() }, { 'ok', run.outputs, before })
  test.equal(again.steps['build/amd64'], nil)

  local place
  options, place, github = world { tag = 'v0.2.0-beta-1' }
  test.equal(test.run('../release.lua', options).status, 'ok')
  test.equal({ github.state()[1].prerelease, github.state()[1].make_latest }, { true, 'false' })
  test.equal(fs.exists(place .. '/tag-latest'), false)
end)

test('missing builders are all named before anything is built', function()
  local run = test.run('../release.lua', (world { amd64 = 'make-it now', arm64 = 'ssh:builder' }))
  test.equal({ run.exit, run.steps['build/amd64'] }, { 40, nil })
  local both = 'amd64: this machine has no program make-it; arm64: builder refused the connection'
  assert(run.error.message:find(both, 1, true), run.error.message)
end)

test('where one architecture fails nothing is published, and the other is not built again', function()
  local options, _, github = world { arm64 = 'exit 3' }
  local run = test.run('../release.lua', options)
  test.equal({ run.status, run.steps['build/amd64'].state, github.state() }, { 'failed', 'ok', nil })
  local archive = run.folder .. '/releases/v0.2.0/amd64.json'
  local before = fs.read(archive)
  run = run:resume { params = { arm64 = BUILD } }
  test.equal({ run.status, run.steps['build/amd64'].attempts, fs.read(archive) }, { 'ok', 1, before })
end)

test('what is wrong with a build is said before anything is published', function()
  for said, line in pairs {
    ['does not call itself v0.2.0, but: teranode version v0.2.0-beta-1'] = 'GIT_VERSION=v0.2.0-beta-1\n',
    ['expected an image for arm64, but the image was built for amd64'] = 'IMAGE_FOR=amd64\n',
    ['the build has left no '] = 'exit 0\n',
  } do
    local options, _, github = world { arm64 = line .. BUILD }
    local run = test.run('../release.lua', options)
    test.equal({ run.status, github.state() }, { 'failed', nil })
    assert(run.error.message:find(said, 1, true), run.error.message)
  end
end)

--- Moves the tag v0.2.0 to another commit.
local function move_tag(place)
  process.sh {
    'git commit --quiet --allow-empty -m More; git tag --force v0.2.0',
    cwd = place .. '/bsv/teranode', idempotent = true,
  }
end

test('a tag that moves stops the release, before and after it is published', function()
  local options, place, github = world()
  options.params.arm64 = 'exit 3'
  local run = test.run('../release.lua', options)
  move_tag(place)
  run = run:resume { params = { arm64 = BUILD } }
  test.equal({ run.exit, github.state() }, { 12, nil })
  assert(run.error.message:find('the tag v0.2.0 has moved', 1, true), run.error.message)

  options, place, github = world()
  run = test.run('../release.lua', options)
  move_tag(place)
  local before = github.state()
  local again = test.run('../release.lua', { after = run, params = options.params })
  assert(again.error.message:find('already exists, but does not match commit', 1, true), again.error.message)
  test.equal(github.state(), before)
end)

test('a file that has arrived in part is sent again', function()
  local options, place, github = world()
  fs.write(place .. '/broken', '')
  test.equal(test.run('../release.lua', options).status, 'ok')
  for _, file in ipairs(github.state()[1].assets) do
    test.equal(file.state, 'uploaded')
  end
end)

test('a page that a person has begun keeps its words', function()
  for _, is_draft in ipairs { true, false } do
    local options, _, github = world({}, {
      id = 1, tag_name = 'v0.2.0', draft = is_draft, body = 'Read this first.',
      upload_url = 'https://uploads.github.com/repos/bsv/teranode/releases/1/assets{?name}',
    })
    test.equal(test.run('../release.lua', options).status, 'ok')
    local release = github.state()[1]
    test.equal({ release.draft, release.tag_name, #release.assets }, { false, 'v0.2.0', 3 })
    assert(release.body:find '^Read this first.\n\nChanges since v0.1.0:', release.body)
  end
end)

test('files are sent to GitHub alone', function()
  local options = world({}, {
    id = 1, tag_name = 'v0.2.0', draft = true, upload_url = 'https://uploads.example.com/assets{?name}',
  })
  local run = test.run('../release.lua', options)
  assert(run.error.message:find('https://uploads.example.com, which is not a GitHub host', 1, true), run.error.message)
end)

local FOREIGN_MANIFESTS = {
  '{"manifests":[{"digest":"sha256:ab","platform":{"architecture":"amd64"}}]}',
  '{"manifests":[{"digest":"sha256:ab"}]}',
  '{"config":{"digest":"sha256:ab"},"layers":[]}', -- a single image, not an index
}

test('an image that others have pushed stays as it is', function()
  for _, manifest in ipairs(FOREIGN_MANIFESTS) do
    local options, place = world()
    fs.write(place .. '/tag-v0.2.0', manifest)
    local run = test.run('../release.lua', options)
    test.equal({ run.exit, run.steps['build/amd64'] }, { 12, nil })
    assert(run.error.message:find('teranode:v0.2.0 already exists', 1, true), run.error.message)
  end
end)

test('a single image that others push during the build is not overwritten', function()
  local manifest = FOREIGN_MANIFESTS[3]
  local options, place = world { arm64 = ("printf '%%s' '%s' >\"$WORLD/tag-v0.2.0\"\n"):format(manifest) .. BUILD }
  local run = test.run('../release.lua', options)
  test.equal({ run.exit, run.steps['push the images'].state }, { 12, 'failed' })
  test.equal(fs.read(place .. '/tag-v0.2.0'), manifest)
end)

test('a commit that may not be released is not built', function()
  local run = test.run('../release.lua', (world { approve = 'echo "$GIT_SHA has no Go"; exit 1' }))
  test.equal({ run.status, run.steps['build/amd64'] }, { 'failed', nil })
end)

test('versions are written as a parameter says', function()
  local run = test.run('../release.lua', (world { tag = 'v2026.12' }))
  test.equal({ run.exit, run.error.message },
    { 2, 'v2026.12 does not match the version scheme vMAJOR.MINOR.PATCH[-beta-NUMBER]' })
  run = test.run('../release.lua', (world { scheme = 'v1' }))
  test.equal({ run.exit, run.error.message }, { 2, '"v1" is not a valid version scheme' })
  local options, place = world { tag = 'v2026.12', scheme = 'vYEAR.MONTH' }
  process.run { 'git', '-C', place .. '/bsv/teranode', 'tag', 'v2026.12', idempotent = true }
  test.equal(test.run('../release.lua', options).status, 'ok')
end)

test('then the testing environment is upgraded, miner by miner', function()
  local played = miners.cluster()
  local run = test.run('../environment.lua', { calls = played.calls, params = { image = 'teranode:v1' } })
  local options = world { upgrade = true }
  options.after = run
  run = test.run('../release.lua', options)
  test.equal(run.status, 'ok')
  for index = 1, 3 do
    local deployment = played.objects()[('miner%d/deployment.apps/rpc'):format(index)]
    test.equal(deployment.spec.template.spec.containers[1].image, 'ghcr.io/bsv-blockchain/teranode:v0.2.0')
  end
end)

test('a release without miners ends, so that its lock does not block the environment recipe', function()
  local played = miners.cluster { miners = {} }
  local options = world { upgrade = true }
  options.calls[#options.calls + 1] = played.calls[1]
  local run = test.run('../release.lua', options)
  test.equal({ run.status, run.exit, run.error.message }, { 'cancelled', 40, 'there are no miners to upgrade' })
end)

test('a cluster with only a production node is rejected before anything is built', function()
  local played = miners.cluster { miners = { 'production' }, network = { production = 'mainnet' } }
  local options = world { upgrade = true }
  options.calls[#options.calls + 1] = played.calls[1]
  local run = test.run('../release.lua', options)
  test.equal({ run.exit, run.error.path }, { 40, 'check the test environment' })
end)

test('a resumed release does not become latest if a newer version has been tagged since', function()
  local options, place, github = world { arm64 = 'exit 3' }
  local run = test.run('../release.lua', options)
  process.sh { 'git tag v0.3.0', cwd = place .. '/bsv/teranode', idempotent = true }
  test.equal(run:resume({ params = { arm64 = BUILD } }).status, 'ok')
  test.equal({ github.state()[1].make_latest, fs.exists(place .. '/tag-latest') }, { 'false', false })
end)
