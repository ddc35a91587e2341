#!/bin/sh
# Boots a test server in new namespaces: mounts its root, and starts systemd. Run it as process 1.
# Variables: NAME, BASE (the root to begin with), FOLDER (for the server's disk), GROUP (its control group),
# SHARED (optional: files and folders of the real machine that the server can read, one in each line).
# With arguments, the server runs that command instead of systemd.
set -eu

mount_root() {
  disk=$FOLDER/disk root=$FOLDER/disk/root
  [ ! -e "$FOLDER/disk.img" ] || mount -o loop "$FOLDER/disk.img" "$disk"
  mkdir -p "$root" && mount --bind "$root" "$root" && cd "$root"
  # The rest is no overlay, because the overlays of containers need a real file system.
  for part in usr etc; do
    mkdir -p "$part" "$disk/$part" "$disk/$part-work"
    mount -t overlay overlay -o "lowerdir=$BASE/$part,upperdir=$disk/$part,workdir=$disk/$part-work" "$part"
  done
  if [ ! -e var ]; then
    mkdir -p dev proc sys run tmp old root home local/bin
    chmod 1777 tmp
    for link in "$BASE"/bin "$BASE"/sbin "$BASE"/lib*; do cp -P "$link" .; done
    if [ "$BASE" = / ]; then mkdir -p var/lib var/log var/tmp && ln -s /run var/run; else cp -a "$BASE/var" .; fi
    cp -r "$FOLDER/files/." .
  fi
  mount --bind local usr/local
  mount -t proc proc proc
  mount -t sysfs sys sys
  mount -t tmpfs -o mode=755 run run
}

# systemd must find none of the real machine's terminals and disks, and change none of its settings.
hide_hardware() {
  mount -t tmpfs -o mode=755 dev dev
  mkdir dev/net dev/pts
  for node in full fuse net/tun null random tty urandom zero; do
    [ ! -e /dev/$node ] || cp -a /dev/$node dev/$node
  done
  mount -t devpts -o newinstance,ptmxmode=666,gid=5 pts dev/pts && ln -s pts/ptmx dev/ptmx
  mount -o remount,bind,ro sys
  for part in fs kernel vm; do mount --bind -o ro proc/sys/$part proc/sys/$part; done
}

mount_shared() {
  printf '%s\n' "${SHARED:-}" | while read -r path; do
    [ -n "$path" ] || continue
    if [ -d "$path" ]; then mkdir -p ".$path"; elif [ ! -e ".$path" ]; then install -D /dev/null ".$path"; fi
    mount --bind -o ro "$path" ".$path"
  done
}

# All servers use the same paths, and so the same names for the control groups of pods.
enter_group() {
  mount -t tmpfs groups sys/fs/cgroup
  find /sys/fs/cgroup -maxdepth 1 -type l -exec cp -P {} sys/fs/cgroup \;
  for tree in $(findmnt -rn -t cgroup,cgroup2 -o TARGET); do
    group=$tree/$GROUP
    # With version 1, the server can keep the share of the processors that its caller has.
    [ ! -e "$tree/cpu.shares" ] || group=$tree$(sed -En 's/^[0-9]+:cpu(,cpuacct)?://p' /proc/self/cgroup)/$GROUP
    mkdir -p "$group" ".$tree"
    if [ -e "$tree/cgroup.clone_children" ] && [ -e "$tree/cpuset.cpus" ]; then
      for file in cpus mems; do cat "$tree/cpuset.$file" >"$group/cpuset.$file"; done
    fi
    echo $$ >"$group/cgroup.procs"
    mount --bind "$group" ".$tree"
  done
}

start_services() {
  hostname "$NAME"
  # Since version 256, systemd accepts version 1 of control groups only with this argument.
  [ $# != 0 ] || exec env container=other /sbin/init SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1
  # With version 2, a group that has processes cannot give controllers to its children.
  if [ -e /sys/fs/cgroup/cgroup.procs ]; then
    mkdir /sys/fs/cgroup/init && echo $$ >/sys/fs/cgroup/init/cgroup.procs
  fi
  exec "$@"
}

if [ "${1:-}" = services ]; then shift; start_services "$@"; exit; fi
mount_root
if [ $# = 0 ]; then hide_hardware; else mount --rbind /dev dev; fi
mount_shared
enter_group
cp "$0" run/boot.sh
pivot_root . old
umount --lazy /old
mount --make-rshared /
exec unshare --uts --cgroup env -i PATH=/usr/sbin:/usr/bin NAME="$NAME" sh /run/boot.sh services "$@"
