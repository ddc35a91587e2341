/** emptyDir volumes: folders of the pod, on disk or in memory. */
import { chmodSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import type { EmptyDirVolumeSource } from "@sagong/api/gen/core-v1";
import { toWholeUnits } from "@sagong/api/meta";
import { podTotals } from "@sagong/api/types";
import { isMounted, mayMount, mount } from "../../runtime/mounts.ts";
import { applyFsGroup, type GroupPolicy } from "./fs-group.ts";
import type { VolumeContext } from "./volume-context.ts";

/** Containers may run as any user. */
const OPEN = 0o777;
/** The kubelet keeps the default mode of a tmpfs, which has the sticky bit. */
const OPEN_STICKY = 0o1777;

export async function prepareEmptyDir(
  context: VolumeContext,
  source: EmptyDirVolumeSource,
  { dir, group }: { readonly dir: string; readonly group: GroupPolicy | undefined },
): Promise<void> {
  // Without permission to mount, the volume is on disk, where the node checks its size.
  const isInMemory = source.medium === "Memory" && mayMount();
  if (existsSync(dir)) {
    // After a reboot, the tmpfs must be mounted again. The mount must not hide files that an older
    // agent stored on disk.
    if (!isInMemory || isMounted(dir) || readdirSync(dir).length > 0) return;
  } else mkdirSync(dir, { recursive: true });
  const mode = isInMemory ? OPEN_STICKY : OPEN;
  if (isInMemory) {
    const size = memoryBytes(context, source);
    const options = [`mode=0${mode.toString(8)}`, ...(size === undefined ? [] : [`size=${size}`])];
    await mount({ type: "tmpfs", source: "tmpfs", target: dir, options });
  }
  chmodSync(dir, mode); // Not affected by the umask.
  if (group) applyFsGroup(dir, { ...group, isReadOnly: false });
}

/** Returns the smallest of the volume's, the pod's and the node's limits (KEP-1967). */
function memoryBytes(
  { pod, node }: VolumeContext,
  { sizeLimit }: EmptyDirVolumeSource,
): number | undefined {
  const { containers = [] } = pod.spec ?? {};
  const isLimited = containers.every(({ resources }) => resources?.limits?.["memory"]);
  const ofPod = pod.spec && isLimited ? podTotals(pod.spec, "limits")["memory"] : undefined;
  const limits = [sizeLimit, ofPod, node.allocatable["memory"]].flatMap((text) => {
    const bytes = text === undefined ? 0 : toWholeUnits(text);
    return bytes > 0 ? [Math.ceil(bytes)] : []; // A limit of 0 means no limit.
  });
  return limits.length === 0 ? undefined : Math.min(...limits);
}
