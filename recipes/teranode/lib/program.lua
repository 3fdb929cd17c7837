-- Where the program comes from: a release, an image or a source checkout. All end as a folder with teranode.run,
-- teranode-cli and settings.conf.

local fs = require 'fs'
local git_ignore = require 'git_ignore'
local process = require 'process'

local program = {}

local HINT = 'the from parameter must be a directory with the program, a source checkout, a release archive, or an '
  .. 'image'

-- Both scripts end with the folder that has the program. A name may come to mean another program, so that what it means
-- now is a part of the folder's. An image is read by what is there: docker and podman make a container that never runs,
-- crane reads the registry itself.
local BEGIN = [[
mkdir -p "$PLACE"
cd "$PLACE"
name=${FROM##*/} name=${name%.tar.gz} name=${name%.tgz} name=${name//[^a-zA-Z0-9.]/-}
begin() {
  place=$PLACE/$name-$(printf %s "$1" | sha256sum | cut -c1-12)
  if [ -e "$place" ]; then echo "$place"; exit; fi
  rm -rf "$place.new"
  mkdir "$place.new"
}
]]

local FROM_IMAGE = BEGIN .. [[
for tool in docker podman; do
  if command -v "$tool" >/dev/null; then
    "$tool" pull --quiet "$FROM" >&2 || echo 'taking the image that this machine has' >&2
    begin "$("$tool" image inspect --format '{{.Id}}' "$FROM")"
    "$tool" rm --force runbook-teranode-program >/dev/null 2>&1 || :
    "$tool" create --name runbook-teranode-program "$FROM" true >&2
    "$tool" cp runbook-teranode-program:/app/. "$place.new" >&2
    "$tool" rm --force runbook-teranode-program >&2
    mv "$place.new" "$place"
    echo "$place"
    exit
  fi
done
command -v crane >/dev/null || { echo 'docker, podman or crane is needed to read an image' >&2; exit 1; }
begin "$(crane digest "$FROM")"
crane export "$FROM" - | tar -xf - -C "$place.new" --strip-components=1 app
mv "$place.new" "$place"
echo "$place"]]

-- Releases of ours have SHA256SUMS beside them.
local FROM_ARCHIVE = BEGIN .. [[
file=$FROM
case $FROM in
http://* | https://*)
  file=$PLACE/${FROM##*/}
  curl --fail --location --silent --show-error --output "$file" "$FROM"
  code=$(curl --location --silent --show-error --output SHA256SUMS --write-out '%{http_code}' "${FROM%/*}/SHA256SUMS")
  case $code in
  200) grep " ${FROM##*/}\$" SHA256SUMS | sha256sum --check >&2 ;;
  404) echo 'there is no SHA256SUMS beside it: nobody knows whether it is whole' >&2 ;;
  *) echo "its checksum cannot be looked at: the answer is $code" >&2; exit 1 ;;
  esac
  ;;
esac
begin "$(sha256sum <"$file")"
tar -xzf "$file" -C "$place.new" --no-same-owner
inner=$(dirname "$(find "$place.new" -name teranode.run | head -n 1)")
mv "$inner" "$place"
rm -rf "$place.new"
[ "$file" = "$FROM" ] || rm "$file"
echo "$place"]]

--- Brings the program into a folder of its own, whole or not at all, and returns that.
local function unpacked(folder, from, script)
  git_ignore.directory(folder .. '/program')
  return process.sh({
    script, env = { PLACE = folder .. '/program', FROM = from }, idempotent = true, timeout = '1h',
  }).text:match '[^\n]+$'
end

--- Builds the program where its sources are. What is built already takes no time.
local function build(checkout)
  process.run {
    'make', 'build-teranode', 'build-teranode-cli', cwd = checkout, idempotent = true, timeout = '1h',
  }
  log "note: this build omits the dashboard's pages. To include them, first run `make build-dashboard` in the checkout"
end

--- Makes the program ready.
--- @param folder string where images and archives are unpacked, one folder for each version
--- @param from string a folder with teranode.run, a source checkout, an archive (.tar.gz, also a URL), or an image
--- @return string folder absolute
function program.get(folder, from)
  return step('install teranode', { timeout = '2h', on_replay = 'repeat' }, function()
    local is_url = from:find '^https?://'
    local is_local = not is_url and (fs.exists(from) or from:find '^[./~]')
    if is_local and not fs.exists(from) then
      fail {
        'no such file or directory: ' .. from, exit = 2, final = true,
        hint = from:find '^~' and 'your shell did not expand the ~: use $HOME' or HINT,
      }
    end
    local place = is_local and process.run({ 'realpath', from, reads = true, quiet = true }).text
    if is_url or from:find '%.tar%.gz$' or from:find '%.tgz$' then
      place = unpacked(folder, place or from, FROM_ARCHIVE)
    elseif not is_local then
      place = unpacked(folder, from, FROM_IMAGE)
    elseif fs.exists(place .. '/go.mod') then
      build(place)
    end
    for _, file in ipairs { 'teranode.run', 'teranode-cli', 'settings.conf' } do
      if not fs.exists(place .. '/' .. file) then
        fail {
          ('there is no %s in %s'):format(file, place), exit = 2, final = true, hint = HINT,
        }
      end
    end
    local said = process.run {
      'sh', '-c', 'LD_LIBRARY_PATH=. ./teranode.run --version -all=0', cwd = place, reads = true, check = false,
      timeout = '30s',
    }
    if said.code ~= 0 then -- a library is too old, or the processor another one
      fail {
        'the program does not run on this machine: ' .. (said.stderr:match '([^\n]+)\n*$' or 'no reason given'),
        exit = 40,
        hint = 'use a release for this system, or run Teranode in containers: runbook run recipes/teranode/single_node',
        final = true,
      }
    end
    log(said.text)
    return place
  end)
end

return program
