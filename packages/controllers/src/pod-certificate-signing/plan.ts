/** Decides which names a pod's certificate gets. A pod gets only names of its own namespace. Pure. */
import { CERTIFIED_SERVICES } from "@sagong/api/extensions";
import type { PodCertificateRequest } from "@sagong/api/gen/certificates-v1";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { matchesLabels } from "@sagong/api/selectors";

export interface PodIdentity {
  /** Has a slash, so that no client can take it for a host name. */
  readonly commonName: string;
  readonly uri: string;
  readonly names: readonly string[];
}

export type IdentityPlan =
  | { readonly kind: "issue"; readonly identity: PodIdentity }
  | { readonly kind: "deny"; readonly reason: string; readonly message: string };

const DOMAIN = "cluster.local";

export function planIdentity(
  { metadata: { namespace }, spec }: PodCertificateRequest,
  pod: Pod | undefined,
  findService: (key: string) => Service | undefined,
): IdentityPlan {
  const { serviceAccountName: account, podName, signerName } = spec;
  const sources = pod?.spec?.volumes?.flatMap(({ projected }) => projected?.sources ?? []);
  if (
    pod?.metadata.uid !== spec.podUID ||
    pod.spec?.serviceAccountName !== account ||
    !sources?.some(({ podCertificate }) => podCertificate?.signerName === signerName)
  ) {
    const message = `expected a pod "${podName}" with the request's UID and service account, and a volume for this signer`;
    return { kind: "deny", reason: "PodMismatch", message };
  }
  const { [CERTIFIED_SERVICES]: list = "", ...others } = spec.unverifiedUserAnnotations ?? {};
  const [unknown] = Object.keys(others);
  if (unknown)
    return denyAnnotation(`userAnnotations has "${unknown}", expected only ${CERTIFIED_SERVICES}`);
  const services = [...new Set(list.split(/[\s,]+/).filter(Boolean))];
  for (const name of services) {
    const key = `${namespace}/${name}`;
    // Editors of the namespace `default` could give the API server's Service a selector.
    if (key !== "default/kubernetes" && selectsPod(findService(key), pod)) continue;
    return denyAnnotation(
      `${CERTIFIED_SERVICES} has ${JSON.stringify(name)}, expected a Service that selects the pod`,
    );
  }
  // Shorter forms are ambiguous: the Service `example` in the namespace `com` is not example.com.
  const names = services
    .map((name) => `${name}.${namespace}.svc`)
    .flatMap((name) => [name, `${name}.${DOMAIN}`]);
  const uri = `spiffe://${DOMAIN}/ns/${namespace}/sa/${account}`;
  return { kind: "issue", identity: { commonName: `${namespace}/${account}`, uri, names } };
}

function denyAnnotation(message: string): IdentityPlan {
  return { kind: "deny", reason: "InvalidUnverifiedUserAnnotations", message };
}

function selectsPod(service: Service | undefined, { metadata }: Pod): boolean {
  const matchLabels = service?.spec?.selector ?? {};
  return (
    Object.keys(matchLabels).length > 0 && matchesLabels({ matchLabels }, metadata.labels ?? {})
  );
}
