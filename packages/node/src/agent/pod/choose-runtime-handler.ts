/**
 * Chooses the runtime for a new pod on a node that has several. These rules apply in this order:
 *
 * 1. The pod's RuntimeClass names the runtime.
 * 2. On a node that runs images first, a pod whose images are all called `host` runs as host
 *    processes. All other pods run from their images, and wait while one is not available.
 * 3. On a node that runs host processes first, pods with a container that names no program of the
 *    machine run from their images. All others are host processes.
 */
import { isHostImage, PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { ContainerRuntime, RuntimeFeatures } from "../runtime/runtime.ts";

export interface HandlerChoiceInput {
  readonly runtime: Pick<ContainerRuntime, "features" | "handlers">;
  /** Handler of the pod's RuntimeClass, if it has one. */
  readonly ofClass: string | undefined;
  /** Whether this name refers to a program of the machine. */
  readonly isProgram: (word: string) => boolean;
}

/** Applies the rules at the top of this file. Undefined selects the node's first runtime. Pure. */
export function chooseRuntimeHandler(pod: Pod, question: HandlerChoiceInput): string | undefined {
  const { runtime, ofClass, isProgram } = question;
  if (ofClass) return ofClass;
  if (runtime.features.unpacksImages) {
    if (!hasOnlyHostImages(pod)) return undefined;
    return [...(runtime.handlers ?? [])].find(([, { features }]) => !features.unpacksImages)?.[0];
  }
  // Arguments alone can be a complete command, as in manifests written for images with a shell.
  const needsImage = ({ image = "", command = [], args: [program] = [] }: Container): boolean =>
    !isHostImage(image) && command.length === 0 && (program === undefined || !isProgram(program));
  return startingContainers(pod).some(needsImage) ? imageHandlerOf(runtime) : undefined;
}

/** Returns the first named handler that runs images. Undefined if there is none. */
export function imageHandlerOf({
  handlers,
}: Pick<ContainerRuntime, "handlers">): string | undefined {
  return [...(handlers ?? [])].find(([, { features }]) => features.unpacksImages)?.[0];
}

export function hasOnlyHostImages(pod: Pod): boolean {
  return startingContainers(pod).every(({ image = "" }) => isHostImage(image));
}

/**
 * Returns why the pod's runtime must not start this container, with the cure. Each start needs this
 * check: images can change, and containers can be added, after the runtime was chosen.
 */
export function explainWrongRuntime(
  { spec }: Pod,
  { image = "" }: Container,
  runsOn: { readonly handler: string | undefined; readonly features: RuntimeFeatures },
): string | undefined {
  const { unpacksImages, whyOnlyHostImage } = runsOn.features;
  if (isHostImage(image)) {
    if (!unpacksImages) return undefined;
    return `Cannot run image "${image}" in a pod that runs from images: expected the image "host" for all containers of the pod, or for none`;
  }
  const isAskedByClass = spec?.runtimeClassName && runsOn.handler === PROCESS_HANDLER;
  if (whyOnlyHostImage === undefined || isAskedByClass) return undefined;
  return `Cannot run image "${image}" in a container: ${whyOnlyHostImage}. To run the command on the machine without a container, set the image to "host", or start the node with --container-runtime=process`;
}

function startingContainers({ spec }: Pod): readonly Container[] {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
}
