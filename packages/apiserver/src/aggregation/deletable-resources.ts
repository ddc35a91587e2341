/** The resources of aggregated servers that can be listed and deleted. Pure. */
import type { Resource } from "@sagong/api";
import type { RemoteVersion } from "@sagong/api/discovery";
import type { OtherResources } from "@sagong/client";

/** A resource in another server's discovery (apidiscovery.k8s.io/v2 APIResourceDiscovery). */
interface Described {
  readonly resource?: string;
  readonly responseKind?: { readonly kind?: string };
  readonly scope?: string;
  readonly verbs?: readonly string[];
}

/** Like in client-go, outdated discovery data of an unavailable server counts as a failure. */
export function deletableResources(versions: readonly RemoteVersion[]): OtherResources {
  const resources: Resource[] = [];
  const failures: Record<string, string> = {};
  for (const { group, version, freshness, resources: all } of versions) {
    const place = `${group}/${version}`;
    if (freshness === "Stale") failures[place] = `stale GroupVersion discovery: ${place}`;
    else
      for (const { resource = "", responseKind, scope, verbs = [] } of all as readonly Described[])
        if (verbs.includes("list") && verbs.includes("delete"))
          resources.push({
            group,
            version,
            resource,
            kind: responseKind?.kind ?? "",
            namespaced: scope === "Namespaced",
          });
  }
  return { resources, failures };
}
