import type { Ingress, IngressBackend } from "../../gen/networking-v1.ts";

/** A host and path of an ingress, with its backend. */
export interface IngressPath {
  /** Host in lower case. An empty string stands for every host. */
  readonly host: string;
  readonly path: string;
  /** Undefined where the default backend serves. */
  readonly pathType?: string | undefined;
  readonly backend: IngressBackend | undefined;
  /** Set for the requests that match no rule of any ingress. */
  readonly isDefault?: true;
}

/** Lists the paths of all rules, and then the default backend. */
export function ingressPathsOf({ spec = {} }: Ingress): readonly IngressPath[] {
  const { rules = [], defaultBackend } = spec;
  const paths = rules.flatMap(({ host: given = "", http }): IngressPath[] => {
    const host = given.toLowerCase();
    // A host without paths sends all requests to the default backend.
    if (!http) return [{ host, path: "/", backend: defaultBackend }];
    return http.paths.map(({ path = "", pathType, backend }) => ({
      host,
      path,
      pathType,
      backend,
    }));
  });
  if (!defaultBackend) return paths;
  return [...paths, { host: "", path: "/", backend: defaultBackend, isDefault: true }];
}

export function isSamePath(a: IngressPath, b: IngressPath): boolean {
  return (
    a.host === b.host &&
    a.path === b.path &&
    a.pathType === b.pathType &&
    a.isDefault === b.isDefault
  );
}
