/**
 * Kubernetes' error body (meta/v1 Status), and the error class that carries it in both client and
 * server. Error messages that clients may match are defined here, or passed in by the validator
 * that found the error.
 */
import type { ListMeta, Status, StatusCause, StatusDetails } from "./gen/meta-v1.ts";

/** Reasons of meta/v1, each with its HTTP status code. */
export const REASON_CODES = {
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  AlreadyExists: 409,
  Conflict: 409,
  Gone: 410,
  Invalid: 422,
  ServerTimeout: 500,
  StorageReadError: 500,
  Timeout: 504,
  TooManyRequests: 429,
  BadRequest: 400,
  MethodNotAllowed: 405,
  NotAcceptable: 406,
  RequestEntityTooLarge: 413,
  UnsupportedMediaType: 415,
  InternalError: 500,
  Expired: 410,
  ServiceUnavailable: 503,
  NotImplemented: 501,
  /** For errors that Kubernetes reports without a `reason` in the Status. */
  Unknown: 500,
} as const;

export type StatusReason = keyof typeof REASON_CODES;

/** A refusal by the API server. Thrown both by `ObjectClient`s and by the server's own layers. */
export class ApiError extends Error {
  override readonly name: string = "ApiError";
  readonly reason: StatusReason;
  readonly code: number;
  readonly details: StatusDetails | undefined;
  /** The metadata of the Status: `continue` holds the token for the rest of an expired list. */
  readonly metadata: ListMeta;

  constructor(
    reason: StatusReason,
    message: string,
    details?: StatusDetails,
    { code, metadata }: { readonly code?: number | undefined; readonly metadata?: ListMeta } = {},
  ) {
    super(message);
    this.reason = reason;
    this.code = code ?? REASON_CODES[reason];
    this.details = details;
    this.metadata = metadata ?? {};
  }

  toStatus(): Status {
    return {
      kind: "Status",
      apiVersion: "v1",
      metadata: this.metadata,
      status: "Failure",
      message: this.message,
      ...(this.reason === "Unknown" ? {} : { reason: this.reason }),
      ...(this.details ? { details: this.details } : {}),
      code: this.code,
    };
  }

  /** Converts a Failure Status to an error. An unknown reason becomes InternalError. */
  static fromStatus(status: Status): ApiError {
    const reason = status.reason || "Unknown";
    const known = Object.hasOwn(REASON_CODES, reason);
    return new ApiError(
      // The cast is safe: `known` means that the reason is a key of REASON_CODES.
      known ? (reason as StatusReason) : "InternalError",
      status.message ?? "unknown error",
      status.details,
      { code: status.code, metadata: status.metadata },
    );
  }
}

export function isApiError(error: unknown, ...reasons: StatusReason[]): error is ApiError {
  return error instanceof ApiError && (reasons.length === 0 || reasons.includes(error.reason));
}

/** The result of a request, or undefined if the object does not exist. */
export function ifFound<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreApiError(request, "NotFound");
}

/** The result of a write, or undefined if the object is gone, was replaced or has changed. */
export function ifUnchanged<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreApiError(request, "NotFound", "Conflict");
}

/** The result of a creation, or undefined if the object exists already. */
export function ifNew<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreApiError(request, "AlreadyExists");
}

/** The result of a request, or undefined if it fails for one of the reasons. Default: all reasons. */
export async function ignoreApiError<T>(
  request: Promise<T>,
  ...reasons: StatusReason[]
): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isApiError(error, ...reasons)) return undefined;
    throw error;
  }
}

const REVOKED = "CertificateRevoked";

/**
 * The error for a certificate that was revoked before it expired. The rejected machine shows the
 * message to its user.
 */
export function certificateRevoked(): ApiError {
  const message =
    "the certificate was revoked: its machine was removed from the cluster. The kubeconfigs of the other machines work";
  return new ApiError("Unauthorized", message, { causes: [{ reason: REVOKED, message }] });
}

/** The reason of the cause in an API server's error when its store does not answer. */
export const STORE_UNAVAILABLE = "StoreUnavailable";

export function isCertificateRevoked(error: unknown): boolean {
  if (!isApiError(error, "Unauthorized")) return false;
  return error.details?.causes?.some(({ reason }) => reason === REVOKED) ?? false;
}

export interface ResourceName {
  readonly group: string;
  readonly resource: string;
}

/** The resource as messages name it: `deployments.apps`, or `pods` for the core group. */
export function qualifiedResource({ group, resource }: ResourceName): string {
  return group === "" ? resource : `${resource}.${group}`;
}

/** The `details` of a Status. Empty fields are omitted, as Go does. */
export function detailsOf({ group, resource }: ResourceName, name: string): StatusDetails {
  return { ...(name === "" ? {} : { name }), ...(group === "" ? {} : { group }), kind: resource };
}

export function notFound(resource: ResourceName, name: string): ApiError {
  return new ApiError(
    "NotFound",
    `${qualifiedResource(resource)} "${name}" not found`,
    detailsOf(resource, name),
  );
}

export function alreadyExists(resource: ResourceName, name: string): ApiError {
  return new ApiError(
    "AlreadyExists",
    `${qualifiedResource(resource)} "${name}" already exists`,
    detailsOf(resource, name),
  );
}

/** No free name was found for the object's `generateName`. */
export function noUniqueNameError(resource: ResourceName, name: string): ApiError {
  return new ApiError(
    "AlreadyExists",
    `${qualifiedResource(resource)} "${name}" already exists, the server was not able to generate a unique name for the object`,
    { ...detailsOf(resource, name), retryAfterSeconds: 1 },
  );
}

