#!/bin/sh
# Runs $WORKER_NODE with the given arguments in a network that has only a loopback interface.
exec /usr/bin/unshare --net sh -c 'PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec "$@"' sh "$WORKER_NODE" "$@"
