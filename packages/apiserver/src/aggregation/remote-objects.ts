/**
 * Lets Sagong's components access objects on aggregated API servers, so that they can use one
 * client for all objects.
 */
import { ApiError, type KubeObject, type ObjectList, type Resource, type User } from "@sagong/api";
import { readJson } from "@sagong/api/codec";
import type { RemoteVersion } from "@sagong/api/discovery";
import type { Status } from "@sagong/api/gen/meta-v1";
import { errorText, limitJsonDepth } from "@sagong/base";
import type { OtherResources } from "@sagong/client";
import { queryText, resourcePath } from "@sagong/client/rest";
import type { RemoteObjects } from "../registry/other-servers.ts";
import type { AggregatedApis } from "./aggregated-apis.ts";
import type { RemoteApi } from "./remote-api.ts";
import type { RemoteResponse, RemoteClient, BufferedRequest } from "./remote-client.ts";

export function remoteObjects(apis: AggregatedApis, remote: RemoteClient): RemoteObjects {
  const ask = (api: RemoteApi, request: BufferedRequest, user: User): Promise<unknown> =>
    remote.ask(api, request, user).then(parseResponse, (error: unknown) => {
      throw new ApiError("ServiceUnavailable", errorText(error));
    });
  return {
    resources: async () => {
      await apis.waitForSync();
      return deletableResources(apis.versions);
    },
    list: (resource, { signal: _signal, namespace, below: subresource, ...query }, user) => {
      const api = apis.find(resource.group, resource.version);
      if (!api) return undefined;
      const path = `${resourcePath(resource, { namespace, subresource })}${queryText(query)}`;
      return ask(api, { path, accept: "application/json" }, user).then(listOf);
    },
    delete: (resource, { key, options }, user) => {
      const api = apis.find(resource.group, resource.version);
      if (!api) return undefined;
      const { gracePeriodSeconds, propagationPolicy, preconditions } = options;
      const body = {
        kind: "DeleteOptions",
        apiVersion: "v1",
        gracePeriodSeconds,
        propagationPolicy,
      };
      const request = {
        method: "DELETE",
        path: resourcePath(resource, key),
        accept: "application/json",
        body: { ...body, preconditions },
      };
      return ask(api, request, user).then(() => {});
    },
  };
}

/** Parses the response. Throws if it is an error. */
function parseResponse({ code, body }: RemoteResponse): unknown {
  const text = body.toString("utf8");
  let answer: unknown;
  try {
    answer = readJson(limitJsonDepth(text));
  } catch {
    throw new ApiError("ServiceUnavailable", text.trim() || `the server answered with ${code}`);
  }
  if (code >= 200 && code < 300) return answer;
  throw ApiError.fromStatus(answer as Status); // The format of errors.
}

function listOf(answer: unknown): ObjectList<KubeObject> {
  const { items = [], ...head } = answer as Partial<ObjectList<KubeObject>>; // The path determines the type.
  // Metric values have no metadata, but clients expect it.
  return {
    metadata: {},
    ...head,
    items: items.map((item) => ({ ...item, metadata: item.metadata ?? {} })),
  };
}

/** A resource in another server's discovery (apidiscovery.k8s.io/v2 APIResourceDiscovery). */
interface DiscoveredResource {
  readonly resource?: string;
  readonly responseKind?: { readonly kind?: string };
  readonly scope?: string;
  readonly verbs?: readonly string[];
}

/**
 * The resources of aggregated servers that can be listed and deleted.
 *
 * Like in client-go, outdated discovery data of an unavailable server counts as a failure.
 */
function deletableResources(versions: readonly RemoteVersion[]): OtherResources {
  const resources: Resource[] = [];
  const failures: Record<string, string> = {};
  for (const { group, version, freshness, resources: all } of versions) {
    const place = `${group}/${version}`;
    if (freshness === "Stale") failures[place] = `stale GroupVersion discovery: ${place}`;
    else
      for (const {
        resource = "",
        responseKind,
        scope,
        verbs = [],
      } of all as readonly DiscoveredResource[])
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
