-- Images of containers, from files to a registry, for the bodies of steps. By crane: it needs no daemon, and what it
-- pushes has the same digest each time.

local json = require 'json'
local process = require 'process'

local images = {}

--- Returns the digests of a tag's images by architecture: nil if the tag does not exist, and an empty table if it is
--- not an index by architecture (a single image, for example). Fails if the registry does not respond.
--- @param name string "ghcr.io/bsv-blockchain/teranode:v0.16.0"
--- @return table<string, string>?
function images.find(name)
  local said = process.run { 'crane', 'manifest', name, reads = true, check = false, quiet = true, timeout = '2m' }
  if said.code ~= 0 then
    if said.stderr:find 'MANIFEST_UNKNOWN' or said.stderr:find 'NAME_UNKNOWN' or said.stderr:find '404 Not Found' then
      return nil
    end
    fail {
      'cannot query the registry: ' .. (said.stderr:match '([^\n]+)%s*$' or 'crane failed'),
      hint = ('log in with `docker login %s` or `crane auth login`; then runbook resume'):format(name:match '^[^/]+'),
      transient = true,
    }
  end
  local digests = {}
  for _, one in ipairs(json.decode(said.stdout).manifests or {}) do
    if one.platform then
      digests[one.platform.architecture] = one.digest
    end
  end
  return digests
end

local function read_from(archive, file)
  return process.run({ 'tar', '-xOf', archive, file, reads = true, quiet = true, decode = 'json' }).value
end

--- Fails if an image is for another architecture, or holds another program than the file.
--- @param archive string as `docker save` writes it
--- @param architecture string
--- @param program string the file that the image has to have, too
function images.check(archive, architecture, program)
  local config = read_from(archive, read_from(archive, 'manifest.json')[1].Config)
  if config.architecture ~= architecture then
    fail { ('expected an image for %s, but the image was built for %s'):format(architecture, config.architecture) }
  end
  local said = process.sh {
    [[sha256sum <"$PROGRAM"; crane export - - <"$IMAGE" | tar -xO --wildcards "*/${PROGRAM##*/}" | sha256sum]],
    env = { IMAGE = archive, PROGRAM = program }, reads = true, decode = 'lines', timeout = '10m',
  }
  if said.value[1] ~= said.value[2] then
    fail {
      ('the %s image and the release files contain different copies of '
        .. '%s'):format(architecture, program:match '[^/]+$'),
    }
  end
end

--- Returns the digest that an image has in every registry.
--- @param archive string
--- @return string
function images.digest(archive)
  return process.run({ 'crane', 'digest', '--tarball', archive, reads = true, quiet = true, timeout = '10m' }).text
end

--- Makes a tag that leads to images which the registry has.
--- @param name string without a tag
--- @param tag string
--- @param digests table<string, string> by architecture
--- @return string digest of the tag
function images.tag(name, tag, digests)
  if not digests or not next(digests) then
    fail {
      ("%s:%s was not changed: the release's image is missing, or is no longer a multi-architecture image "
        .. 'index'):format(name, tag), exit = 12,
      hint = ('the registry was changed by another user. To list the current tags, run: crane ls %s'):format(name),
    }
  end
  local words = { 'crane', 'index', 'append', '--tag', ('%s:%s'):format(name, tag), idempotent = true, timeout = '5m' }
  local sorted = {}
  for _, digest in pairs(digests) do
    sorted[#sorted + 1] = digest
  end
  table.sort(sorted) -- the same images make the same tag
  for _, digest in ipairs(sorted) do
    words[#words + 1] = '--manifest'
    words[#words + 1] = ('%s@%s'):format(name, digest)
  end
  return process.run(words).text:match 'sha256:%x+'
end

--- Pushes images by their digests, and makes a tag that leads to them when all have arrived. Fails if others have made
--- that tag.
--- @param name string without a tag
--- @param tag string
--- @param built table<string, teranode.Built> by architecture
--- @param folder string with the images
--- @return string digest of the tag
function images.publish(name, tag, built, folder)
  local function refuse(reason)
    fail {
      ('%s:%s %s'):format(name, tag, reason), exit = 12,
      hint = 'another user pushed this tag: use a new tag for a new version',
    }
  end
  local there, digests = images.find(('%s:%s'):format(name, tag)), {}
  for architecture, one in pairs(built) do
    digests[architecture] = one.digest
  end
  if there and not next(there) then
    refuse 'already exists, and is not a multi-architecture image index'
  end
  for architecture, digest in pairs(there or {}) do
    if digest ~= digests[architecture] then
      refuse(('already has a different image for %s'):format(architecture))
    end
  end
  for _, one in pairs(built) do
    process.run {
      'crane', 'push', ('%s/%s'):format(folder, one.image), ('%s@%s'):format(name, one.digest), idempotent = true,
      timeout = '1h',
    }
  end
  return images.tag(name, tag, digests)
end

return images
