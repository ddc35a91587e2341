/** The name in the wrapper's arguments. It is used to find the wrapper's process. */
export const CONTAINER_NAME = "sagong-container";

/**
 * The wrapper: a POSIX shell program between the agent and a container's process. It survives a
 * restart of the agent. It keeps the log pipes open (a pipe without a reader would kill the process
 * with SIGPIPE), and saves the exit code, which only a parent process gets.
 *
 * The wrapper leads its own session and process group. Its folder contains:
 *
 *   stdout, stderr   named pipes, created by the agent before the start
 *   stdin            another one, if the container takes input. The wrapper keeps it open, so that
 *                    the input does not end with a client, until the agent sends SIGUSR1
 *   pid              "wrapper child", written before the claim counts
 *   claim/           created by the first of two: the wrapper (it continues) or a restarted agent
 *                    that finds no pid (the wrapper exits). A process is thus never lost or doubled
 *   exit             the exit code, or 128 + signal if a signal ended the process
 *   agent            process id of the agent that reads the pipes
 *   stdout.rest, …   what was left in the pipes when the process ended while no agent ran
 *   groups           control groups for the process, if any: one folder per line
 *   oom-score        the process's value for oom_score_adj (proc(5)), if it has one
 *
 * When the main process ends, the last line kills the rest of the group, including the wrapper: as
 * under any container runtime, no process survives the main process.
 */
export const CONTAINER_WRAPPER = `
dir=$1; shift
# Absolute tool paths: PATH is the container's own.
exec 3<>"$dir/stdout" 4<>"$dir/stderr" || exit 111
# Room for the exit code: the disk may be full when it is known.
echo "000" >"$dir/exit.tmp" || exit 113
/bin/mkdir "$dir/claim" 2>/dev/null || exit 112
input=/dev/null
if [ -p "$dir/stdin" ]; then
  input=$dir/stdin
  exec 5<>"$input" || exit 111
fi
{
  # Before its program begins: limits hold for all that it does.
  if [ -f "$dir/groups" ]; then
    while read -r group; do echo 0 >"$group/cgroup.procs"; done <"$dir/groups"
  fi
  if [ -f "$dir/oom-score" ]; then
    read -r score <"$dir/oom-score"
    # Without root, the kernel refuses a value below the agent's.
    { echo "$score" >/proc/self/oom_score_adj; } 2>/dev/null
  fi
  exec "$@"
} <"$input" >&3 2>&4 3>&- 4>&- 5>&- &
child=$!
# Only now: a child that has them until its program begins would lose a signal that comes at once.
trap : TERM INT HUP QUIT USR1 USR2
[ "$input" = /dev/null ] || trap 'exec 5>&-; told=138' USR1
echo "$$ $child" >"$dir/pid.tmp" && /bin/mv "$dir/pid.tmp" "$dir/pid"
while :; do
  told=
  wait "$child"
  code=$?
  # A trapped signal ends "wait" early, with a code of its own.
  kill -0 "$child" 2>/dev/null || break
done
# Also where the child ended just then: its code is still to be had. Where it was had, this one is 127.
wait "$child" 2>/dev/null
again=$?
if [ "$again" != 127 ] || [ "$code" = "$told" ]; then code=$again; fi
# What is in the pipes is gone with this shell, unless an agent reads them.
if ! { read -r agent <"$dir/agent" && kill -0 "$agent"; } 2>/dev/null; then
  if /bin/dd iflag=nonblock count=0 </dev/null 2>/dev/null; then
    for pipe in stdout stderr; do
      /bin/dd if="$dir/$pipe" of="$dir/$pipe.rest" iflag=nonblock bs=65536 2>/dev/null
    done
  else
    # BSD's dd always waits for more, so it gets a second, and is then killed.
    /bin/dd if="$dir/stdout" of="$dir/stdout.rest" bs=65536 2>/dev/null &
    copies=$!
    /bin/dd if="$dir/stderr" of="$dir/stderr.rest" bs=65536 2>/dev/null &
    /bin/sleep 1
    kill -KILL "$copies" "$!"
  fi
fi
printf "%03d\\n" "$code" 1<>"$dir/exit.tmp" && /bin/mv "$dir/exit.tmp" "$dir/exit"
kill -KILL 0
`;
