#!/bin/sh
# Runs $WORKER_NODE with the given arguments in a network that has only a loopback interface.
exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$WORKER_NODE" "$@"
