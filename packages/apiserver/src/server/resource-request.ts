/** A request for a resource, with the URL parameters that all verbs share. */
import {
  badRequest,
  invalidOptions,
  methodNotAllowed,
  type ObjectKey,
  type ServedDefinition,
  type User,
} from "@sagong/api";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import { FieldErrors } from "@sagong/api/validation";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import type { WarningsAndAnnotations } from "../admission/warnings-and-audit-annotations.ts";
import type { WriteContext } from "../admission/write-context.ts";
import type { RequestAudit } from "../audit/request-audit.ts";
import type { ListQuery } from "../registry/list-objects.ts";
import { checkFieldManager, managerOfUserAgent } from "./field-manager.ts";
import type { RequestInfo, RequestUrl } from "./request-info.ts";
import type { HandlerDependencies } from "./server-parts.ts";

export interface ApiCall {
  readonly request: HttpRequest;
  readonly response: HttpResponse;
  readonly url: RequestUrl;
  readonly info: RequestInfo;
  readonly user: User;
  /** Warnings and other notes from the request's writes. */
  readonly notes: WarningsAndAnnotations;
  /** Called when the response has begun but the request continues. */
  onResponseStart?(code: number): void;
  /** Undefined if the audit log does not record the request. */
  readonly audit?: RequestAudit | undefined;
  /** Aborted when the request times out, the client disconnects, or the server shuts down. */
  readonly signal: AbortSignal;
}

export interface ResourceCall<K extends ServedDefinition = KindDefinition> extends ApiCall {
  readonly resource: K;
  readonly server: HandlerDependencies;
}

/** Whether the resource has stored objects, unlike reviews. */
export function isStoredResourceCall(call: ResourceCall<ServedDefinition>): call is ResourceCall {
  return !isReview(call.resource);
}

/** Key of the object in the URL. Throws `ApiError` if the URL contains no name. */
export function keyOfCall({ info, resource }: ResourceCall): ObjectKey {
  if (info.name === undefined) throw methodNotAllowed();
  if (!resource.namespaced) return { name: info.name };
  // Namespaced objects have no URL without a namespace.
  if (info.namespace === undefined) throw methodNotAllowed();
  return { namespace: info.namespace, name: info.name };
}

export function parseListOptions({ url, info, resource, user }: ResourceCall): ListQuery {
  const text = (name: string): string | undefined => url.searchParams.get(name) ?? undefined;
  const byName = info.name === undefined ? [] : [`metadata.name=${info.name}`];
  const fieldSelector = [...byName, text("fieldSelector") ?? ""].filter((part) => part !== "");
  return {
    reader: user,
    namespace: resource.namespaced ? info.namespace : undefined,
    labelSelector: text("labelSelector"),
    fieldSelector: fieldSelector.join(","),
    resourceVersion: text("resourceVersion"),
    resourceVersionMatch: text("resourceVersionMatch"),
    // A negative number means no limit, as in Kubernetes.
    limit: /^-\d+$/.test(text("limit") ?? "")
      ? undefined
      : parseIntegerParameter(url, "limit") || undefined,
    continue: text("continue"),
  };
}

/** A non-negative integer parameter; undefined if it is missing. */
export function parseIntegerParameter(url: RequestUrl, name: string): number | undefined {
  const text = url.searchParams.get(name);
  if (text === null || text === "") return undefined;
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw badRequest(`${name}: Invalid value: "${text}": expected a whole number`);
}

/**
 * Parses the options of a write. Throws `ApiError` Invalid with the errors that validating the
 * verb's options object would give.
 */
export function parseWriteOptions(
  call: ApiCall,
  kind: "CreateOptions" | "PatchOptions" | "UpdateOptions",
  isApply = false,
): WriteContext {
  const { url, user, info, request, notes } = call;
  const errors = new FieldErrors();
  const dryRun = url.searchParams.getAll("dryRun").filter((value) => value !== "");
  const fieldManager = url.searchParams.get("fieldManager") ?? "";
  checkFieldManager(fieldManager, { isRequired: isApply }, errors);
  checkDryRun(dryRun, errors);
  const value = url.searchParams.get("fieldValidation") ?? "";
  const fieldValidation = FIELD_VALIDATIONS.find((one) => one === value);
  if (value !== "" && fieldValidation === undefined)
    errors.notSupported("fieldValidation", value, ["", ...FIELD_VALIDATIONS]);
  if (kind === "PatchOptions" && !isApply && url.searchParams.has("force"))
    errors.forbidden("force", "may not be specified for non-apply patch");
  if (errors.causes.length > 0) throw invalidOptions(kind, errors.causes);
  return {
    user,
    fieldManager: fieldManager || managerOfUserAgent(request.headers["user-agent"]),
    isApply,
    dryRun: dryRun.length > 0,
    fieldValidation: fieldValidation ?? "Warn",
    subresource: info.subresource,
    notes,
    lifetime: call,
  };
}

const FIELD_VALIDATIONS = ["Ignore", "Strict", "Warn"] as const;

export function checkDryRun(values: readonly string[], errors: FieldErrors): void {
  if (values.some((value) => value !== "All")) errors.notSupported("dryRun", values, ["All"]);
}

/** Part of the object that each table row contains. */
export function includeObjectOf({ url }: ApiCall): "Metadata" | "None" | "Object" {
  const value = url.searchParams.get("includeObject") ?? "";
  if (value === "" || value === "Metadata") return "Metadata";
  if (value === "None" || value === "Object") return value;
  throw badRequest(
    `includeObject: Invalid value: "${value}": must be 'Metadata', 'Object', 'None', or empty`,
  );
}
