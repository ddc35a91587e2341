/**
 * Finds the runtime for a new pod. Starts from the choice of choose-runtime-handler.ts, then takes
 * into account which images are available and whether host processes are allowed.
 */
import { allContainers } from "@sagong/api";
import { HOST_PROCESS_FORBIDDEN, isHostImage } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { handlerOf } from "../runtime/combined-runtime.js";
import { isProgram } from "../runtime/process/find-program.js";
import { type ContainerRuntime, RuntimeError } from "../runtime/runtime.js";
import {
  chooseRuntimeHandler,
  type HandlerChoice,
  imageHandlerOf,
} from "./choose-runtime-handler.js";
import { explainUnavailableImage } from "./images/image-obstacle.js";
import type { NodeContext, PodSources } from "./node-context.js";
import type { PodEvent } from "./pod-event.js";

export type HandlerSources = Pick<PodSources, "judgeHostProcesses" | "runtimeHandler" | "secret">;

export interface FoundHandler {
  readonly handler: string | undefined;
  /** Tells the user about a choice that they may not expect. */
  readonly warning?: PodEvent;
}

interface HandlerContext {
  readonly runtime: ContainerRuntime;
  readonly node: NodeContext;
}

/**
 * Finds the handler for a pod. A pod that can only run as host processes gets that handler even if
 * host processes are forbidden. Its containers then wait and report why (container-lifecycle.ts).
 * Rejects while the permission is unknown.
 */
export async function findHandler(
  pod: Pod,
  { runtime, node, sources }: HandlerContext & { readonly sources: HandlerSources },
): Promise<FoundHandler> {
  const { runtimeClassName } = pod.spec ?? {};
  const ofClass = runtimeClassName && (await sources.runtimeHandler(runtimeClassName));
  const { handler, fallback } = chooseHandler(pod, { runtime, node, ofClass });
  const { images, features } = handlerOf(runtime, handler);
  const why = fallback && images && (await explainUnavailableImage(pod, { images, sources }));
  if (!why && features.unpacksImages) return { handler };
  const imageHandler = imageHandlerOf(runtime);
  const asksForHost = ofClass || allContainers(pod).some(({ image = "" }) => isHostImage(image));
  if (!asksForHost && (why || imageHandler !== undefined)) {
    const verdict = await sources.judgeHostProcesses(pod);
    if (verdict.kind === "unknown") throw new RuntimeError("SandboxError", verdict.message);
    if (verdict.kind === "forbidden") {
      if (!why) return { handler: imageHandler };
      const message = `${verdict.message}. It waits for its images`;
      return { handler, warning: { type: "Warning", reason: HOST_PROCESS_FORBIDDEN, message } };
    }
  }
  if (!why) return { handler };
  const message = `The pod runs as a process of its machine, because its ${why}. To forbid this, start the node with --container-runtime=oci`;
  return { handler: fallback, warning: { type: "Warning", reason: "ImageNotAvailable", message } };
}

/** `ofClass` is the handler of the pod's RuntimeClass, if it has one. */
export function chooseHandler(
  pod: Pod,
  place: HandlerContext & { readonly ofClass: string | undefined },
): HandlerChoice {
  const env = Object.entries(place.node.hostEnv).map(([name, value]) => ({ name, value }));
  const isHostProgram = (word: string): boolean =>
    isProgram(word, { config: { env }, workingDir: "/" });
  return chooseRuntimeHandler(pod, { ...place, isProgram: isHostProgram });
}
