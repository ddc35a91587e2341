/**
 * Impersonation (`kubectl --as`). Authorization, field ownership and audit then use the impersonated
 * user (apiserver, pkg/endpoints/filters/impersonation). Pure.
 *
 * A sender needs one of two kinds of rights:
 *
 *   constrained (KEP-5284): `impersonate-on:MODE:VERB` for the request itself, and
 *                           `impersonate:MODE` for the user and each group, uid and extra value
 *   legacy: `impersonate` for the same things, which allows every request
 */
import { type AccessAttributes, ApiError, isApiError, type User } from "@sagong/api";
import { type Authorizer, requireAccess } from "@sagong/api/access";
import { dnsSubdomainError } from "@sagong/api/meta";
import { decodeExtraKey, decodeHeaderValue } from "@sagong/client/rest";
import type { SentRequest } from "./authenticator.ts";

const EXTRA = "impersonate-extra-";
const SERVICE_ACCOUNT = /^system:serviceaccount:([^:]+):([^:]+)$/;
const [KNOWN, UNKNOWN] = ["system:authenticated", "system:unauthenticated"] as const;
const ADMINS = "system:masters";
const IDENTITY_GROUP = "authentication.k8s.io";
const LEGACY = "impersonate";

type HeaderFields = Pick<SentRequest, "fieldsOf" | "headers">;

export interface Impersonation {
  readonly user: User;
  /** The verb that allowed the impersonation, for the audit log. Undefined for legacy rights. */
  readonly constraint?: string | undefined;
}

export interface ImpersonationContext {
  readonly authorizer: Authorizer;
  /**
   * The request to perform as the impersonated user. If undefined, only legacy permissions count.
   */
  readonly attributes?: AccessAttributes | undefined;
}

/** Returns undefined if the request impersonates nobody. Throws or rejects with `ApiError`. */
export function impersonate(
  sender: User,
  request: HeaderFields,
  context: () => ImpersonationContext,
): Promise<Impersonation> | undefined {
  const other = parseImpersonation(request);
  return other && authorizeImpersonation(sender, other, context());
}

