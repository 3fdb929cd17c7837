-- The sh scripts that write and copy files. They run on the host or on this machine, with GNU tools or busybox.
local files, handles = ...

--- Returns the match of a pattern in the last lines of a failed script; nil if there is none.
--- @param problem any
--- @param pattern string
--- @return string?
function files.failure_line(problem, pattern)
  local detail = type(problem) == 'table' and problem.detail or {}
  for _, line in ipairs(detail.lines or {}) do
    if line:find(pattern) then
      return line:match(pattern)
    end
  end
end

--- Raises the error for a copy from a symbolic link to another. The destination may be a copy of the source link
--- itself, and following it would then overwrite the source's current or previous target.
--- @param from string
--- @param link string the destination
--- @param host? string where the destination is; nil for this machine
function files.reject_two_links(from, link, host)
  local place = host and ' on ' .. host or ''
  handles.refuse('RB0803',
    ('cannot copy %s to %s%s: both are symbolic links, so the copy would overwrite the target of the second')
      :format(from, link, place),
    ('if an earlier copy left that link, remove it%s: %s; then runbook resume. To overwrite its target, pass the '
      .. "target's path as the destination"):format(place, handles.shell_line { 'rm', link }))
end

--- Raises the error for a new file with a secret that root would own.
--- @param path string
--- @param host string
function files.require_mode(path, host)
  handles.refuse('RB0308',
    ('ssh.write needs the mode option, because it would create %s on %s as root, with a secret'):format(path, host),
    "set mode = '0600' if only root reads the file, as for a systemd EnvironmentFile. Otherwise also run chown, or "
      .. "set mode = '0644' to let every user read it; then runbook resume")
end

