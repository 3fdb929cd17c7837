-- Who builds a release: for each architecture a host, or a command of this machine. All get and leave the same:
--   the sources of the tag, in which the command runs
--   GIT_VERSION GIT_COMMIT GIT_SHA   the tag, and its commit short and whole
--   ARCHITECTURE                     amd64 or arm64
--   SOURCE_DATE_EPOCH                when the commit was made
--   FILES                            a folder for what people download: teranode.run and what it needs
--   IMAGE                            a file for the image, as `docker save` writes it

local fs = require 'fs'
local images = require 'images'
local json = require 'json'
local process = require 'process'
local ssh = require 'ssh'

local builders = {}

builders.ARCHITECTURES = { 'amd64', 'arm64' }

local MACHINES = { x86_64 = 'amd64', aarch64 = 'arm64' } -- as uname has them

-- By the Dockerfile of Teranode. The files are those of the image.
local BUILD = [[
docker build --build-arg GIT_VERSION --build-arg GIT_COMMIT --build-arg GIT_SHA --tag "teranode:$GIT_VERSION" .
docker save --output "$IMAGE" "teranode:$GIT_VERSION"
container=teranode-$GIT_VERSION-files
docker rm --force "$container" >/dev/null 2>&1 || true # that of a build that was cut off
docker create --name "$container" "teranode:$GIT_VERSION"
docker cp "$container:/app/." "$FILES"
docker rm "$container"]]

-- In the folder of the build, with source.tar.gz in it.
local SCRIPT = [=[
rm -rf source files image.tar
mkdir source files
tar -xzf source.tar.gz -C source
export FILES=$PWD/files IMAGE=$PWD/image.tar
(cd source && exec bash -euo pipefail -c "$BUILD") </dev/null
for made in "$IMAGE" "$FILES/teranode.run"; do
  [ -s "$made" ] || { echo "the build has left no $made" >&2; exit 1; }
done
said=$(cd files && exec bash -euo pipefail -c "$CHECK" </dev/null)
if ! [[ " $said " =~ [^[:alnum:].-]"$GIT_VERSION"[^[:alnum:].-] ]]; then
  echo "the program does not call itself $GIT_VERSION, but: $said" >&2
  exit 1
fi]=]

--- @class teranode.Builder
--- @field host? string as ssh knows it; this machine if absent
--- @field build string the command

--- Returns the builder that a parameter names.
local function of(text, build)
  local host = text:match '^ssh:(.+)$'
  return { host = host, build = (host or text == 'here') and (build or BUILD) or text }
end

--- Returns what keeps a builder from its work; nil if nothing does.
local function problem_of(builder)
  local program = builder.build:match '^%s*([%w_+-][%w_.+-]*)%s' or 'bash'
  local look = { 'bash', '-c', 'command -v -- "$0"', program, reads = true, check = false }
  local answers, said = pcall(function()
    return builder.host and ssh.host(builder.host):run(look) or process.run(look)
  end)
  if not answers then
    return said.message
  elseif said.code ~= 0 then
    return ('%s has no program %s'):format(builder.host or 'this machine', program)
  end
end

--- Returns the file that says what was built for an architecture, and with which checksums.
--- @param folder string where the release is kept
--- @param architecture string
--- @return string
function builders.record(folder, architecture)
  return ('%s/%s.json'):format(folder, architecture)
end

