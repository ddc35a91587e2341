/**
 * Permission checks in expressions:
 * `authorizer.group("apps").resource("deployments").check("create").allowed()`
 * (k8s.io/apiserver/pkg/cel/library/authz.go).
 */
import { dnsLabelError, dnsSubdomainError } from "../../meta/names.ts";
import type { AccessAttributes, User } from "../../user.ts";
import { declareMethod, type Overload } from "../language/functions.ts";
import { type CelType, opaqueType } from "../language/types.ts";
import { CelError, OpaqueValue } from "../language/values.ts";

const NAMES = "kubernetes.authorization";
export const AUTHORIZER_TYPE: CelType = opaqueType(`${NAMES}.Authorizer`);
export const RESOURCE_CHECK_TYPE: CelType = opaqueType(`${NAMES}.ResourceCheck`);

/**
 * Decides synchronously. Throws if a remote authorizer must be asked first. The caller then waits
 * for the answer and evaluates the expression again.
 */
export type Decide = (
  user: User,
  asked: AccessAttributes,
) => { readonly isAllowed: boolean; readonly reason: string };

abstract class AccessCheckValue extends OpaqueValue {
  equals(other: OpaqueValue): boolean {
    return this === other;
  }
}

export class AuthorizerValue extends AccessCheckValue {
  readonly type: CelType = AUTHORIZER_TYPE;
  readonly user: User;
  readonly decide: Decide;

  constructor(user: User, decide: Decide) {
    super();
    this.user = user;
    this.decide = decide;
  }

  check(asked: AccessAttributes): DecisionValue {
    return new DecisionValue(this.decide(this.user, asked));
  }
}

class PathCheck extends AccessCheckValue {
  readonly type: CelType = opaqueType(`${NAMES}.PathCheck`);
  readonly authorizer: AuthorizerValue;
  readonly path: string;

  constructor(authorizer: AuthorizerValue, path: string) {
    super();
    this.authorizer = authorizer;
    this.path = path;
  }
}

class GroupCheck extends AccessCheckValue {
  readonly type: CelType = opaqueType(`${NAMES}.GroupCheck`);
  readonly authorizer: AuthorizerValue;
  readonly group: string;

  constructor(authorizer: AuthorizerValue, group: string) {
    super();
    this.authorizer = authorizer;
    this.group = group;
  }
}

export interface CheckedResource extends Omit<AccessAttributes, "path" | "verb"> {
  readonly subresource?: string;
}

export class ResourceCheck extends AccessCheckValue {
  readonly type: CelType = RESOURCE_CHECK_TYPE;
  readonly authorizer: AuthorizerValue;
  readonly asked: CheckedResource;

  constructor(authorizer: AuthorizerValue, asked: CheckedResource) {
    super();
    this.authorizer = authorizer;
    this.asked = asked;
  }

  with(more: Partial<CheckedResource>): ResourceCheck {
    return new ResourceCheck(this.authorizer, { ...this.asked, ...more });
  }

  check(verb: string): DecisionValue {
    const { subresource, resource, ...asked } = this.asked;
    const whole = subresource ? `${resource}/${subresource}` : resource;
    return this.authorizer.check({ ...asked, version: "*", resource: whole, verb });
  }
}

class DecisionValue extends AccessCheckValue {
  readonly type: CelType = opaqueType(`${NAMES}.Decision`);
  readonly isAllowed: boolean;
  readonly reason: string;

  constructor({ isAllowed, reason }: ReturnType<Decide>) {
    super();
    this.isAllowed = isAllowed;
    this.reason = reason;
  }
}

/** High enough that one expression can make at most two checks. */
const CHECK_COST = { cost: () => 350_000 };

function serviceAccount(
  { decide }: AuthorizerValue,
  namespace: string,
  name: string,
): AuthorizerValue | CelError {
  if (dnsSubdomainError(name) !== undefined) return new CelError("Invalid service account name");
  if (dnsLabelError(namespace) !== undefined)
    return new CelError("Invalid service account namespace");
  const groups = [
    "system:serviceaccounts",
    `system:serviceaccounts:${namespace}`,
    "system:authenticated",
  ];
  const user = { name: `system:serviceaccount:${namespace}:${name}`, groups };
  return new AuthorizerValue(user, decide);
}

const RESOURCE = `${NAMES}.ResourceCheck`;
const withText = (field: keyof CheckedResource): Overload =>
  declareMethod(`${RESOURCE}.${field}(string): ${RESOURCE}`, (check: ResourceCheck, text: string) =>
    check.with({ [field]: text }),
  );

export const ACCESS_CHECKS: readonly Overload[] = [
  declareMethod(
    `${NAMES}.Authorizer.path(string): ${NAMES}.PathCheck`,
    (authorizer: AuthorizerValue, path: string) =>
      path.trim() === "" ? new CelError("path must not be empty") : new PathCheck(authorizer, path),
  ),
  declareMethod(
    `${NAMES}.Authorizer.group(string): ${NAMES}.GroupCheck`,
    (authorizer: AuthorizerValue, group: string) => new GroupCheck(authorizer, group),
  ),
  declareMethod(
    `${NAMES}.Authorizer.serviceAccount(string, string): ${NAMES}.Authorizer`,
    serviceAccount,
  ),
  declareMethod(
    `${NAMES}.GroupCheck.resource(string): ${RESOURCE}`,
    ({ authorizer, group }: GroupCheck, resource: string) =>
      resource.trim() === ""
        ? new CelError("resource must not be empty")
        : new ResourceCheck(authorizer, { group, resource }),
  ),
  ...(["subresource", "namespace", "name", "fieldSelector", "labelSelector"] as const).map(
    withText,
  ),
  declareMethod(
    `${RESOURCE}.check(string): ${NAMES}.Decision`,
    (check: ResourceCheck, verb: string) => check.check(verb),
    CHECK_COST,
  ),
  declareMethod(
    `${NAMES}.PathCheck.check(string): ${NAMES}.Decision`,
    ({ authorizer, path }: PathCheck, verb: string) =>
      authorizer.check({ verb, path, group: "", resource: "" }),
    CHECK_COST,
  ),
  declareMethod(`${NAMES}.Decision.allowed(): bool`, ({ isAllowed }: DecisionValue) => isAllowed),
  declareMethod(`${NAMES}.Decision.reason(): string`, ({ reason }: DecisionValue) => reason),
  declareMethod(`${NAMES}.Decision.errored(): bool`, () => false),
  declareMethod(`${NAMES}.Decision.error(): string`, () => ""),
];