-- Defines `replace_file PATH MODE OWNER rename|in_place`, which every remote writer uses. PATH contains a slash, and
-- the input is the new content. The file keeps its attributes, except for a MODE or OWNER that is not empty. Only GNU
-- cp copies access control lists, and only root can give a file away. A device or mount point is written in place.
-- A symbolic link is replaced. The private directory hides the content until it has its final mode. Requires set -e.
-- In busybox, mkdir -m would clear an inherited setgid bit.
files.REPLACE = [[copy_attributes() {
  if cp -aL --attributes-only --no-preserve=timestamps "$1" "$2" 2>/dev/null; then return; fi
  old=$(stat -L -c '%a %u:%g' "$1")
  chown "${old#* }" "$2" 2>/dev/null || chgrp "${old#*:}" "$2" 2>/dev/null || :
  chmod "${old% *}" "$2"
}
set_attributes() {
  [ -z "$owner" ] || chown -- "$owner" "$1"
  [ -z "$mode" ] || [ "$(stat -c %a "$1")" = "${mode#0}" ] || chmod "$mode" "$1"
}
is_mounted() { grep -qsF " $(readlink -f "$1") " /proc/mounts; }
replace_file() (
  file=$1 mode=$2 owner=$3
  [ ! -d "$1" ] || { echo "${file#./} is a folder" >&2; exit 1; }
  if [ -e "$file" ] && [ ! -L "$file" ]; then
    [ -f "$file" ] || exec cat >"$file"
    if [ "$4" = in_place ] || is_mounted "$file"; then set_attributes "$file"; exec cat >"$file"; fi
  fi
  read -r unique </proc/sys/kernel/random/uuid || unique=$$
  work=${file%/*}/.runbook-$unique
  trap 'rm -rf "$work"' EXIT
  set -C
  if [ -f "$file" ]; then
    if [ -g "${file%/*}/" ]; then (umask 077; mkdir "$work"); else mkdir -m 700 "$work"; fi
    new=$work/new
    { copy_attributes "$file" "$new"; cat; } >"$new"
  else
    new=$work
    [ -z "$mode" ] || umask 077
    cat >"$new"
  fi
  set_attributes "$new"
  mv -f "$new" "$file"
  [ -e "$work" ] || trap - EXIT
)
]]

-- write PATH MODE METHOD NEW_MODE: replaces the file; for a symbolic link, its target. Without MODE, a new file gets
-- NEW_MODE. If that is "required", the script fails with a line that ssh.lua recognizes.
files.WRITE = files.REPLACE .. [[set -eu
file=$1 mode=$2
case $file in /*) ;; *) file=./$file ;; esac
case $file in */ | */.) echo "${1%/} is a folder" >&2; exit 1 ;; esac
if [ -L "$file" ]; then
  file=$(readlink -f "$file") || { echo "$1 is a broken link" >&2; exit 1; }
fi
[ -e "$file" ] || mode=${mode:-$4}
[ "$mode" != required ] || { echo 'a new file needs a mode' >&2; exit 1; }
umask 022
[ -d "${file%/*}/" ] || mkdir -p "${file%/*}"
replace_file "$file" "$mode" "" "$3"]]

-- pack PATH: prints a line that tells whether PATH is a symbolic link, then an archive with one top-level entry.
-- "site/." needs its real name for that.
files.PACK = [[path=$1 follow=
if [ -L "${path%/}" ]; then echo link; else echo other; fi
if [ -d "$path" ]; then path=$(CDPATH="" cd -P -- "$path" && pwd) || exit; else follow=-h; fi
[ -z "$follow" ] || ls -L -- "$path" >/dev/null || exit
tar -C "$(dirname -- "$path")" $follow -czf - -- "$(basename -- "$path")"]]

-- `replaced_mode STAGED OLD` sets `bits` for a file that replaces another: the read and write bits that both have, and
-- the staged execute bits for those who could read or execute the old file.
-- `place_file STAGED TO` replaces one file.
local PLACE_FILE = [[is_directory() { [ -d "$1" ] && [ ! -L "$1" ]; }
is_file() { [ -f "$1" ] && [ ! -L "$1" ]; }
replaced_mode() {
  bits=$((0$1 & (0$2 & 0777 | (0$2 & 0444) >> 2)))
  bits=${mode:-$((bits >> 6))$((bits >> 3 & 7))$((bits & 7))}
}
place_file() {
  bits=$(stat -c %a "$1")
  [ ! -f "$2" ] || replaced_mode "$bits" "$(stat -L -c %a "$2")"
  replace_file "$2" "$bits" "$owner" rename <"$1"
  [ ! -f "$2" ] || touch -r "$1" "$2" 2>/dev/null || [ ! -O "$2" ]
}
]]

-- A tree needs few processes per directory, so cp overwrites its files in place, as scp does.
--
-- `overwrite STAGED EXISTING ...` does that for files of the directory $into. Those that cp would unlink and create
-- again (a running program, a read-only file, or any file with busybox) go to place_file.
-- `add STAGED ...` copies new entries. cp -p would remove the group and access control list that $into passes on.
-- `merge STAGED EXISTING` copies the entries of a directory. Existing directories keep their mode and owner.
local MERGE = [[copy_into() { xargs -0 -r sh -c "exec cp $1"' -- "$@" "$0"' "$into/"; }
can_overwrite() {
  [ "$timestamps" ] && [ $((0$bits & 07000)) = 0 ] || return
  [ "$user" = 0 ] || { [ -O "$1" ] && [ $((0$bits & 0200)) != 0 ]; } || return
  true 2>/dev/null >>"$1"
}
overwrite() {
  modes=$(printf '%s\0' "$@" | xargs -0 stat -L -c %a --)
  while read -r staged_mode && read -r old_mode; do
    replaced_mode "$staged_mode" "$old_mode"
    if can_overwrite "$2"; then
      [ $((0$bits)) = $((0$old_mode)) ] || chmod "$bits" "$2"
      printf '%s\0' "$1"
    else
      place_file "$1" "$(readlink -f "$2")"
    fi
    shift 2
  done >"$new/list" <<END
$modes
END
  [ -z "$owner" ] || xargs -0 -r sh -c 'for path; do printf "%s\0" "$0/${path##*/}"; done' "$into" <"$new/list" |
    xargs -0 -r chown -- "$owner"
  copy_into "$timestamps" <"$new/list"
}
passes_on() { case $(ls -dlL "$1") in ??????[sS]* | ??????????+*) ;; *) return 1 ;; esac; }
add() {
  if passes_on "$into"; then
    (umask 0; printf '%s\0' "$@" | copy_into "-RPf $timestamps")
    [ -z "$owner" ] || for path; do printf '%s\0' "$into/${path##*/}"; done | xargs -0 chown -Rh -- "$owner"
  else
    printf '%s\0' "$@" | copy_into -RPpf
  fi
}
merge() (
  from=$1 into=$2
  set --
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if is_file "$path" && [ -f "$into/${path##*/}" ]; then set -- "$@" "$path" "$into/${path##*/}"; fi
  done
  [ $# = 0 ] || overwrite "$@"
  set --
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if is_directory "$path" && is_directory "$into/${path##*/}"; then
      merge "$path" "$into/${path##*/}"
    elif is_file "$path" && [ -f "$into/${path##*/}" ]; then
      continue
    elif [ -e "$path" ] || [ -L "$path" ]; then
      set -- "$@" "$path"
    fi
  done
  [ $# = 0 ] || add "$@"
)
]]

-- place STAGING TO MODE OWNER: unpacks the whole output of PACK below STAGING, then copies it over TO. It rejects a
-- copy from a link to a link, with a line that ssh.lua recognizes.
files.PLACE = files.REPLACE .. PLACE_FILE .. MERGE .. [[set -eu
new=$(mktemp -d "$1/XXXXXX") to=$2 mode=$3 owner=$4 user=$(id -u) timestamps=--preserve=timestamps
case $to in /*) ;; *) to=./$to ;; esac
trap 'rm -rf -- "$new" "$to.runbook-$$" 2>/dev/null || { chmod -R u+rwx -- "$new"; rm -rf -- "$new"; }' EXIT
cp --version >/dev/null 2>&1 || timestamps=
mkdir "$new/archive"
read -r source_type
tar -C "$new/archive" -xzf -
umask 022
name=$(ls -A "$new/archive")
staged=$new/archive/$name
is_directory "$staged" || case $to in */ | */.) to=${to%/}/$name ;; *) [ ! -d "$to" ] || to=$to/$name ;; esac
if [ "$source_type" = link ] && [ -L "$to" ]; then
  printf '%s is a link, and so is the source\n' "$to" >&2
  exit 1
fi
chown -R "$user:$(id -g)" "$new"
[ -z "$owner" ] || chown -Rh -- "$owner" "$staged"
[ -z "$mode" ] || find "$staged" -type f -exec chmod "$mode" {} +
mkdir -p -- "$(dirname -- "$to")"
if is_directory "$staged"; then
  if [ ! -d "$to" ] && mkdir -m "$(printf %o $((0$(stat -c %a "$staged") | 0700)))" "$to"; then
    into=$to
    add "$staged/."
  else
    [ -d "$to" ]
    merge "$staged" "$to"
  fi
  exit
fi
[ ! -d "$to" ] || { echo "${to#./} is a folder" >&2; exit 1; }
if ! is_file "$staged"; then
  cp -Pp -- "$staged" "$to.runbook-$$"
  mv -f -- "$to.runbook-$$" "$to"
elif [ -L "$to" ]; then
  target=$(readlink -f "$to") || { echo "${to#./} is a broken link" >&2; exit 1; }
  place_file "$staged" "$target"
else
  place_file "$staged" "$to"
fi]]

