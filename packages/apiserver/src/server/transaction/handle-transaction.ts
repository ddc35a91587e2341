/**
 * Several writes as one transaction: all are stored at the same revision, or none. Each request
 * passes through all steps of a separate one, from authorization to quotas, and sees the results of
 * those before it.
 *
 *   POST /sagong/transaction[?dryRun=All]
 *   {"requests": [{"method": "POST", "path": "/api/v1/namespaces", "body": {…}}, …]}
 *
 * Standard Kubernetes clients never use this path, and other API servers do not support it.
 */
import {
  ApiError,
  badRequest,
  isApiError,
  type KubeObject,
  methodNotAllowed,
  notServedError,
} from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import { type KindDefinition, SERVICE_ACCOUNT } from "@sagong/api/kinds";
import { MAX_TRANSACTION_REQUESTS } from "@sagong/api/limits";
import { encodeUtf8, isRecord, limitJsonDepth } from "@sagong/base";
import { WarningsAndAnnotations } from "../../admission/warnings-and-audit-annotations.ts";
import { SERVER_CONTEXT } from "../../admission/write-context.ts";
import type { RequestAudit } from "../../audit/request-audit.ts";
import { ResponseSizeBudget, responseTooLargeError } from "../../limits/answer-budget.ts";
import type { Registry } from "../../registry/registry.ts";
import { subresourceAccess } from "../../registry/subresource-access.ts";
import { PENDING_VERSION } from "../../storage/transaction-storage.ts";
import { authorize } from "../authorize.ts";
import { beginAudit } from "../begin-audit.ts";
import { jsonListParts, sendBodyParts, sendWarnings } from "../http-exchange.ts";
import { readRequestBody } from "../read-body.ts";
import { type RequestRoute, requestRoute } from "../request-route.ts";
import { handleResource } from "../resource-handler.ts";
import type { ResourceCall } from "../resource-request.ts";
import type { HandlerDependencies } from "../server-parts.ts";
import { type InnerRequest, innerRequest, InnerResponse } from "./inner-exchange.ts";

const VERBS: readonly string[] = ["create", "update", "patch", "delete"];

type OuterCall = Pick<ResourceCall, "request" | "response" | "signal" | "url" | "user"> & {
  readonly auditId: string;
  readonly server: HandlerDependencies;
};

/** Rejects with the first error. Its causes name the request (`requests[2]`). */
export async function handleTransaction(call: OuterCall): Promise<void> {
  const { request, response, url, server } = call;
  if (request.method !== "POST") throw methodNotAllowed();
  const requests = requestsOf(await readRequestBody(request));
  const dryRun = url.searchParams.get("dryRun") ?? "";
  if (dryRun !== "" && dryRun !== "All") {
    throw badRequest(`dryRun: Unsupported value: "${dryRun}": supported values: "All"`);
  }
  const notes = new WarningsAndAnnotations();
  const attempt = async (): Promise<Committed | undefined> => {
    const transaction = server.registry.begin({ isDryRun: dryRun === "All" });
    try {
      const audits: RequestAudit[] = [];
      const inner = {
        ...call,
        notes,
        audits,
        server: { ...server, registry: transaction.registry },
      };
      const objects = await writeAll(requests, inner);
      const revision = dryRun === "All" ? 0 : await commitTransaction(transaction);
      if (revision === undefined) return undefined;
      // For a dry run, only the audit event of the whole transaction is written.
      if (revision > 0) for (const audit of audits) audit.recordResponseEnd(200);
      return { revision, objects };
    } finally {
      await transaction.close();
    }
  };
  // A transaction has no single key, and most conflict with nothing. Only retries take turns.
  const { revision, objects } =
    (await attempt()) ??
    (await server.registry.queues.run(
      `the objects in transactions of ${call.user.name}`,
      call,
      attempt,
    ));
  sendWarnings(response, notes.warnings);
  const parts = jsonListParts({ revision }, "objects", encodeObjects(objects, revision));
  await sendBodyParts(response, { code: 200, parts, request });
}

interface Committed {
  /** 0 after a dry run. */
  readonly revision: number;
  readonly objects: readonly KubeObject[];
}

/** Stores the transaction. Rejects if it is larger than the store accepts. */
async function commitTransaction(
  transaction: ReturnType<Registry["begin"]>,
): Promise<number | undefined> {
  try {
    return await transaction.finish();
  } catch (error) {
    if (!isApiError(error, "RequestEntityTooLarge")) throw error;
    throw new ApiError(
      "RequestEntityTooLarge",
      `the store does not accept a transaction of this size (${transaction.operations} keys): ${error.message}; expected fewer or smaller objects, or a store with higher --max-txn-ops and --max-request-bytes`,
    );
  }
}

type InnerCall = OuterCall &
  Pick<ResourceCall, "notes"> & {
    /** One entry for each request that the audit log records. */
    readonly audits: RequestAudit[];
  };

