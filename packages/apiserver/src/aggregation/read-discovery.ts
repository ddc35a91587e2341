/**
 * Reads the resources that an aggregated server serves. Uses one document for all groups. Older and
 * simpler servers are asked for one list per version instead.
 */
import type { APIResource, APIResourceList } from "@sagong/api/gen/meta-v1";
import { limitJsonDepth } from "@sagong/base";
import type { RemoteApi } from "./remote-api.ts";
import type { RemoteResponse, RemoteClient } from "./remote-client.ts";

const AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

interface GroupDiscoveryList {
  readonly items?: readonly {
    readonly metadata?: { readonly name?: string };
    readonly versions?: readonly {
      readonly version?: string;
      readonly resources?: readonly unknown[];
    }[];
  }[];
}

/**
 * The resources of the API's version, in the format of APIVersionDiscovery. Rejects if the response
 * is unusable.
 */
export async function readDiscovery(
  api: RemoteApi,
  client: RemoteClient,
): Promise<readonly unknown[]> {
  const { group, version } = api;
  const answer = await client.ask(api, { path: "/apis", accept: AGGREGATED });
  if (answer.code === 200 && /APIGroupDiscoveryList/.test(answer.headers["content-type"] ?? "")) {
    const { items = [] } = parseJsonBody(answer) as GroupDiscoveryList; // The content type guarantees this.
    const found = items
      .find(({ metadata }) => metadata?.name === group)
      ?.versions?.find((one) => one.version === version);
    if (found) return found.resources ?? [];
  }
  const path = `/apis/${group}/${version}`;
  const list = await client.ask(api, { path, accept: "application/json" });
  if (list.code !== 200) throw new Error(`${path} was answered with ${list.code}`);
  const { resources = [] } = parseJsonBody(list) as Partial<APIResourceList>; // The path determines the type.
  return resources.flatMap((one) =>
    one.name.includes("/") ? [] : [resourceOf(one, resources, { group, version })],
  );
}

function parseJsonBody({ body }: RemoteResponse): unknown {
  return JSON.parse(limitJsonDepth(body.toString("utf8")));
}

type GroupVersion = Pick<RemoteApi, "group" | "version">;

function resourceOf(
  one: APIResource,
  all: readonly APIResource[],
  place: GroupVersion,
): Readonly<Record<string, unknown>> {
  const subresources = all
    .filter(({ name }) => name.startsWith(`${one.name}/`))
    .map((part) => ({
      subresource: part.name.slice(one.name.length + 1),
      responseKind: kindOf(part, place),
      verbs: part.verbs,
    }));
  return {
    resource: one.name,
    responseKind: kindOf(one, place),
    scope: one.namespaced ? "Namespaced" : "Cluster",
    singularResource: one.singularName,
    verbs: one.verbs,
    ...(one.shortNames ? { shortNames: one.shortNames } : {}),
    ...(one.categories ? { categories: one.categories } : {}),
    ...(subresources.length > 0 ? { subresources } : {}),
  };
}

function kindOf(
  { group, version, kind }: APIResource,
  place: GroupVersion,
): GroupVersion & { kind: string } {
  return { group: group || place.group, version: version || place.version, kind };
}
