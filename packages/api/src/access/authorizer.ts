/**
 * Authorization decides whether a user may do something. The HTTP pipeline, the object service,
 * access reviews, admission and impersonation all call authorizers through this interface. Pure.
 */
import { type ApiError, forbidden } from "../api-status.ts";
import type { AccessAttributes, User } from "../user.ts";

export interface Decision {
  /**
   * The verdict `none` means no opinion: another authorizer may still allow the request. A request
   * that no authorizer allows is refused.
   */
  readonly verdict: "allow" | "deny" | "none";
  /** The store version since which the allowing rule is unchanged, if that is known. */
  readonly grantedAt?: number;
  /** Shown in access reviews and at the end of a refusal. May be empty. */
  readonly reason: string;
}

export interface Authorizer {
  /** Returns a promise only if a remote server must be asked. Local decisions are synchronous. */
  decide(user: User, asked: AccessAttributes): Decision | Promise<Decision>;
  /**
   * Lists the user's permissions in the namespace. Only permissions that fit into rules are listed.
   */
  rulesOf?(user: User, namespace: string): AccessRules;
}

export interface AccessRules {
  readonly resourceRules: readonly {
    readonly verbs: readonly string[];
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly resourceNames?: readonly string[];
  }[];
  readonly nonResourceRules: readonly {
    readonly verbs: readonly string[];
    readonly nonResourceURLs: readonly string[];
  }[];
  /** True if the user may have permissions that the rules do not list. */
  readonly incomplete: boolean;
  readonly evaluationError?: string;
}

/** Receives each decision before it takes effect. */
export interface DecisionListener {
  decided(decision: Decision): void;
}

/** Checks the access. Throws or rejects with `ApiError` Forbidden, with kube-apiserver's message. */
export function requireAccess(
  authorizer: Authorizer,
  user: User,
  asked: AccessAttributes,
  listener?: DecisionListener,
): void | Promise<void> {
  const settle = (decision: Decision): void => {
    listener?.decided(decision);
    throwUnlessAllowed(decision, user, asked);
  };
  const decision = authorizer.decide(user, asked);
  if ("then" in decision) return decision.then(settle);
  settle(decision);
}

function throwUnlessAllowed(
  { verdict, reason }: Decision,
  user: User,
  asked: AccessAttributes,
): void {
  if (verdict !== "allow") throw accessForbidden(user, asked, reason);
}

/** The error for a refused access, with kube-apiserver's message. */
export function accessForbidden(user: User, asked: AccessAttributes, reason: string): ApiError {
  const { verb, group, resource, namespace, name = "", path } = asked;
  const who = `User ${JSON.stringify(user.name)} cannot ${verb}`;
  const why = reason === "" ? "" : `: ${reason}`;
  if (path !== undefined) return forbidden(`${who} path ${JSON.stringify(path)}${why}`);
  const where = namespace
    ? `in the namespace ${JSON.stringify(namespace)}`
    : "at the cluster scope";
  const [whole = ""] = resource.split("/");
  return forbidden(
    `${who} resource ${JSON.stringify(resource)} in API group ${JSON.stringify(group)} ${where}${why}`,
    { resource: { group, resource: whole }, name },
  );
}

/** For servers without access control: simulations, and tests of other features. */
export const ALLOW_ALL: Authorizer = { decide: () => ({ verdict: "allow", reason: "" }) };
