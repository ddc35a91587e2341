#!/bin/sh
# Starts the Sagong of an unpacked archive with the Node beside it.
here=$(dirname "$(readlink -f "$0")")
# Under the name etcd, the program is the store.
[ "${0##*/}" != etcd ] || exec "$here/node" "$here/bin/etcd.mjs" "$@"
exec "$here/node" "$here/bin/sagong.mjs" "$@"