--- Finds who builds for each architecture. Where one is missing the run ends before anything is built, and names all
--- that are. Who has built already need not be there.
--- @param p table parameters amd64, arm64, build
--- @param folder string where the release is kept
--- @return table<string, teranode.Builder> as the parameters say now
function builders.find(p, folder)
  local function all(own)
    local found = {}
    for _, architecture in ipairs(builders.ARCHITECTURES) do
      local text = p[architecture] or own == architecture and 'here'
      found[architecture] = text and of(text, p.build) or nil
    end
    return found
  end
  return all(step('find the builders', function()
    local own = MACHINES[process.run({ 'uname', '-m', reads = true, quiet = true }).text]
    local found, missing = all(own), {}
    for _, architecture in ipairs(builders.ARCHITECTURES) do
      local builder = found[architecture]
      if not fs.exists(builders.record(folder, architecture)) then
        local problem = not builder and 'no builder is set' or problem_of(builder)
        missing[#missing + 1] = problem and ('%s: %s'):format(architecture, problem) or nil
      end
    end
    if missing[1] then
      fail {
        'nothing was built because builders are missing. ' .. table.concat(missing, '; '), exit = 40,
        hint = 'set a builder for each missing architecture, for example: runbook resume -p arm64=ssh:HOST (or -p '
          .. "arm64='a local command')",
      }
    end
    return own
  end))
end

local function quoted(text)
  return "'" .. text:gsub("'", "'\\''") .. "'"
end

--- Builds in a folder of this machine, and leaves `files` and `image.tar` there.
--- @param builder teranode.Builder
--- @param folder string
--- @param there string the folder of a host
--- @param variables table<string, string>
local function build(builder, folder, there, variables)
  if not builder.host then
    return process.sh { SCRIPT, cwd = folder, env = variables, idempotent = true, timeout = '6h' }
  end
  local host, lines = ssh.host(builder.host), { 'cd ' .. quoted(there) }
  for name, value in pairs(variables) do
    lines[#lines + 1] = ('export %s=%s'):format(name, quoted(value))
  end
  table.sort(lines) -- a call that was cut off is known by its words; `cd` comes first
  lines[#lines + 1] = SCRIPT
  host:run { 'mkdir', '-p', there, idempotent = true }
  host:copy_to(folder .. '/source.tar.gz', there .. '/source.tar.gz')
  host:sh { table.concat(lines, '\n'), timeout = '6h' } -- cut off from here it goes on there
  fs.remove(folder .. '/files', { recursive = true }) -- those of an earlier attempt
  host:copy_from(there .. '/files', folder .. '/files')
  host:copy_from(there .. '/image.tar', folder .. '/image.tar')
end

-- The same files make the same archive, whoever packs them.
local PACK = [[
tar --sort=name --mtime="@$DATE" --owner=0 --group=0 --numeric-owner --transform "s,^\.,$NAME," -C files -c . |
  gzip -n >"$NAME.tar.gz"]]

--- @class teranode.Built
--- @field commit string
--- @field archive string name of the file that people download
--- @field sha256 string its hash
--- @field image string name of the file with the image
--- @field digest string of the image

--- Builds, looks at what came out, and keeps it. The record comes last: where it is, all is.
local function make(p, tag, builder, architecture, folder, work, there)
  fs.make_directory(work)
  process.sh {
    'git -C "$SOURCE" archive --format=tar.gz "$COMMIT" >"$WORK/source.tar.gz"',
    env = { SOURCE = p.source, COMMIT = tag.commit, WORK = work }, idempotent = true,
  }
  build(builder, work, there, {
    GIT_VERSION = p.tag, GIT_COMMIT = tag.short, GIT_SHA = tag.commit, SOURCE_DATE_EPOCH = tag.date,
    ARCHITECTURE = architecture, BUILD = builder.build, CHECK = p.check,
  })
  images.check(work .. '/image.tar', architecture, work .. '/files/teranode.run')
  local name = ('teranode-%s-linux-%s'):format(p.tag, architecture)
  process.sh { PACK, cwd = work, env = { NAME = name, DATE = tag.date }, idempotent = true }
  local built = { commit = tag.commit, archive = name .. '.tar.gz', image = name .. '.image.tar' }
  process.run { 'mv', ('%s/%s'):format(work, built.archive), folder, idempotent = true }
  process.run { 'mv', work .. '/image.tar', ('%s/%s'):format(folder, built.image), idempotent = true }
  local said = process.run { 'sha256sum', ('%s/%s'):format(folder, built.archive), reads = true, quiet = true }
  built.sha256, built.digest = said.text:match '^%x+', images.digest(('%s/%s'):format(folder, built.image))
  fs.write(work .. '/record.json', json.encode(built))
  process.run { 'mv', work .. '/record.json', builders.record(folder, architecture), idempotent = true }
end

--- Builds for one architecture, for the body of a step. What was built of this commit is kept, and not made again:
--- other bytes would have other checksums.
--- @param p table parameters tag, source, check
--- @param tag teranode.Tag
--- @param builder? teranode.Builder
--- @param architecture string
--- @param folder string where the release is kept
--- @return teranode.Built
function builders.build(p, tag, builder, architecture, folder)
  local record, work = builders.record(folder, architecture), ('%s/%s'):format(folder, architecture)
  local there = ('teranode-%s-%s'):format(p.tag, uuid 'builder') -- others may build there, too
  if not fs.exists(record) then
    make(p, tag, builder, architecture, folder, work, there)
  end
  if fs.exists(work) then
    if builder and builder.host then
      ssh.host(builder.host):run { 'rm', '-rf', there, idempotent = true }
    end
    fs.remove(work, { recursive = true })
  end
  local built = json.decode(fs.read(record))
  if built.commit ~= tag.commit then
    fail {
      ('%s was built from %s, before the tag moved to %s'):format(folder, built.commit, tag.commit), exit = 12,
      hint = ('use a new tag for a new version. If nothing was published yet, you can instead delete the old build: rm '
        .. '-r %s; then runbook resume')
        :format(folder),
    }
  end
  return built
end

return builders
