#!/bin/sh
# Builds the manual as a site, and fails if a link or anchor is broken. Installs MkDocs outside the checkout, once.
#   sh docs/site/build.sh [DIRECTORY]     default: build/site; its contents are replaced
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
site=$(realpath -m -- "${1:-$top/build/site}")
if [ -d "$site" ] && [ -n "$(ls -A "$site")" ] && [ ! -f "$site/manual.css" ]; then
  echo "$site has other files, which the build would delete. Name a new directory." >&2
  exit 2
fi

sh "$top/tests/real/setup.sh" mkdocs
mkdocs=${RUNBOOK_REAL_CACHE:-$HOME/.cache/runbook-real}/mkdocs
PYTHONPYCACHEPREFIX=$mkdocs/bytecode "$mkdocs/bin/mkdocs" build \
  --config-file "$top/docs/site/mkdocs.yml" --site-dir "$site"
echo "To read it: python3 -m http.server --bind 127.0.0.1 --directory '$site'"
