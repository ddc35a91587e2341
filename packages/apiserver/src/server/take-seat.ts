/** Assigns a request to a priority level: estimates its cost, and waits until it may run. */
import type { User } from "@sagong/api";
import { isReview } from "@sagong/api/kinds";
import type { HttpResponse } from "@sagong/rpc";
import type { PriorityAndFairness } from "../fairness/priority-and-fairness.ts";
import type { Registry } from "../registry/registry.ts";
import type { RequestRoute } from "./request-route.ts";
import type { RequestSignal } from "./request-signal.ts";

export interface SeatContext {
  readonly method: string;
  readonly response: HttpResponse;
  readonly route: RequestRoute;
  readonly end: RequestSignal;
  readonly user: User;
}

/** kube-apiserver's estimate for lists: one seat per 100 objects. */
const OBJECTS_OF_A_SEAT = 100;
const MAX_SEATS = 10;
const REPEATED = { isRepeated: true } as const;

/**
 * Returns a function that frees the seats. If the request has to wait, returns a promise of that
 * function. Throws or rejects with `ApiError` TooManyRequests.
 */
export function acquireRequestSeats(
  fairness: PriorityAndFairness,
  registry: Registry,
  { method, response, route, end, user }: SeatContext,
): (() => void) | Promise<() => void> {
  const { url, info, verb = method.toLowerCase() } = route;
  const request = { user, verb, path: url.path, info };
  const flow = fairness.flowOf(request);
  const { schema, level } = flow;
  // The headers contain UIDs, because names would reveal the priority configuration to clients.
  const schemaUid = schema.metadata.uid;
  const levelUid = level.configuration.metadata.uid;
  if (schemaUid !== undefined)
    response.setHeader("x-kubernetes-pf-flowschema-uid", schemaUid, REPEATED);
  if (levelUid !== undefined)
    response.setHeader("x-kubernetes-pf-prioritylevel-uid", levelUid, REPEATED);
  const seats = level.isExempt ? 1 : estimateSeats(route, registry);
  return fairness.enter(flow, { request, seats, signal: () => end.signal });
}

function estimateSeats({ verb, info, resource, url }: RequestRoute, registry: Registry): number {
  // A watch that begins with all objects costs as much as a list.
  const isList = verb === "list" || url.searchParams.get("sendInitialEvents") === "true";
  if (!isList || info?.name !== undefined) return 1;
  if (!resource || isReview(resource) || resource.storage.isComputed) return 1;
  const objects = registry.cacheOf(resource).size;
  const limit = Number(url.searchParams.get("limit") ?? 0);
  const read = limit > 0 ? Math.min(limit, objects) : objects;
  return Math.min(MAX_SEATS, Math.max(1, Math.ceil(read / OBJECTS_OF_A_SEAT)));
}
