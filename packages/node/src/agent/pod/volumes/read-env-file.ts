/**
 * Reads a variable from a file that an earlier container has written. The pod controls that file,
 * so it may be a link to the machine's files, a pipe, or very large.
 */
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import type { FileKeySelector } from "@sagong/api/gen/core-v1";
import { errorText, hasCode } from "@sagong/base";
import { IS_LINUX } from "@sagong/base/real";
import { configError } from "../../runtime/runtime.ts";
import { decodeVariables } from "../container-environment.ts";
import { findEnvFileValue } from "../parse-env-file.ts";
import { volumeDir } from "./prepare-volumes.ts";
import { openInsideVolume } from "./sub-path.ts";
import type { VolumeContext } from "./volume-context.ts";

const MAX_FILE_BYTES = 1024 * 1024;

/** Returns undefined if the file lacks the key. Throws `RuntimeError`, also for a missing file. */
export function readEnvFileValue(
  context: Pick<VolumeContext, "pod" | "podDir">,
  { volumeName, path, key }: FileKeySelector,
): string | undefined {
  const volume = context.pod.spec?.volumes?.find(({ name }) => name === volumeName);
  if (!volume?.emptyDir)
    throw configError(
      `fileKeyRef names the volume "${volumeName}", expected an emptyDir of the pod`,
    );
  const root = volumeDir(context, volume);
  try {
    return findEnvFileValue(readInsideVolume(root, join(root, path)), key);
  } catch (error) {
    const why = hasCode(error, "ENOENT") ? "no such file" : errorText(error);
    throw configError(`couldn't read env file "${path}" in volume "${volumeName}": ${why}`);
  }
}

function readInsideVolume(root: string, path: string): string {
  // Other systems have no /proc, and their pods can read the machine's files anyway.
  if (!IS_LINUX) return readSmallFile(path);
  const opened = openInsideVolume({ root, path });
  try {
    return readSmallFile(`/proc/self/fd/${opened}`);
  } finally {
    closeSync(opened);
  }
}

function readSmallFile(path: string): string {
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > MAX_FILE_BYTES)
    throw new Error(`expected a regular file of at most ${MAX_FILE_BYTES} bytes`);
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(stats.size); // The file may grow meanwhile.
    return decodeVariables(bytes.subarray(0, readSync(file, bytes)));
  } finally {
    closeSync(file);
  }
}
