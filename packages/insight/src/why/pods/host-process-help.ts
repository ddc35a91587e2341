/** Advice for pods that are not allowed to run as host processes. Pure. */
import { NODES } from "@sagong/api";
import { isHostImage, PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Facts } from "../facts.ts";

/** Advice for a container that waits with the reason HostProcessForbidden. */
export function hostProcessHelp(facts: Facts, pod: Pod): readonly string[] {
  const { spec } = pod;
  const name = spec?.nodeName ?? "";
  const version = facts.get(NODES, { name })?.status?.nodeInfo?.containerRuntimeVersion;
  const hasHostImage = spec?.containers.some(({ image = "" }) => isHostImage(image));
  const steps = [
    ...(hasHostImage ? ["replace the image host by one that contains the program"] : []),
    ...(spec?.runtimeClassName
      ? ["remove spec.runtimeClassName, if it selects host processes"]
      : []),
    ...(version?.startsWith(`${PROCESS_HANDLER}://`)
      ? [`node/${name} cannot run images: to see what it lacks, run sagong doctor on its machine`]
      : []),
  ];
  return [
    ...(steps.length > 0 ? steps : ["delete the pod: a new one runs from its images"]),
    hasHostImage || spec?.runtimeClassName
      ? "or use a namespace and a node that allow host processes"
      : "or, to run the command on the machine without a container, set the image to host",
  ];
}
