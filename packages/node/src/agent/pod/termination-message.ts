/**
 * Reads a container's termination message from its terminationMessagePath. If the container failed
 * and the policy allows it, falls back to the end of the log (the kubelet's getTerminationMessage).
 * Messages are saved in the pod's folder, because the next attempt writes to the same file and the
 * next agent needs the messages too.
 */
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { makePublicFolder } from "../folder-access.ts";
import type { Mount } from "../runtime/model/container-config.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { lastLogLines, readFileTail } from "./last-log-lines.ts";

export interface TerminationContext {
  readonly pod: Pod;
  /** The pod's folder. */
  readonly podDir: string;
}

const BYTES_MAX = 4 * 1024;

/** Creates the empty file for the message and returns its mount. */
export function terminationMount(
  place: TerminationContext,
  container: Container,
): Mount | undefined {
  const { terminationMessagePath: containerPath } = container;
  if (!containerPath || isInForbiddenVolume(place.pod, container)) return undefined;
  const folder = folderOf(place, container);
  makePublicFolder(folder);
  const hostPath = join(folder, "termination-log");
  writeFileSync(hostPath, "");
  // The container may run as any user. chmod is not affected by the umask.
  chmodSync(hostPath, 0o666);
  return { containerPath, hostPath, readOnly: false };
}

export interface TerminationReadContext extends TerminationContext {
  /** Called if the message cannot be saved, for example because the disk is full. */
  readonly onError: (error: unknown) => void;
}

/** Returns the message of an ended attempt. Must be called before the next attempt starts. */
export function terminationMessage(
  place: TerminationReadContext,
  container: Container,
  { attempt, exitCode, logPath }: ContainerState,
): string {
  const folder = folderOf(place, container);
  const kept = join(folder, `message-${attempt}`);
  if (existsSync(kept)) return readFileSync(kept, "utf8");
  const file = join(folder, "termination-log");
  const written = existsSync(file) ? readFileTail(file, BYTES_MAX) : "";
  const isTold = container.terminationMessagePolicy === "FallbackToLogsOnError" && exitCode !== 0;
  const message = written === "" && isTold ? lastLogLines(logPath) : written;
  try {
    makePublicFolder(folder);
    writeFileSync(kept, message, { mode: 0o600 });
  } catch (error) {
    place.onError(error);
  }
  return message;
}

function folderOf({ podDir }: TerminationContext, { name }: Container): string {
  return join(podDir, "containers", name);
}

/** Whether the path is inside a volume in which no file may be created: any volume except an emptyDir. */
function isInForbiddenVolume(
  { spec }: Pod,
  { terminationMessagePath: path = "", volumeMounts = [] }: Container,
): boolean {
  const around = volumeMounts.filter(({ mountPath }) =>
    `${path}/`.startsWith(`${mountPath.replace(/\/+$/, "")}/`),
  );
  return around.some(
    ({ name }) => !spec?.volumes?.some((volume) => volume.name === name && volume.emptyDir),
  );
}
