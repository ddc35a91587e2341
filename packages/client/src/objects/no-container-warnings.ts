/** Warnings about pods that run as host processes in place of their images. Pure. */
import { allContainers, type KubeObject } from "@sagong/api";
import {
  HOST_PROCESS_FALLBACK,
  isHostImage,
  PROCESS_HANDLER,
  requiresContainer,
  skippedImages,
} from "@sagong/api/extensions";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { escapeLine } from "@sagong/base";

/** One line about the pods that have started without a container. Undefined if there are none. */
export function noContainerWarning(pods: readonly Pod[]): string | undefined {
  const [first, ...others] = pods.filter((pod) => skippedImages(pod).length > 0);
  if (!first) return undefined;
  const rest =
    others.length === 0
      ? "has no container: it runs as a process of its machine, without its image"
      : `and ${others.length} more have no container: they run as processes of their machines, without their images`;
  return escapeLine(`Warning: pod/${first.metadata.name} ${rest}`);
}

/** The images that a node could skip for the object's pods, because each container names a command. */
export function skippableImages(object: KubeObject): readonly string[] {
  const pod = podOf(object);
  if (!pod) return [];
  if (pod.spec?.runtimeClassName !== undefined || requiresContainer(pod)) return [];
  const containers = allContainers(pod);
  if (!containers.every(({ command, args }) => command?.length || args?.length)) return [];
  return [...new Set(containers.map(({ image = "" }) => image).filter((one) => !isHostImage(one)))];
}

/** One line about pods that do not exist yet. Undefined if these nodes would give them containers. */
export function fallbackWarning(
  about: string,
  images: readonly string[],
  nodes: readonly Node[],
): string | undefined {
  for (const node of nodes) {
    const { declaredFeatures = [], nodeInfo } = node.status ?? {};
    if (!declaredFeatures.includes(HOST_PROCESS_FALLBACK)) continue;
    const start = `Warning: ${about} gets no container on node/${node.metadata.name}`;
    if (nodeInfo?.containerRuntimeVersion.startsWith(`${PROCESS_HANDLER}://`))
      return escapeLine(`${start}, which runs commands as processes of its machine`);
    const missing = images.find((image) => !hasImage(node, image));
    if (missing !== undefined)
      return escapeLine(
        `${start} if ${missing} is not available. Its command may then run as a process of the machine`,
      );
  }
  return undefined;
}

/** Custom resources are skipped, because their `template` may have any form. */
function podOf(object: KubeObject): Pod | undefined {
  if (!["v1", "apps/v1", "batch/v1"].includes(object.apiVersion ?? "")) return undefined;
  if (object.kind === "Pod") return object;
  // The other workloads have their template where a Job has it.
  const owner = (object as CronJob).spec?.jobTemplate ?? (object as Job);
  const template = owner.spec?.template;
  return template && { ...template, metadata: template.metadata ?? {} };
}

/** Nodes list their images by full names. */
function hasImage({ status }: Node, image: string): boolean {
  const tagged = /:[^/]*$/.test(image) ? image : `${image}:latest`;
  const forms = [tagged, `docker.io/${tagged}`, `docker.io/library/${tagged}`];
  return (status?.images ?? []).some(({ names = [] }) => names.some((one) => forms.includes(one)));
}
