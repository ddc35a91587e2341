#!/bin/sh
# Starts the Sagong of an unpacked archive with the Node beside it.
here=$(dirname "$(readlink -f "$0")")
exec "$here/node" "$here/bin/sagong.mjs" "$@"
