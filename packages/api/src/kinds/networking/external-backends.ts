/** The rule for services of the type ExternalName behind an ingress. */
import type { Namespace } from "../../gen/core-v1.js";

/**
 * Whether ingresses of the namespace may lead to such services. The ingress has the machine's
 * network, so a name can lead to its loopback ports, or past network policies to other namespaces.
 * That is a privilege, which the namespace's label for Pod Security can withhold.
 */
export function allowsExternalBackends({ metadata }: Namespace): boolean {
  const level = metadata.labels?.["pod-security.kubernetes.io/enforce"];
  return level === undefined || level === "privileged";
}