-- compare PATH: prints "same", "different" or "missing" for a file and the input, then the file's mode and size.
files.COMPARE = [[set -eu
file=$1
case $file in /*) ;; *) file=./$file ;; esac
[ -e "$file" ] || { echo missing 0 0; exit; }
[ -f "$file" ] || { echo 'it is not a regular file' >&2; exit 1; }
new=$(sha256sum)
old=$(sha256sum <"$file")
state=different
[ "$new" != "$old" ] || state=same
stat -L -c "$state %a %s" "$file"]]

-- describe ROOT NAME: prints the user id, the umask and the root, then the attributes, checksums and link targets of
-- the paths in its input ("." and "./a/b") that exist. If NAME is given and ROOT is a directory or ends in a slash,
-- the root is ROOT/NAME.
files.DESCRIBE = [[set -eu
root=$1 names=$(cat)
case $root in /*) ;; *) root=./$root ;; esac
[ -z "$2" ] || case $root in */ | */.) root=${root%/}/$2 ;; *) [ ! -d "$root" ] || root=$root/$2 ;; esac
printf '%s %s %s\n' "$(id -u)" "$(umask)" "$root"
matching() {
  printf '%s\n' "$names" | while IFS= read -r name; do
    if test "$1" "$root${name#.}"; then printf "$2" "$root${name#.}"; fi
  done
}
matching -e '%s\0' | xargs -0 -r stat -L -c 'stat %f %s %u:%g:%U:%G:%n'
matching -f '%s\0' | xargs -0 -r sha256sum
matching -L '%s\n' | while IFS= read -r path; do printf 'link %s\n%s\n' "$path" "$(readlink "$path")"; done]]

return files
