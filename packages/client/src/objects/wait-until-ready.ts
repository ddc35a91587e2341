/** Waits until an object is ready. The error says what is missing, and why. */
import {
  ENDPOINTS,
  isApiError,
  type KubeObject,
  type ObjectKey,
  qualifiedResource,
  type Resource,
  SECRETS,
} from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { createSecretMask, isRecord } from "@sagong/base";
import { findCrashReason } from "./check-pods-keep-running.ts";
import { type Deadline, startDeadline } from "./deadline.ts";
import { keyIn, type ServerResource, formatObjectName } from "./discovery.ts";
import { explainObject } from "./explain-object.ts";
import { followObject } from "./follow-object.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";
import {
  type ReadinessResource,
  type Readiness,
  readinessOf,
} from "./readiness/status-readiness.ts";

export interface WaitTarget {
  readonly resource: ServerResource;
  readonly namespace: string;
  readonly name: string;
}

/**
 * Rejects with `ObjectError` after the timeout, or immediately if the object can never become
 * ready. The object may not exist yet.
 */
export async function waitUntilReady(
  session: ObjectSession,
  { resource, namespace, name }: WaitTarget,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<KubeObject> {
  const limit = startDeadline(session.clock, { ms: timeoutMs, signal });
  const key = keyIn(namespace, { resource, name });
  const sinceMs = session.clock.monotonicMs();
  try {
    let seen = await waitForFinalState(session, resource, { key, limit });
    for (;;) {
      const { object, readiness } = seen;
      if (readiness.state !== "ready" || !object) break;
      if (hasEndpoints(resource, object)) {
        const endpoints = await waitForFinalState(session, ENDPOINTS, { key, limit });
        seen = { object, readiness: endpoints.readiness };
        if (endpoints.readiness.state !== "ready") break;
      }
      const waitedMs = session.clock.monotonicMs() - sinceMs;
      const why = await findCrashReason(session, { resource, object }, { waitedMs, limit });
      if (why === undefined) return object;
      seen = { object, readiness: { state: "waiting", why } };
      if (limit.hasPassed()) break;
      const next = await waitForFinalState(session, resource, { key, limit });
      // After the timeout the last result contains no object.
      if (next.object || !limit.hasPassed()) seen = next;
    }
    const { object, readiness } = seen;
    const after = readiness.state === "waiting" ? ` after ${timeoutMs / 1_000} s` : "";
    const why = "why" in readiness ? readiness.why : "";
    const shown = formatObjectName(resource, name);
    const more = object ? await explainObject(session, resource, object) : [];
    // Errors end up in the logs of CI, and a pod may have printed a Secret.
    const mask = await readSecretMask(session, object?.metadata.namespace);
    const withheld = `details are withheld, because Secrets could not be listed to mask them: run sagong why ${shown} -n ${namespace}`;
    const lines = mask ? [why, ...more].map(mask) : [why, withheld];
    throw new ObjectError(`${shown} is not ready${after}: ${lines.join("\n  ")}`);
  } finally {
    limit.cancel();
  }
}

/** Masks the values of the namespace's Secrets. Undefined if the server does not list them. */
async function readSecretMask(
  { calls }: ObjectSession,
  namespace: string | undefined,
): Promise<((text: string) => string) | undefined> {
  if (!namespace) return (text) => text;
  try {
    // Helm's records are large, and no pod uses them.
    const fieldSelector = "type!=helm.sh/release.v1";
    const secrets: readonly Secret[] = (await calls.list(SECRETS, { namespace, fieldSelector }))
      .items;
    const codes = secrets.flatMap(({ data = {} }) => Object.values(data));
    return createSecretMask(codes.map((code) => Buffer.from(String(code), "base64").toString()));
  } catch (error) {
    if (isApiError(error)) return undefined;
    throw error;
  }
}

interface ObservedObject {
  readonly object: KubeObject | undefined;
  readonly readiness: Readiness;
}

/**
 * Resolves with the last state once the object is ready, can never become ready, or the timeout
 * expires.
 */
async function waitForFinalState(
  session: ObjectSession,
  resource: ReadinessResource,
  { key, limit }: { readonly key: ObjectKey; readonly limit: Deadline },
): Promise<ObservedObject> {
  const why = resource === ENDPOINTS ? "it has no endpoints" : "it does not exist";
  const missing: ObservedObject = { object: undefined, readiness: { state: "waiting", why } };
  const unanswered = "the API server has not answered";
  let seen: ObservedObject = {
    object: undefined,
    readiness: { state: "waiting", why: unanswered },
  };
  try {
    for await (const object of followObject(session, resource, { ...key, signal: limit.signal })) {
      seen = object ? { object, readiness: readinessOf(resource, object) } : missing;
      if (seen.readiness.state !== "waiting") break;
    }
  } catch (error) {
    if (!limit.hasPassed()) throw error;
  }
  return seen;
}

/** Whether the service has endpoints. A service of type ExternalName is only an alias and has none. */
function hasEndpoints(resource: Resource, object: KubeObject): boolean {
  if (qualifiedResource(resource) !== "services") return false;
  const spec = isRecord(object) ? object["spec"] : undefined;
  return !isRecord(spec) || spec["type"] !== "ExternalName";
}
