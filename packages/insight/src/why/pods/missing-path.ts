/**
 * Explains a pod whose volume needs a folder, file or device that its node does not have. The node
 * names only the path, in an event. Pure.
 */
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES, type Stored } from "@sagong/api";
import { eventDetailsOf } from "@sagong/api/extensions";
import type { Event, Pod, Volume } from "@sagong/api/gen/core-v1";
import { volumeClaimName } from "@sagong/api/types";
import { quoteIfNeeded } from "@sagong/base";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";

/** The kubelet's messages, such as `hostPath type check failed: PATH is not a directory`. */
const MISSING =
  /(?:hostPath type check failed: |path ")(.+?)"? (?:is not an? (directory|file|socket file|character device|block device)|does not exist)$/;
/** The hostPath types that make the node create a missing path. */
const CREATED: Readonly<Record<string, string>> = {
  directory: "DirectoryOrCreate",
  file: "FileOrCreate",
};

interface FoundVolume {
  readonly name: string;
  /** For example `spec.volumes[0].hostPath`. */
  readonly field: string;
  /** The claim's volume. Undefined if the pod itself names the path. */
  readonly persistentVolume?: string;
}

/**
 * Returns undefined if the mount failed for another reason.
 */
export function explainMissingPath(
  facts: Facts,
  pod: Stored<Pod>,
  failure: Event,
): Answer | undefined {
  const own = eventDetailsOf(failure);
  const [, ...told] = MISSING.exec(failure.message ?? "") ?? [];
  const [path, kind = "directory"] = own.expected ? [own.path, own.expected] : told;
  if (path === undefined) return undefined;
  const found = (pod.spec?.volumes ?? [])
    .map((volume, i) => volumeAt(facts, { pod, volume, field: `spec.volumes[${i}]` }, path))
    .find((one) => one !== undefined);
  if (!found) return undefined;
  const { name, field, persistentVolume } = found;
  const node = pod.spec?.nodeName ?? "";
  const volume = persistentVolume === undefined ? "" : ` (persistentvolume/${persistentVolume})`;
  const text = `cannot start: its volume ${name}${volume} needs the ${kind} ${path}, which node/${node} does not have`;
  const created = persistentVolume === undefined ? CREATED[kind] : undefined;
  return problemAnswer(nameOf("pod", pod), text, {
    field,
    help: [
      kind === "directory"
        ? `restore the data of ${path} on ${node}, or begin with an empty directory there: mkdir -p ${quoteIfNeeded(path)}`
        : `provide ${path} on ${node}, or let the pod run on a node that has it`,
      ...(created === undefined
        ? []
        : [`to let each node create it, set ${field}.type to ${created} in a new pod`]),
    ],
  });
}

/** Undefined if the volume does not have this path. */
function volumeAt(
  facts: Facts,
  { pod, volume, field }: { readonly pod: Pod; readonly volume: Volume; readonly field: string },
  path: string,
): FoundVolume | undefined {
  const { name, hostPath } = volume;
  if (hasPath(hostPath, path)) return { name, field: `${field}.hostPath` };
  const claimName = volumeClaimName(pod, volume);
  if (claimName === undefined) return undefined;
  const { namespace = "" } = pod.metadata;
  const claim = facts.get(PERSISTENT_VOLUME_CLAIMS, { namespace, name: claimName });
  const persistentVolume = claim?.spec?.volumeName;
  if (persistentVolume === undefined) return undefined;
  const { spec } = facts.get(PERSISTENT_VOLUMES, { name: persistentVolume }) ?? {};
  if (!hasPath(spec?.hostPath, path) && !hasPath(spec?.local, path)) return undefined;
  const source = volume.ephemeral ? "ephemeral" : "persistentVolumeClaim";
  return { name, field: `${field}.${source}`, persistentVolume };
}

function hasPath(source: { readonly path: string } | undefined, path: string): boolean {
  return source?.path === path;
}
