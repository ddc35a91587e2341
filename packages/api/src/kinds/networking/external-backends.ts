/** Decides whether an ingress may route to ExternalName services. */
import type { Namespace } from "../../gen/core-v1.ts";

/**
 * Whether the namespace's ingresses may route to ExternalName services. The ingress controller uses
 * the machine's network. An external name can therefore reach loopback ports, or bypass network
 * policies to reach other namespaces. The namespace's Pod Security label can deny this privilege.
 */
export function allowsExternalBackends({ metadata }: Namespace): boolean {
  const level = metadata.labels?.["pod-security.kubernetes.io/enforce"];
  return level === undefined || level === "privileged";
}
