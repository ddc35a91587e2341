/**
 * Parses the response of a webhook, an AdmissionReview of admission.k8s.io (k8s.io/apiserver,
 * plugin/webhook/request and plugin/webhook/errors).
 */
import { internalError, REASON_CODES } from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import type { Status } from "@sagong/api/gen/meta-v1";
import { errorText, isRecord, limitJsonDepth, stringOrEmpty } from "@sagong/base";
import { NonRetryableRefusal } from "../final-refusal.ts";

export const REVIEW_GROUP = "admission.k8s.io";

export interface AdmissionResponse {
  readonly isAllowed: boolean;
  readonly status: Partial<Status>;
  /**
   * The patch in Base64, which is how Go encodes bytes in JSON. Empty if nothing should be changed.
   */
  readonly patch: string;
  readonly warnings: readonly string[];
  readonly annotations: readonly (readonly [string, string])[];
}

export interface SentReview {
  readonly uid: string;
  readonly version: string;
  readonly mayPatch: boolean;
}

type Tree = Readonly<Record<string, unknown>>;

/** Throws if the response does not belong to the request. */
export function parseAdmissionResponse(answer: unknown, asked: SentReview): AdmissionResponse {
  const { kind, apiVersion, response } = requireRecord(answer, "the answer");
  if (response === undefined || response === null) throw new Error("webhook response was absent");
  const given = requireRecord(response, "response");
  // v1beta1 has fewer requirements, so its responses are accepted without these checks.
  if (asked.version === "v1") {
    if (given["uid"] !== asked.uid)
      throw new Error(`expected response.uid="${asked.uid}", got ${quoteString(given["uid"])}`);
    const [found, expected] = [
      `${stringOrEmpty(apiVersion)}, Kind=${stringOrEmpty(kind)}`,
      "admission.k8s.io/v1, Kind=AdmissionReview",
    ];
    if (found !== expected)
      throw new Error(`expected webhook response of ${expected}, got ${found}`);
    checkPatch(given, asked.mayPatch);
  }
  const warnings = given["warnings"] ?? [];
  if (!Array.isArray(warnings)) throw new Error("response.warnings is no list");
  return {
    isAllowed: given["allowed"] === true,
    status: requireRecord(given["status"] ?? {}, "response.status"),
    patch: asked.mayPatch ? stringOrEmpty(given["patch"]) : "",
    warnings: warnings.map(stringOrEmpty),
    annotations: Object.entries(
      requireRecord(given["auditAnnotations"] ?? {}, "response.auditAnnotations"),
    ).map(([key, value]) => [key, stringOrEmpty(value)]),
  };
}

function checkPatch({ patch, patchType }: Tree, mayPatch: boolean): void {
  const [isPatched, isTyped] = [stringOrEmpty(patch) !== "", stringOrEmpty(patchType) !== ""];
  if (!mayPatch && isPatched) throw new Error("validating webhook may not return response.patch");
  if (!mayPatch && isTyped) throw new Error("validating webhook may not return response.patchType");
  if (isPatched && !isTyped)
    throw new Error("webhook returned response.patch but not response.patchType");
  if (isTyped && !isPatched)
    throw new Error("webhook returned response.patchType but not response.patch");
  if (isTyped && patchType !== "JSONPatch")
    throw new Error(`unsupported patch type ${quoteString(patchType)}`);
}

function requireRecord(value: unknown, what: string): Tree {
  if (isRecord(value)) return value;
  throw new Error(`${what} is no object`);
}

function quoteString(value: unknown): string {
  return writeJson(stringOrEmpty(value));
}

/** Throws `ApiError` InternalError if the patch is not valid JSON. */
export function decodePatch(patch: string): unknown {
  try {
    return readJson(limitJsonDepth(Buffer.from(patch, "base64").toString("utf8")));
  } catch (error) {
    throw internalError(errorText(error));
  }
}

/** The error for a refusal. The webhook's status only adds details: it cannot turn the refusal into a success. */
export function webhookRefusal(name: string, { status }: AdmissionResponse): NonRetryableRefusal {
  const { code = 0, reason = "", message = "", details } = status;
  const deniedBy = `admission webhook ${JSON.stringify(name)} denied the request`;
  const why = stringOrEmpty(message) || stringOrEmpty(reason);
  return NonRetryableRefusal.of({
    metadata: {},
    message: why === "" ? `${deniedBy} without explanation` : `${deniedBy}: ${why}`,
    reason: Object.hasOwn(REASON_CODES, reason) ? reason : "",
    ...(typeof details === "object" ? { details } : {}),
    code: Number.isInteger(code) && code >= 400 && code < 600 ? code : 400,
  });
}
