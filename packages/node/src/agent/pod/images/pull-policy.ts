import type { Container } from "@sagong/api/gen/core-v1";
import { defaultPullPolicy } from "@sagong/api/types";

/** Returns a container's pull policy. Static pods may have none. For others the API server sets one. */
export function pullPolicy({ image = "", imagePullPolicy }: Container): string {
  return imagePullPolicy ?? defaultPullPolicy(image);
}

/**
 * The step that a policy demands for an image: `use` the one on this machine, `pull` it, or `refuse` the
 * container.
 */
export function pullDecision(policy: string, isPresent: boolean): "pull" | "refuse" | "use" {
  if (isPresent && policy !== "Always") return "use";
  return policy === "Never" ? "refuse" : "pull";
}
