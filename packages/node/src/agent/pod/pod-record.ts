/**
 * Saves the last known pod object in the pod's folder. If the object is deleted while no agent is
 * running, the next agent can still stop the containers as the pod's spec requires.
 */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Stored } from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import { replaceFile } from "@sagong/base/real";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { PodSandbox } from "../runtime/model/pod-sandbox.ts";

const FILE = "pod.json";

export function savePod(podDir: string, pod: Pod): void {
  mkdirSync(podDir, { recursive: true, mode: 0o700 });
  const path = join(podDir, FILE);
  replaceFile(path, writeJson(pod), 0o600);
}

/** Returns undefined if there is no record. */
export function readPod(podDir: string): Stored<Pod> | undefined {
  const path = join(podDir, FILE);
  // Always complete, because `savePod` replaces the file with a rename.
  return existsSync(path) ? (readJson(readFileSync(path, "utf8")) as Stored<Pod>) : undefined;
}

/**
 * Returns the recorded pod. Older agents kept no record, so only the container names are known for
 * their pods.
 */
export function restorePod(
  podDir: string,
  { id, config }: PodSandbox,
  containers: readonly ContainerState[],
): Stored<Pod> {
  const saved = readPod(podDir);
  if (saved) return saved;
  const names = new Set(containers.filter((one) => one.sandboxId === id).map(({ name }) => name));
  const { namespace, name, uid } = config;
  return {
    metadata: { namespace, name, uid, resourceVersion: "" },
    spec: { containers: [...names].map((container) => ({ name: container })) },
  };
}
