#!/bin/sh
# Installs Sagong from the archive beside this file, or removes it. It downloads nothing.
#
#   PREFIX/bin/sagong                  starts the current version
#   PREFIX/lib/sagong/current          link to the current version, replaced in one step
#   PREFIX/lib/sagong/versions/NAME    an unpacked archive, which is never changed
#
# A process loads its code from the folder of its own version. That folder stays while it runs.
set -eu

# The second line of PREFIX/bin/sagong, by which this script knows its own file.
MARK='# Written by the install.sh of Sagong.'
UNIT=/etc/systemd/system/sagong.service

usage() {
  cat <<'END'
Usage: sh install.sh [--prefix FOLDER] [ARCHIVE]
       sh install.sh [--prefix FOLDER] --remove

  ARCHIVE          sagong-VERSION-linux-ARCH.tar.gz, with SHA256SUMS beside it
                   (default: the one for this machine beside this script)
  --prefix FOLDER  install below this folder (default: /usr/local for root, ~/.local for others)
  --remove         remove the program; clusters' data and images stay
END
}

fail() {
  printf 'install.sh: %s\n' "$1" >&2
  exit "${2:-1}"
}

main() {
  prefix='' archive='' action=install
  while [ $# -gt 0 ]; do
    case $1 in
      --prefix | --prefix=)
        [ "$1" = --prefix ] && [ -n "${2:-}" ] || fail '--prefix: expected a folder' 2
        prefix=$2
        shift
        ;;
      --prefix=*) prefix=${1#*=} ;;
      --remove) action=remove ;;
      -h | --help) usage && exit ;;
      -*) fail "unknown flag $1 (see --help)" 2 ;;
      *)
        [ -z "$archive" ] || fail "expected one archive, found $archive and $1" 2
        archive=$1
        ;;
    esac
    shift
  done
  unset CDPATH
  here=$(cd "$(dirname "$0")" && pwd)
  [ -n "$prefix" ] || choose_prefix
  case $prefix in /*) ;; *) prefix=$PWD/$prefix ;; esac
  [ ! -d "$prefix" ] || prefix=$(cd "$prefix" && pwd)
  prefix=${prefix%/}
  home=$prefix/lib/sagong
  launcher=$prefix/bin/sagong
  if [ "$action" = remove ]; then remove; else install; fi
}

choose_prefix() {
  case $here in
    */lib/sagong/current | */lib/sagong/versions/*) prefix=${here%/lib/sagong/*}/ ;;
    *) if [ "$(id -u)" = 0 ]; then prefix=/usr/local; else prefix=${HOME:?}/.local; fi ;;
  esac
}

install() {
  find_archive
  check_sum
  if [ -e "$launcher" ] || [ -L "$launcher" ]; then
    is_own_launcher ||
      fail "$launcher belongs to another installation; remove that one (npm uninstall --global sagong), or choose another --prefix"
  fi
  umask 022 # Nodes run some programs as the users of pods.
  mkdir -p "$home/versions" "$prefix/bin" 2>/dev/null && [ -w "$home" ] && [ -w "$prefix/bin" ] ||
    fail "cannot write to $prefix; run this as root, or choose another --prefix"
  lock
  # Two builds of one version have different folders.
  name=$version-$(printf %.12s "$sum")
  [ -d "$home/versions/$name" ] || unpack
  previous=$(readlink "$home/current") || previous=''
  ln -s "versions/$name" "$work/current"
  mv -f "$work/current" "$home/" # Renames the link over the old one.
  write_launcher
  [ "$previous" = "versions/$name" ] || remove_unused_versions
  printf 'Installed %s as %s\n' "$("$launcher" --version)" "$launcher"
  advise
}

find_archive() {
  [ "$(uname -s)" = Linux ] ||
    fail "this is $(uname -s), and the archives are for Linux; install the npm package instead"
  case $(uname -m) in
    x86_64) arch=x64 ;;
    aarch64 | arm64) arch=arm64 ;;
    *) fail "this processor is $(uname -m), and the archives are for x64 and arm64" ;;
  esac
  ending=-linux-$arch.tar.gz
  if [ -z "$archive" ]; then
    [ -f "$here/SHA256SUMS" ] || fail "there is no SHA256SUMS in $here; copy it there, with the archive"
    while read -r _ listed; do
      case $listed in sagong-*"$ending") archive=$here/$listed ;; esac
    done <"$here/SHA256SUMS"
    [ -n "$archive" ] || fail "$here/SHA256SUMS has no archive for this machine, expected sagong-VERSION$ending"
  fi
  [ -f "$archive" ] || fail "$archive does not exist"
  file=${archive##*/}
  case $file in
    sagong-*"$ending") version=${file#sagong-} && version=${version%"$ending"} ;;
    *) fail "$file is not for this machine, expected sagong-VERSION$ending" ;;
  esac
}