interface ImpersonatedUser {
  readonly name: string;
  /** Groups in the headers. A service account also gets its own groups. */
  readonly groups: readonly string[];
  readonly uid: string | undefined;
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

/** Reads each header field as one value, because a group such as `cn=staff,ou=shop` contains commas. */
function parseImpersonation(request: HeaderFields): ImpersonatedUser | undefined {
  const { headers } = request;
  // A fast check, because hardly any request uses impersonation.
  if (!Object.keys(headers).some((header) => header.startsWith("impersonate-"))) return undefined;
  const valuesOf = (header: string): string[] => request.fieldsOf(header).map(decodeHeaderValue);
  const [name] = valuesOf("impersonate-user");
  const groups = valuesOf("impersonate-group");
  const uid = valuesOf("impersonate-uid")[0] || undefined;
  const extra: Record<string, readonly string[]> = {};
  for (const header in headers) {
    if (header.startsWith(EXTRA))
      extra[decodeExtraKey(header.slice(EXTRA.length))] = valuesOf(header);
  }
  if (name) return { name, groups, uid, extra };
  if (groups.length === 0 && uid === undefined && Object.keys(extra).length === 0) return undefined;
  const why = "requested groups, uid or extra without impersonating a user";
  throw new ApiError("BadRequest", why);
}

interface ImpersonationMode {
  readonly name: string;
  readonly isFor: (other: ImpersonatedUser, sender: User) => boolean;
}

const isNode = (other: ImpersonatedUser): boolean =>
  hasOnlyName(other) && nodeOf(other.name) !== undefined;

/** Constrained modes, the narrowest first. */
const MODES: readonly ImpersonationMode[] = [
  {
    name: "associated-node",
    isFor: (other, sender) => isNode(other) && nodeOf(other.name) === nodeOfAccount(sender),
  },
  { name: "arbitrary-node", isFor: isNode },
  {
    name: "serviceaccount",
    isFor: (other) => hasOnlyName(other) && SERVICE_ACCOUNT.test(other.name),
  },
  {
    name: "user-info",
    isFor: ({ name }) => nodeOf(name) === undefined && !SERVICE_ACCOUNT.test(name),
  },
];

/** Like kube-apiserver, reports the denial of the first mode that applies to the user. */
async function authorizeImpersonation(
  sender: User,
  other: ImpersonatedUser,
  { authorizer, attributes }: ImpersonationContext,
): Promise<Impersonation> {
  let refusal: ApiError | undefined;
  for (const { name: mode, isFor } of attributes ? MODES : []) {
    if (!attributes || !isFor(other, sender)) continue;
    const verb = `${LEGACY}:${mode}`;
    const requester = mode === "associated-node" ? withoutNode(sender) : sender;
    const on = { ...attributes, verb: `impersonate-on:${mode}:${attributes.verb}` };
    const refused =
      (await findDenial(authorizer, requester, [on])) ??
      (await findDenial(NEVER, requester, findForbiddenValues(other, verb))) ??
      (await findDenial(authorizer, requester, requiredAccessFor(other, verb)));
    if (!refused) return { user: userOf(other, true), constraint: verb };
    refusal ??= refused;
  }
  const refused = await findDenial(authorizer, sender, requiredAccessFor(other, LEGACY));
  if (refused) throw refusal ?? refused;
  return { user: userOf(other, false) };
}

/** Resolves with the first refusal. Undefined if the user has all the rights. */
async function findDenial(
  authorizer: Authorizer,
  user: User,
  all: readonly AccessAttributes[],
): Promise<ApiError | undefined> {
  try {
    for (const one of all) await requireAccess(authorizer, user, one);
    return undefined;
  } catch (error) {
    if (isApiError(error)) return error;
    throw error;
  }
}

const NEVER: Authorizer = {
  decide: () => ({ verdict: "deny", reason: "not allowed with rights for certain requests" }),
};

/**
 * Finds values that constrained impersonation never allows: the admin group, empty values and
 * invalid keys.
 */
function findForbiddenValues(
  { groups, extra }: ImpersonatedUser,
  verb: string,
): readonly AccessAttributes[] {
  const common = { verb, group: IDENTITY_GROUP };
  return [
    ...groups
      .filter((group) => group === "" || group === ADMINS)
      .map((name) => ({ ...common, resource: "groups", name })),
    ...Object.entries(extra)
      .filter(([key, values]) => !isExtraKey(key) || values.length === 0 || values.includes(""))
      .map(([key]) => ({ ...common, resource: `userextras/${key}` })),
  ];
}

/** Keys are a domain and a path in lower case: `example.com/scope`. */
function isExtraKey(key: string): boolean {
  const [domain = "", ...path] = key.split("/");
  const isPath = /^[a-z0-9/\-._~%!$&'()*+,;=:]+$/.test(path.join("/"));
  return dnsSubdomainError(domain) === undefined && isPath;
}

function userOf(
  { name, uid, groups: given, extra }: ImpersonatedUser,
  isConstrained: boolean,
): User {
  const groups = given.length > 0 ? given : impliedGroups(name, isConstrained);
  const isToldApart = groups.includes(KNOWN) || groups.includes(UNKNOWN);
  const membership = name === "system:anonymous" ? UNKNOWN : KNOWN;
  return {
    name,
    groups: isToldApart ? groups : [...groups, membership],
    ...(uid === undefined ? {} : { uid }),
    ...(Object.keys(extra).length > 0 ? { extra } : {}),
  };
}

function requiredAccessFor(
  { name, groups, uid, extra }: ImpersonatedUser,
  verb: string,
): readonly AccessAttributes[] {
  const isConstrained = verb !== LEGACY;
  const group = isConstrained ? IDENTITY_GROUP : "";
  return [
    { verb, group, ...identityAttributesOf(name, verb) },
    ...groups.map((one) => ({ verb, group, resource: "groups", name: one })),
    ...Object.entries(extra).flatMap(([key, values]) =>
      values.map((value) => ({
        verb,
        group: IDENTITY_GROUP,
        resource: `userextras/${key}`,
        name: value,
      })),
    ),
    ...(uid === undefined ? [] : [{ verb, group: IDENTITY_GROUP, resource: "uids", name: uid }]),
  ];
}

function identityAttributesOf(
  name: string,
  verb: string,
): Omit<AccessAttributes, "verb" | "group"> {
  const [, namespace, account] = SERVICE_ACCOUNT.exec(name) ?? [];
  if (namespace !== undefined) return { resource: "serviceaccounts", namespace, name: account };
  const node = verb === LEGACY ? undefined : nodeOf(name);
  if (node === undefined) return { resource: "users", name };
  // The permission to impersonate the sender's own node is checked without a node name.
  return { resource: "nodes", name: verb.endsWith(":associated-node") ? "*" : node };
}

function impliedGroups(name: string, isConstrained: boolean): readonly string[] {
  const [, namespace] = SERVICE_ACCOUNT.exec(name) ?? [];
  if (namespace !== undefined)
    return ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];
  return isConstrained && nodeOf(name) !== undefined ? ["system:nodes"] : [];
}

function hasOnlyName({ groups, uid, extra }: ImpersonatedUser): boolean {
  return groups.length === 0 && uid === undefined && Object.keys(extra).length === 0;
}

/** The node whose agent has this user name. */
function nodeOf(name: string): string | undefined {
  const [, node] = /^system:node:(.+)$/.exec(name) ?? [];
  return node !== undefined && dnsSubdomainError(node) === undefined ? node : undefined;
}

const NODE_KEY = "authentication.kubernetes.io/node-name";

/** Returns the node that hosts the sending service account's pod. */
function nodeOfAccount({ name, extra }: User): string | undefined {
  const nodes = extra?.[NODE_KEY] ?? [];
  return SERVICE_ACCOUNT.test(name) && nodes.length === 1 ? nodes[0] : undefined;
}

/** Removes the node's name from the user, so that every node gets the same decision. */
function withoutNode({ extra = {}, ...user }: User): User {
  const keys = Object.keys(extra).toSorted();
  return { ...user, extra: { "authentication.kubernetes.io/associated-node-keys": keys } };
}
