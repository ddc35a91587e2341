/**
 * Finds the runtime for a new pod. Starts from the choice of choose-runtime-handler.ts, then takes
 * into account whether host processes are allowed.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { handlerOf } from "../runtime/combined-runtime.ts";
import { isProgram } from "../runtime/process/find-program.ts";
import { type ContainerRuntime, RuntimeError } from "../runtime/runtime.ts";
import {
  chooseRuntimeHandler,
  hasOnlyHostImages,
  imageHandlerOf,
} from "./choose-runtime-handler.ts";
import type { NodeContext, PodSources } from "./node-context.ts";

export type HandlerSources = Pick<PodSources, "judgeHostProcesses" | "runtimeHandler">;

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
): Promise<string | undefined> {
  const { runtimeClassName } = pod.spec ?? {};
  const ofClass = runtimeClassName && (await sources.runtimeHandler(runtimeClassName));
  const handler = chooseHandler(pod, { runtime, node, ofClass });
  if (ofClass || hasOnlyHostImages(pod)) return handler;
  const imageHandler = imageHandlerOf(runtime);
  if (!imageHandler || handlerOf(runtime, handler).features.unpacksImages) return handler;
  const verdict = await sources.judgeHostProcesses(pod);
  if (verdict.kind === "unknown") throw new RuntimeError("SandboxError", verdict.message);
  return verdict.kind === "forbidden" ? imageHandler : handler;
}

/** `ofClass` is the handler of the pod's RuntimeClass, if it has one. */
export function chooseHandler(
  pod: Pod,
  place: HandlerContext & { readonly ofClass: string | undefined },
): string | undefined {
  const env = Object.entries(place.node.hostEnv).map(([name, value]) => ({ name, value }));
  const isHostProgram = (word: string): boolean =>
    isProgram(word, { config: { env }, workingDir: "/" });
  return chooseRuntimeHandler(pod, { ...place, isProgram: isHostProgram });
}
