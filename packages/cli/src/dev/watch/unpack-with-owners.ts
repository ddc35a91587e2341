import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { newUserNamespace } from "@sagong/node/runtime";
import type { Io } from "../../terminal.js";

/**
 * The arguments: image, folder in the image, place, then the command `sagong`. The whole image is
 * needed if a file in the folder is a link to one elsewhere.
 */
const SCRIPT = `
image=$1 folder=$2 place=$3 root=$3.image; shift 3
rm -rf "$root"
"$@" image unpack "$image" "$root" --path="$folder" || "$@" image unpack "$image" "$root"
if [ -e "$root$folder" ]; then mv -T "$root$folder" "$place"; fi
rm -rf "$root"`;

/**
 * Copies a folder of an image to `place` for a user without root. Its files get the subordinate ids
 * that are their owners in containers. Creates nothing if the image has no such folder.
 */
export async function unpackWithOwners(
  { image, folder, place }: Readonly<Record<"image" | "folder" | "place", string>>,
  { program, env, signal }: Pick<Io, "program" | "env" | "signal">,
): Promise<void> {
  const script = ["/bin/sh", "-ec", SCRIPT, "unpack", image, folder, place, ...program];
  const [unshare, ...words] = [...newUserNamespace(), ...script];
  await promisify(execFile)(unshare, words, { env, signal });
}