async function writeAll(
  requests: readonly InnerRequest[],
  call: InnerCall,
): Promise<readonly KubeObject[]> {
  const objects: KubeObject[] = [];
  const budget = new ResponseSizeBudget();
  for (const [index, one] of requests.entries()) {
    await call.server.registry.pause();
    // Nobody waits for the answer after a timeout or a disconnect.
    if (call.signal.aborted) throw new ApiError("Timeout", "the transaction was cancelled");
    try {
      const response = await writeOne(one, call);
      if (!budget.take(response.byteLength))
        throw responseTooLargeError("expected fewer or smaller objects in one transaction");
      objects.push(response.value as KubeObject); // All handlers of writes respond with an object.
    } catch (error) {
      throw withRequestIndex(error, index);
    }
  }
  return objects;
}

async function writeOne(one: InnerRequest, call: InnerCall): Promise<InnerResponse> {
  const { user, server, signal, notes } = call;
  const { registry } = server;
  const request = innerRequest(one, call.request);
  const route = requestRoute(request, registry);
  const audit = beginAudit(server.audit, user, { request, route, auditId: call.auditId });
  if (audit) call.audits.push(audit);
  const refusal = authorize(registry.authorizer, user, { request, route, audit });
  if (refusal) await refusal;
  const { url, info, resource, verb } = route;
  if (!info || !resource || route.past) throw notServedError();
  const isWrite = verb !== undefined && VERBS.includes(verb);
  if (!isWrite || subresourceAccess(resource, info.subresource, verb).access.type !== "part") {
    throw badRequest(`${one.method} ${one.path} cannot be a part of a transaction`);
  }
  if (url.searchParams.has("dryRun")) {
    throw badRequest(
      "dryRun: expected it in the query of the transaction, which is tried as a whole",
    );
  }
  await ensureDefaultServiceAccount(route, registry);
  const response = new InnerResponse();
  await handleResource(
    { request, response, url, info, user, resource, server, signal, notes, audit },
    verb,
  );
  return response;
}

/**
 * Creates the default service account if it is missing, because pods need one. If the same
 * transaction creates the namespace, no controller has created the account yet.
 */
async function ensureDefaultServiceAccount(
  { info, verb }: RequestRoute,
  registry: Registry,
): Promise<void> {
  if (info?.resource !== "pods" || verb === "delete" || info.namespace === undefined) return;
  const { namespace } = info;
  const accounts = SERVICE_ACCOUNT as KindDefinition; // The registry does not need the specific type.
  try {
    await registry.get(accounts, { namespace, name: "default" });
  } catch (error) {
    if (!isApiError(error, "NotFound")) throw error;
    const account = { metadata: { namespace, name: "default" } };
    await registry.create(accounts, account, SERVER_CONTEXT);
  }
}

/** Throws `ApiError` BadRequest. */
function requestsOf(body: Buffer): readonly InnerRequest[] {
  let value: unknown;
  try {
    value = readJson(limitJsonDepth(body.toString("utf8")));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw badRequest(`the body is no JSON: ${error.message}`);
  }
  const requests = isRecord(value) ? value["requests"] : undefined;
  if (!Array.isArray(requests) || requests.length === 0) {
    throw badRequest('expected {"requests": [{"method", "path", "contentType", "body"}, …]}');
  }
  if (requests.length > MAX_TRANSACTION_REQUESTS) {
    throw badRequest(
      `${requests.length} requests: expected at most ${MAX_TRANSACTION_REQUESTS} in a transaction`,
    );
  }
  return requests.map((one: unknown, index) => {
    const { method, path, contentType, body: content } = isRecord(one) ? one : {};
    const isRead = typeof method === "string" && typeof path === "string";
    if (isRead && (contentType === undefined || typeof contentType === "string")) {
      return { method, path, contentType, body: content };
    }
    throw badRequest(`requests[${index}]: expected method and path, and contentType, as texts`);
  });
}

function* encodeObjects(objects: readonly KubeObject[], revision: number): Generator<Uint8Array> {
  for (const object of objects) yield encodeUtf8(writeJson(withFinalVersion(object, revision)));
}

/**
 * Replaces the placeholder version of changed objects with the store's revision. After a dry run,
 * the objects have no version.
 */
function withFinalVersion(object: KubeObject, revision: number): KubeObject {
  if (object.metadata.resourceVersion !== String(PENDING_VERSION)) return object;
  const resourceVersion = revision === 0 ? undefined : String(revision);
  return { ...object, metadata: { ...object.metadata, resourceVersion } };
}

function withRequestIndex(error: unknown, index: number): unknown {
  if (!isApiError(error)) return error;
  const { reason, message, details, code } = error;
  const cause = { reason: "TransactionRequest", field: `requests[${index}]`, message };
  return new ApiError(
    reason,
    message,
    { ...details, causes: [...(details?.causes ?? []), cause] },
    { code },
  );
}
