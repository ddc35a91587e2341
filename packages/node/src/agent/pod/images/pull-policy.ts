import type { Container } from "@sagong/api/gen/core-v1";
import { defaultPullPolicy } from "@sagong/api/types";

/**
 * Returns a container's pull policy. The API server sets a default policy, but static pods may have
 * none.
 */
export function pullPolicy({ image = "", imagePullPolicy }: Container): string {
  return imagePullPolicy ?? defaultPullPolicy(image);
}

/**
 * Decides what a pull policy requires: `use` the local image, `pull` the image, or `refuse` the
 * container.
 */
export function pullDecision(policy: string, isPresent: boolean): "pull" | "refuse" | "use" {
  if (isPresent && policy !== "Always") return "use";
  return policy === "Never" ? "refuse" : "pull";
}
