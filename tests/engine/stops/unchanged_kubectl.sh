#!/bin/sh
# Extends kubectl.sh. The Deployment exists while the file `image` does. An apply sets it to `new`, and a patch changes nothing.
case " $* " in
  *' --dry-run='*) ;;
  *' apply '*) if grep -qs new image; then cat >/dev/null; echo deployment.apps/web unchanged; exit; fi ;;
  *' patch '*) cat >/dev/null; echo 'deployment.apps/web patched (no change)'; exit ;;
  *' delete '*) rm image; echo deployment.apps/web; exit ;;
  *' get '*) test -e image || exit 0 ;;
esac
exec sh "$(dirname "$0")/kubectl.sh" "$@"
