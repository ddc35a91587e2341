/** Selects the handler for a verb of a resource. */
import { methodNotAllowed, type ServedDefinition } from "@sagong/api";
import type { Verb } from "@sagong/api/kinds";
import { subresourceAccess } from "../registry/subresource-access.ts";
import { admitConnect } from "./admit-connect.ts";
import { authorize } from "./authorize.ts";
import { handleDelete, handleDeleteCollection } from "./handle-delete.ts";
import { handleGet, handleList } from "./handle-object.ts";
import { handleWatch } from "./handle-watch.ts";
import { handleCreate, handlePatch, handleUpdate } from "./handle-write.ts";
import { sendWarnings } from "./http-exchange.ts";
import { connectPod } from "./pod-streams.ts";
import { handleProxy } from "./proxy/handle-proxy.ts";
import { isStoredResourceCall, type ResourceCall } from "./resource-request.ts";
import { negotiateFormat } from "./send-response.ts";

/** Sends the response, or throws `ApiError`. */
export async function handleResource(
  call: ResourceCall<ServedDefinition>,
  verb: Verb,
): Promise<void> {
  const { info, resource, request } = call;
  const { access } = subresourceAccess(resource, info.subresource, verb);
  if (access.type === "proxy") {
    await admitConnect(call);
    return handleProxy(call);
  }
  // No resource supports HEAD.
  if (hasWrongScope(call, verb) || request.method === "HEAD") throw methodNotAllowed();
  if (resource.deprecation) sendWarnings(call.response, [resource.deprecation]);
  if (access.type === "streams") {
    // A WebSocket starts with a GET, but its effects are not those of a read. Therefore the user
    // also needs the right to create.
    const route = { info, url: call.url, verb: "create" } as const;
    const { authorizer } = call.server.registry;
    if (verb !== "create") await authorize(authorizer, call.user, { request, route });
    await admitConnect(call);
    return connectPod(call);
  }
  // An unsupported format is refused before anything is changed.
  if (access.type !== "log") negotiateFormat(call, verb === "watch");
  if (verb === "create") return handleCreate(call);
  // Reviews can only be created.
  if (!isStoredResourceCall(call)) throw methodNotAllowed();
  switch (verb) {
    case "get":
      return handleGet(call);
    case "list":
      return handleList(call);
    case "watch":
      return handleWatch(call);
    case "update":
      return handleUpdate(call);
    case "patch":
      return handlePatch(call);
    case "delete":
      return handleDelete(call);
    case "deletecollection":
      return handleDeleteCollection(call);
  }
}

function hasWrongScope({ info, resource }: ResourceCall<ServedDefinition>, verb: Verb): boolean {
  // Namespaced objects can be read across all namespaces, but only be written in one.
  const isAcross = resource.namespaced && info.namespace === undefined;
  if (isAcross && verb !== "list" && verb !== "watch") return true;
  // Objects are created in their collection, and changed by their name.
  if (verb === "create") return info.name !== undefined && info.subresource === undefined;
  return info.name === undefined && (verb === "update" || verb === "patch");
}
