/** Starts the audit entry of a request, before it is processed. */
import type { User } from "@sagong/api";
import type { HttpRequest } from "@sagong/rpc";
import type { AuditTrail } from "../audit/audit-trail.ts";
import type { RequestAudit } from "../audit/request-audit.ts";
import type { RequestRoute } from "./request-route.ts";

export interface AuditableRequest {
  readonly request: HttpRequest;
  readonly route: RequestRoute;
  readonly auditId: string;
}

/** `user` is undefined if authentication failed. Returns undefined if the policy records nothing. */
export function beginAudit(
  trail: AuditTrail | undefined,
  user: User | undefined,
  { request, route, auditId }: AuditableRequest,
): RequestAudit | undefined {
  if (!trail) return undefined;
  const { url, info, verb = request.method.toLowerCase(), kind } = route;
  const about = { user, verb, path: url.path, info };
  return trail.begin({ request, about, auditId, isLong: kind === "long" });
}