check_sum() {
  sums=$(dirname "$archive")/SHA256SUMS
  [ -f "$sums" ] || fail "$sums does not exist; copy it together with the archive"
  expected=''
  while read -r listed_sum listed; do
    [ "$listed" != "$file" ] || expected=$listed_sum
  done <"$sums"
  [ -n "$expected" ] || fail "$sums has no line for $file"
  sum=$(sha256sum <"$archive") || fail 'cannot compute the checksum, which needs sha256sum'
  sum=${sum%% *}
  [ "$sum" = "$expected" ] || fail "$file has the checksum $sum, expected $expected; copy it again"
}

# The folder for unfinished files is also the lock.
lock() {
  work=$home/installing
  mkdir "$work" 2>/dev/null ||
    fail "another install.sh is running; if it was killed, delete $work"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
}

unpack() {
  tar -xzof - -C "$work" <"$archive" || fail "cannot unpack $file in $home; nothing was changed"
  unpacked=$work/${file%.tar.gz}
  output=$("$unpacked/node" "$unpacked/bin/sagong.mjs" --version 2>&1) ||
    fail "the archive's Node does not run here, so nothing was changed. It needs glibc, libstdc++ and a folder that allows programs: $output"
  # After a power failure, the link must not lead to empty files.
  sync -f "$unpacked" 2>/dev/null || sync
  mv "$unpacked" "$home/versions/$name"
}

# Both paths lead through the link. Sagong starts its components and writes its service with them.
# Under the name etcd, the program is the store.
write_launcher() {
  quoted=$(printf %s "$home/current" | sed "s/'/'\\\\''/g")
  printf '%s\n' '#!/bin/sh' "$MARK" 'case ${0##*/} in etcd) sagong_name=etcd ;; *) sagong_name=sagong ;; esac' \
    "exec '$quoted/node' '$quoted/bin/'\$sagong_name.mjs \"\$@\"" >"$launcher.new"
  chmod 755 "$launcher.new"
  mv -f "$launcher.new" "$launcher"
}

is_own_launcher() {
  [ ! -L "$launcher" ] && grep -qxF "$MARK" "$launcher"
}

# The previous version stays, because a command may be starting with it.
remove_unused_versions() {
  [ -e /proc/self/exe ] || return 0 # Nobody can tell which versions run.
  for folder in "$home"/versions/*; do
    case versions/${folder##*/} in "versions/$name" | "$previous") continue ;; esac
    # Moved first: half a version must not look like an installed one.
    [ -n "$(process_of "$folder")" ] || mv "$folder" "$work/"
  done
}

# Prints the id of a process that runs the Node of one of the folders.
process_of() {
  for one in "$@"; do
    for program in /proc/[0-9]*/exe; do
      # shellcheck disable=SC3013 # -ef is in POSIX since 2024, and in all shells of Linux.
      if [ "$program" -ef "$one/node" ]; then
        program=${program#/proc/}
        echo "${program%/exe}"
        return
      fi
    done
  done
}

is_used_by_service() {
  [ -r "$UNIT" ] && grep -qF "\"$home/current/node\"" "$UNIT"
}

advise() {
  case :$PATH: in
    *":$prefix/bin:"*)
      [ "$(command -v sagong)" = "$launcher" ] ||
        echo "The command sagong still starts $(command -v sagong), which comes first in PATH."
      ;;
    *) echo "Add $prefix/bin to PATH, for example in ~/.profile." ;;
  esac
  if [ -r "$UNIT" ] && ! is_used_by_service; then
    echo "sagong.service runs another installation. To change that, begin ExecStart in $UNIT with"
    echo "  /usr/bin/env \"$home/current/node\" \"$home/current/bin/sagong.mjs\""
    echo "and run: systemctl daemon-reload && systemctl restart sagong"
  fi
  for folder in "$home"/versions/*; do
    [ "$folder" != "$home/versions/$name" ] && [ -n "$(process_of "$folder")" ] || continue
    echo "Processes of ${folder##*/} go on. For a control plane, install this on each machine and"
    echo "run: sagong upgrade. Other clusters and nodes get the new version at their next start."
    break
  done
}

remove() {
  [ -d "$home/versions" ] || fail "Sagong is not installed in $prefix; name its folder with --prefix"
  ! is_used_by_service || fail 'sagong.service uses this installation; remove it first: sagong uninstall'
  running=$(process_of "$home"/versions/*)
  [ -z "$running" ] || fail "process $running uses this installation; stop it first (sagong stop)"
  [ -w "$home" ] || fail "cannot write to $home; run this as its owner"
  lock
  if [ -e "$launcher" ] && is_own_launcher; then rm "$launcher"; fi
  rm -rf "$home/current" "$home/versions" "$work"
  rmdir "$home"
  echo "Removed Sagong from $prefix. The data of clusters and their images stay."
}

main "$@"
