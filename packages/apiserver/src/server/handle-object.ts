/** Reads objects and subresources: a single one or a list. */
import { methodNotAllowed } from "@sagong/api";
import { unreachable } from "@sagong/base";
import { listMetadata } from "../registry/list-objects.ts";
import { subresourceAccess } from "../registry/subresource-access.ts";
import { fromStored } from "../storage/stored-form.ts";
import { sendPodLog } from "./pod-log.ts";
import { keyOfCall, parseListOptions, type ResourceCall } from "./resource-request.ts";
import { sendList, sendObject, sendWriteResult } from "./send-response.ts";

export async function handleGet(call: ResourceCall): Promise<void> {
  const { resource: kind, server, info, url } = call;
  const key = keyOfCall(call);
  const { access } = subresourceAccess(kind, info.subresource, "get");
  switch (access.type) {
    case "part": {
      const resourceVersion = url.searchParams.get("resourceVersion") ?? undefined;
      const found = await server.registry.read({ kind, key, resourceVersion });
      if (info.subresource === undefined) return sendObject(call, found);
      return sendWriteResult(call, access.read(fromStored(kind, found.object)));
    }
    case "log":
      return sendPodLog(call, key, server);
    case "streams":
    case "proxy":
    case "eviction":
    case "token":
      throw methodNotAllowed();
    default:
      unreachable(access);
  }
}

export async function handleList(call: ResourceCall): Promise<void> {
  const listed = await call.server.registry.listStored(call.resource, parseListOptions(call));
  return sendList(call, listed.items, listMetadata(listed));
}
