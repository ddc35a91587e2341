# Functions for the steps of a project. The engine defines `compose` and `watch_files` before them.
# Standard output has the observed lines, and standard error has the engine's messages.

# up [ARGUMENTS]: starts the project in the background. Only a failure adds a line.
up() {
  compose up -d "$@" >&2 && return
  echo "up: failed"
  return 1
}

# eventually COMMAND…: tries until the command succeeds, for at most 90 seconds.
eventually() {
  end=$(($(date +%s) + 90))
  until "$@"; do
    [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 0.5
  done
}

# show NAME: prints and deletes what a container has written with `report NAME`.
show() {
  eventually test -e "$1.out" && cat "$1.out" && rm -f "$1.out"
}

# has_lines FILE COUNT: whether the file has at least this number of lines.
has_lines() {
  test -e "$1" && test "$(wc -l <"$1")" -ge "$2"
}

# yes_if COMMAND…: prints whether the command succeeds.
yes_if() {
  if "$@" >&2; then echo yes; else echo no; fi
}

# ask HOST PORT: like the image's `ask`, from outside the containers.
ask() {
  PATH="$IMAGE_ROOT/bin" "$IMAGE_ROOT/bin/sh" "$IMAGE_ROOT/bin/ask" "$@"
}

# copy_root FOLDER: puts the files of the shared image into FOLDER/root, for a build from scratch.
copy_root() {
  mkdir -p "$1" && cp -R -P "$IMAGE_ROOT" "$1/root"
}
