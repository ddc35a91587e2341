#!/bin/bash
# Usage: enter.sh SYSTEM FOLDER COMMAND, as the first process of new namespaces.
# Runs the command as an ordinary user, with the folder of write-system.mjs as the root.
set -eu
system=$1
mount --bind -o ro /usr "$system/.linux/usr"
mount --bind "$system/.linux/patched/libc.so.6" "$system/.linux/usr/lib/$(uname -m)-linux-gnu/libc.so.6"
mount -t proc proc "$system/.prc"
for device in null zero random urandom tty; do
  touch "$system/dev/$device"
  mount --bind "/dev/$device" "$system/dev/$device"
done
mount -t devpts -o newinstance,ptmxmode=666 devpts "$system/dev/pts"
ip link set lo up
ip address del 127.0.0.1/8 dev lo
ip address add 127.0.0.1/32 dev lo
echo 49152 65535 >/proc/sys/net/ipv4/ip_local_port_range
# This shell stays, and collects orphans as launchd does.
setsid --wait chroot --userspec=501:20 --groups=20 "$system" /.linux/usr/bin/env -i --chdir="$2" \
  HOME=/Users/me USER=me SHELL=/bin/zsh LANG=C.UTF-8 TERM="${TERM-dumb}" \
  PATH=/usr/local/bin:/usr/bin:/bin TMPDIR=/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T/ \
  npm_config_update_notifier=false /bin/sh -c "$3"
exit
