#!/bin/bash
# Like NixOS: stops the changed units, links the files, and starts the units. Exits with 4 if one does not start.
set -euo pipefail
system=$(realpath "$(dirname "$0")/..")

stopped=()
for file in "$system"/etc/systemd/system/*.service; do
  unit=${file##*/}
  if ! cmp -s "$file" "/etc/systemd/system/$unit" && [[ $(systemctl is-active "$unit") = activ* ]]; then
    stopped+=("$unit")
  fi
done
if [ ${#stopped[@]} != 0 ]; then systemctl stop "${stopped[@]}"; fi

cp --recursive --no-dereference --no-preserve=mode --remove-destination "$system/etc/." /etc
"$system/activate"
ln -sfn "$system" /run/current-system

systemctl reset-failed
systemctl daemon-reload
systemctl start multi-user.target "${stopped[@]}" || exit 4
