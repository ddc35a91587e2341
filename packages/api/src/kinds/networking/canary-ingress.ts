/**
 * Pairs a canary with its main ingress. A canary has no routes of its own. It gets a share of the
 * requests that have passed the main ingress's protection.
 */
import { compareText } from "@sagong/base";
import type { Ingress } from "../../gen/networking-v1.ts";
import { findForeignSettings } from "./foreign-annotations.ts";
import { type IngressPath, ingressPathsOf, isSamePath } from "./ingress-paths.ts";
import { type AnnotationFault, NGINX_PREFIX, parseNginxAnnotations } from "./nginx-annotations.ts";

export interface CanaryPath {
  readonly path: IngressPath;
  /** The oldest ingress of the namespace that has this path and is no canary. */
  readonly main: Ingress | undefined;
  /** Set if the canary gets no requests for this path. */
  readonly fault: AnnotationFault | undefined;
}

/** Finds the main ingress for each path of a canary. `ingresses` may contain the canary. */
export function pairCanary(canary: Ingress, ingresses: readonly Ingress[]): readonly CanaryPath[] {
  const { namespace, name, annotations = {} } = canary.metadata;
  const { protectedBy } = findForeignSettings(canary);
  const neighbours = ingresses
    .filter(({ metadata }) => metadata.namespace === namespace)
    .toSorted(compareAge);
  return ingressPathsOf(canary).map((path) => {
    const place = path.isDefault ? "the default backend" : `${path.host || "*"}${path.path}`;
    const same = neighbours.filter((one) =>
      ingressPathsOf(one).some((other) => isSamePath(path, other)),
    );
    const main = same.find((one) => !isCanary(one));
    const failure = (why: string, key = `${NGINX_PREFIX}canary`): CanaryPath => ({
      path,
      main,
      fault: { key, why },
    });
    if (!main)
      return failure(
        `finds no main ingress for ${place}, expected one in ${namespace} with the same host, path and pathType`,
      );
    const own = protectedBy.find((key) => main.metadata.annotations?.[key] !== annotations[key]);
    if (own !== undefined)
      return failure(
        `keeps all requests for ${place} from this canary, expected the same value in ingress/${main.metadata.name}`,
        own,
      );
    const first = same.find(isCanary)?.metadata.name ?? name;
    if (first !== name)
      return failure(`gets no requests for ${place}, which has the older canary ingress/${first}`);
    return { path, main, fault: undefined };
  });
}

export function isCanary(ingress: Ingress): boolean {
  return parseNginxAnnotations(ingress).settings.canary !== undefined;
}

function compareAge({ metadata: a }: Ingress, { metadata: b }: Ingress): number {
  return (
    compareText(a.creationTimestamp ?? "", b.creationTimestamp ?? "") ||
    compareText(a.name ?? "", b.name ?? "")
  );
}
