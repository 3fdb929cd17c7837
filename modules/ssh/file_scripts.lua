-- The sh scripts that write and copy files. They run on the host or on this machine, with GNU tools or busybox.
local files = ...

-- write PATH MODE: replaces the file atomically; for a symbolic link, its target.
files.WRITE = [[set -eu
file=$1 mode=$2 owner=
case $file in /*) ;; *) file=./$file ;; esac
[ ! -L "$file" ] || file=$(readlink -f "$file" || echo "$file")
umask 022
[ -d "${file%/*}/" ] || mkdir -p "${file%/*}"
[ ! -d "$file" ] || { echo "${1%/} is a folder" >&2; exit 1; }
if [ -e "$file" ]; then
  old=$(stat -c '%a %u:%g' "$file")
  mode=${mode:-${old% *}} owner=${old#* }
fi
[ -z "$mode" ] || umask 077
read -r unique </proc/sys/kernel/random/uuid || unique=$$
new=$file.${unique%%-*}
trap 'rm -f "$new"' EXIT
set -C
cat >"$new"
[ -z "$owner" ] || chown "$owner" "$new" 2>/dev/null || :
[ -z "$mode" ] || chmod "$mode" "$new"
mv -f "$new" "$file"
trap - EXIT]]

-- pack PATH: prints an archive with one top-level entry. "site/." needs its real name for that.
files.PACK = [[case $(basename -- "$1") in . | ..) set -- "$(CDPATH="" cd -- "$1" && pwd)" ;; esac
tar -C "$(dirname -- "$1")" -czf - -- "$(basename -- "$1")"]]

-- place STAGING TO MODE OWNER: unpacks the whole archive below STAGING, then copies it over TO.
--
-- `inherit STAGED EXISTING ...` prepares files that replace others. Each takes the owner of the existing file and the
-- read and write bits that both have, and keeps its execute bits for those who could read or execute the existing file.
-- Only root can give a file away.
-- `merge STAGED EXISTING` copies the entries of a directory. Existing directories keep their mode and owner.
files.PLACE = [[set -eu
new=$(mktemp -d "$1/XXXXXX") to=$2 mode=$3 owner=$4
case $to in /*) ;; *) to=./$to ;; esac
trap 'rm -rf -- "$new" "$to.runbook-$$" 2>/dev/null || { chmod -R u+rwx -- "$new"; rm -rf -- "$new"; }' EXIT
inherit() {
  attributes=$(printf '%s\0' "$@" | xargs -0 stat -L -c '%a %u:%g' --)
  while read -r staged_mode staged_owner && read -r old_mode old_owner; do
    [ "$owner" ] || [ "$staged_owner" = "$old_owner" ] || chown "$old_owner" "$1" 2>/dev/null || :
    bits=$((0$staged_mode & (0$old_mode & 0777 | (0$old_mode & 0444) >> 2)))
    [ "$mode" ] || [ "$bits" = $((0$staged_mode)) ] || chmod "$((bits >> 6))$((bits >> 3 & 7))$((bits & 7))" "$1"
    shift 2
  done <<END
$attributes
END
}
is_directory() { [ -d "$1" ] && [ ! -L "$1" ]; }
is_file() { [ -f "$1" ] && [ ! -L "$1" ]; }
merge() (
  from=$1 into=$2
  set --
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if is_file "$path" && [ -f "$into/${path##*/}" ]; then set -- "$@" "$path" "$into/${path##*/}"; fi
  done
  [ $# = 0 ] || inherit "$@"
  set --
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if is_directory "$path" && is_directory "$into/${path##*/}"; then
      merge "$path" "$into/${path##*/}"
    elif [ -e "$path" ] || [ -L "$path" ]; then
      set -- "$@" "$path"
    fi
  done
  [ $# = 0 ] || printf '%s\0' "$@" | xargs -0 sh -c 'exec cp -RPpf -- "$@" "$0"' "$into/"
)
tar -C "$new" -xzf -
umask 022
name=$(ls -A "$new")
staged=$new/$name
chown -R "$(id -u):$(id -g)" "$new"
[ -z "$owner" ] || chown -Rh -- "$owner" "$staged"
[ -z "$mode" ] || find "$staged" -type f -exec chmod "$mode" {} +
mkdir -p -- "$(dirname -- "$to")"
if ! is_directory "$staged"; then
  [ ! -d "$to" ] || to=$to/$name
  [ ! -d "$to" ] || { echo "${to#./} is a folder" >&2; exit 1; }
  if is_file "$staged" && [ -f "$to" ]; then inherit "$staged" "$to"; fi
  cp -Pp -- "$staged" "$to.runbook-$$"
  mv -f -- "$to.runbook-$$" "$to"
elif [ ! -d "$to" ] && mkdir -m "$(printf %o $((0$(stat -c %a "$staged") | 0700)))" "$to"; then
  cp -RPpf -- "$staged/." "$to/"
else
  [ -d "$to" ]
  merge "$staged" "$to"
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
-- the paths in its input ("." and "./a/b") that exist. If NAME is given and ROOT is a directory, the root is ROOT/NAME.
files.DESCRIBE = [[set -eu
root=$1 names=$(cat)
case $root in /*) ;; *) root=./$root ;; esac
[ -z "$2" ] || [ ! -d "$root" ] || root=$root/$2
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