/**
 * The error for creating an object in a terminating namespace. Controllers recognize the error by
 * its `cause` and stop creating objects.
 */
export function namespaceTerminating(
  resource: ResourceName,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): ApiError {
  const { message, details } = forbidden(
    `unable to create new content in namespace ${namespace} because it is being terminated`,
    { resource, name },
  );
  const cause = {
    reason: "NamespaceTerminating",
    message: `namespace ${namespace} is being terminated`,
    field: "metadata.namespace",
  };
  return new ApiError("Forbidden", message, { ...details, causes: [cause] });
}

/**
 * Whether the error says that the namespace is being deleted. Callers can ignore this error,
 * because such a namespace needs no new objects.
 */
export function isNamespaceTerminating(error: unknown): boolean {
  if (!isApiError(error, "Forbidden")) return false;
  return error.details?.causes?.some(({ reason }) => reason === "NamespaceTerminating") ?? false;
}

/** Creates the error `pods "x" is forbidden: …`. Omit `about` for non-resource paths. */
export function forbidden(
  why: string,
  about?: { readonly resource: ResourceName; readonly name: string },
): ApiError {
  if (!about) return new ApiError("Forbidden", `forbidden: ${why}`);
  const { resource, name } = about;
  const subject = `${qualifiedResource(resource)}${name === "" ? "" : ` ${JSON.stringify(name)}`}`;
  return new ApiError("Forbidden", `${subject} is forbidden: ${why}`, detailsOf(resource, name));
}

export function conflict(resource: ResourceName, name: string, why?: string): ApiError {
  const text =
    why ??
    "the object has been modified; please apply your changes to the latest version and try again";
  return new ApiError(
    "Conflict",
    `Operation cannot be fulfilled on ${qualifiedResource(resource)} "${name}": ${text}`,
    detailsOf(resource, name),
  );
}

/** The stored object's UID or resource version differs from the request's precondition. */
export function preconditionFailed(
  resource: ResourceName,
  name: string,
  {
    what,
    wanted,
    found,
  }: {
    readonly what: "ResourceVersion" | "UID";
    readonly wanted: string;
    readonly found: string | undefined;
  },
): ApiError {
  const why = `Precondition failed: ${what} in precondition: ${wanted}, ${what} in object meta: ${found}`;
  return conflict(resource, name, why);
}

export function badRequest(message: string): ApiError {
  return new ApiError("BadRequest", message);
}

/**
 * An error without a `reason`, and therefore with status code 500. Kubernetes reports most
 * strategic merge patch errors this way.
 */
export function plainError(message: string): ApiError {
  return new ApiError("Unknown", message);
}

export function internalError(why: string): ApiError {
  const message = `Internal error occurred: ${why}`;
  return new ApiError("InternalError", message, { causes: [{ message: why }] });
}

export function expiredError(message: string): ApiError {
  return new ApiError("Expired", message);
}

/** Reason of a cause of the error Expired. The cause's message is the time at which the history begins. */
export const HISTORY_START = "HistoryStart";

/**
 * The list's version is no longer available. The token `next` returns the rest of the list in its
 * current state.
 */
export function continueExpired(next: string): ApiError {
  const message =
    "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.";
  return new ApiError("Expired", message, undefined, { metadata: { continue: next } });
}

/** The resource, version or subresource does not exist. */
export function notServedError(): ApiError {
  return new ApiError("NotFound", "the server could not find the requested resource");
}

/**
 * The startup error for a resource that may turn out to be a custom resource. Clients act on a 404,
 * so the server must not send 404 until it has loaded all custom resources.
 */
export function resourceNotKnownYetError(): ApiError {
  const why = "the server is starting, and does not know all custom resources yet";
  return new ApiError("ServiceUnavailable", why, { retryAfterSeconds: 1 });
}

export function methodNotAllowed(): ApiError {
  return new ApiError(
    "MethodNotAllowed",
    "the server does not allow this method on the requested resource",
  );
}

/** The requested version is newer than the current one (storage.NewTooLargeResourceVersionError). */
export function versionTooLarge(asked: number, current: number): ApiError {
  return new ApiError(
    "Timeout",
    `Timeout: Too large resource version: ${asked}, current: ${current}`,
    {
      causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version" }],
      retryAfterSeconds: 1,
    },
  );
}

/** Status 422 with one cause per error, for example `Deployment.apps "web" is invalid: spec.x: Required value`. */
export function invalid(
  kind: { readonly group: string; readonly kind: string },
  name: string,
  causes: readonly StatusCause[],
): ApiError {
  const qualified = kind.group === "" ? kind.kind : `${kind.kind}.${kind.group}`;
  const texts = [...new Set(causes.map((cause) => `${cause.field}: ${cause.message}`))];
  const list = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
  return new ApiError("Invalid", `${qualified} "${name}" is invalid: ${list}`, {
    ...detailsOf({ group: kind.group, resource: kind.kind }, name),
    causes,
  });
}

/** Reports invalid query parameters as field errors of the corresponding options object. */
export function invalidOptions(
  kind: "CreateOptions" | "DeleteOptions" | "ListOptions" | "PatchOptions" | "UpdateOptions",
  causes: readonly StatusCause[],
): ApiError {
  return invalid({ group: "meta.k8s.io", kind }, "", causes);
}
