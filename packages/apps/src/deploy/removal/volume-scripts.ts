/**
 * The shell scripts that copy a volume's folder to another server, and that retire a server. Pure.
 * No script deletes a volume: a copy waits in a folder of its own until it is checked.
 */
import { shellQuoted } from "@sagong/base";
import { SERVICE } from "@sagong/orchestrator/service";
import { COMMON, HOME } from "../servers/server-scripts.ts";

/** A login script may print text before the archive. */
const MARK = "sagong-archive";
const UNMOUNT_SECONDS = 60;
const TAR = "tar --numeric-owner --xattrs --xattrs-include='*' --use-compress-program='gzip -1'";
const STAMP = "$(date -u +%Y%m%dT%H%M%SZ)";

/** Prints `kib=SIZE`. */
export function sizeScript(volume: string): string {
  return inFolder(volume, "$volumes", 'echo; echo "kib=$(du -sk "$name" | cut -f1)"');
}

/** Writes the volume as an archive. Fails if a container still has the volume. */
export function sendScript(volume: string): string {
  return inFolder(
    volume,
    "$volumes",
    `while grep -qsF "/$name" /proc/[0-9]*/mountinfo; do
  [ $SECONDS -lt ${UNMOUNT_SECONDS} ] || { echo "a container still uses $name" >&2; exit 1; }
  sleep 1
done
printf '\\n%s\\n' ${MARK}
${TAR} --create --sparse --format=posix --file=- "\${entries[@]}"`,
  );
}

/** Reads the output of `sendScript()`. The copy is on the disk when the script ends. */
export function receiveScript(volume: string): string {
  return inBash(
    volume,
    `rm -rf "$staged"
install -d -m 711 "$volumes"
mkdir -m 700 "$staged"
until [ "\${line:-}" = ${MARK} ]; do read -r line; done
${TAR} --extract --same-permissions --directory="$staged" --file=-
sync -f "$staged"`,
  );
}

/** Prints `sum=HASH` of all names, types, owners, modes, links, times and contents. */
export function checksumScript(volume: string, which: "original" | "copy"): string {
  return inFolder(
    volume,
    which === "copy" ? "$staged" : "$volumes",
    `sum=$({
  find "\${entries[@]}" ! -type s -printf '%p %y %U %G %m %l %Ts\\0' | sort -z &&
  find "\${entries[@]}" -type f -print0 | sort -z | xargs -0r sha256sum
} | sha256sum)
echo; echo "sum=\${sum%% *}"`,
  );
}

/** Gives the copy the volume's name. An older folder of this name only gets another one. */
export function commitScript(volume: string): string {
  return inFolder(
    volume,
    "$staged",
    `for old in "$volumes/$name" "$volumes/$name.pending-dump"; do
  [ ! -e "$old" ] || mv -T "$old" "$old.before-move-${STAMP}"
done
mv "\${entries[@]}" "$volumes"
rmdir "$staged"
sync -f "$volumes"`,
  );
}

export function discardScript(volume: string): string {
  return inBash(volume, 'rm -rf "$staged"');
}

/** Ends the server's pods, too. */
export const STOP_SERVICE: string = `${COMMON}[ "$(main_pid)" = 0 ] || systemctl stop ${SERVICE}`;

/** Uninstalls Sagong, but keeps the folders of volumes. Prints `kept=FOLDER` if there are any. */
export const RETIRE: string = `${STOP_SERVICE}
if [ -n "$(ls -A "$data/node/volumes" 2>/dev/null)" ]; then
  kept=${HOME}/removed-volumes-${STAMP}
  mv -T "$data/node/volumes" "$kept"
  chmod 700 "$kept"
fi
output=$(sagong uninstall --yes --data-dir "$data" 2>&1) || { printf '%s\\n' "$output" >&2; exit 1; }
[ -z "\${kept:-}" ] || printf '\\nkept=%s\\n' "$kept"`;

/** `entries` are the volume's folder, and a restored dump that waits beside it. */
function inFolder(volume: string, folder: string, script: string): string {
  return inBash(
    volume,
    `cd "${folder}"
[ -d "$name" ] || { echo "$PWD/$name does not exist" >&2; exit 1; }
entries=("$name")
[ ! -e "$name.pending-dump" ] || entries+=("$name.pending-dump")
${script}`,
  );
}

/** Only bash reports a failure within a pipeline. */
function inBash(volume: string, script: string): string {
  const whole = `${COMMON}name=$1 volumes=$data/node/volumes
staged=$volumes/.moving-$name
${script}`;
  return `bash -euo pipefail -c ${shellQuoted(whole)} bash ${shellQuoted(volume)}`;
}
