/**
 * Chooses the runtime for a new pod on a node that has several. These rules apply in this order:
 *
 * 1. The pod's RuntimeClass names the runtime.
 * 2. A pod whose images are all called `host` runs as host processes.
 * 3. A Compose service runs from its image, without a fallback.
 * 4. On a node that runs images first, all other pods run from their images. If an image is not
 *    available, a pod whose containers all name programs of the machine can use the fallback.
 * 5. On a node that runs host processes first, pods with a container that names no program of the
 *    machine run from their images. All others are host processes.
 */
import { join } from "node:path";
import { isHostImage, requiresContainer } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { ContainerRuntime } from "../runtime/runtime.js";

export interface HandlerChoiceInput {
  readonly runtime: Pick<ContainerRuntime, "features" | "handlers" | "fallbackHandler">;
  /** Handler of the pod's RuntimeClass, if it has one. */
  readonly ofClass: string | undefined;
  /** Whether this name refers to a program of the machine. */
  readonly isProgram: (word: string) => boolean;
}

export interface HandlerChoice {
  /** Undefined selects the node's first runtime. */
  readonly handler: string | undefined;
  /**
   * Fallback handler if one of the pod's images is not available. If undefined, the pod waits for
   * the image.
   */
  readonly fallback?: string;
}

/** Applies the rules at the top of this file. Pure. */
export function chooseRuntimeHandler(pod: Pod, question: HandlerChoiceInput): HandlerChoice {
  const { runtime, ofClass, isProgram } = question;
  if (ofClass) return { handler: ofClass };
  if (requiresContainer(pod))
    return { handler: runtime.features.unpacksImages ? undefined : imageHandlerOf(runtime) };
  const { spec } = pod;
  const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  const handlers = [...(runtime.handlers ?? [])];
  if (!runtime.features.unpacksImages) {
    const needsImage = (one: Container): boolean =>
      (one.command ?? []).length === 0 && !isHostCommand(one, isProgram);
    if (!containers.some((one) => needsImage(one) && !runsOnHost(one)))
      return { handler: undefined };
    return { handler: imageHandlerOf(runtime) };
  }
  if (containers.every(runsOnHost)) {
    return { handler: handlers.find(([, { features }]) => !features.unpacksImages)?.[0] };
  }
  const { fallbackHandler: fallback } = runtime;
  const canFallBack = containers.every(
    (one) => isHostCommand(one, isProgram) || isCommandInVolume(one),
  );
  return { handler: undefined, ...(fallback && canFallBack ? { fallback } : {}) };
}

/** Returns the first named handler that runs images. Undefined if there is none. */
export function imageHandlerOf({
  handlers,
}: Pick<ContainerRuntime, "handlers">): string | undefined {
  return [...(handlers ?? [])].find(([, { features }]) => features.unpacksImages)?.[0];
}

const runsOnHost = ({ image = "" }: Container): boolean => isHostImage(image);

/**
 * Arguments alone can be a complete command, for example in manifests written for images with a
 * shell.
 */
function isHostCommand(
  { command = [], args = [] }: Container,
  isProgram: HandlerChoiceInput["isProgram"],
): boolean {
  const [program] = [...command, ...args];
  return program !== undefined && isProgram(program);
}

/** A host process refers to a program in a volume by a path relative to its root folder. */
function isCommandInVolume({ command = [], volumeMounts = [] }: Container): boolean {
  const [program = "/"] = command;
  const path = program.startsWith(ROOT) ? program.slice(ROOT.length) : program;
  if (path.startsWith("/") && path === program) return false;
  return volumeMounts.some(({ mountPath }) => join("/", path).startsWith(join(mountPath, "/")));
}

const ROOT = "$(SAGONG_ROOT)";
