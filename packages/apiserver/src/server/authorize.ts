/** Checks whether the sender may perform the request. */
import type { AccessAttributes, User } from "@sagong/api";
import { type Authorizer, type DecisionListener, requireAccess } from "@sagong/api/access";
import { requiredValueOf } from "@sagong/api/selectors";
import type { HttpRequest } from "@sagong/rpc";
import type { RequestRoute } from "./request-route.ts";

type RouteAccess = Pick<RequestRoute, "info" | "url" | "verb">;

export interface AuthorizedRequest {
  readonly request: HttpRequest;
  readonly route: RouteAccess;
  readonly audit?: DecisionListener | undefined;
}

/** Throws or rejects with `ApiError` Forbidden. */
export function authorize(
  authorizer: Authorizer,
  user: User,
  { request, route, audit }: AuthorizedRequest,
): void | Promise<void> {
  return requireAccess(authorizer, user, buildAttributes(request, route), audit);
}

const OF_MANY: ReadonlySet<string> = new Set(["deletecollection", "list", "watch"]);

/** The attributes on which authorizers decide. */
export function buildAttributes(
  { method }: HttpRequest,
  { info, verb, url }: RouteAccess,
): AccessAttributes {
  if (!info || !verb)
    return { verb: method.toLowerCase(), group: "", resource: "", path: url.path };
  const { group, version, resource, subresource } = info;
  const part = subresource === undefined ? resource : `${resource}/${subresource}`;
  // A role in a namespace can allow reading the Namespace object. Unlike in Kubernetes, the role
  // cannot allow writing that object, because the user could then lower the Pod Security level.
  const isOwn = verb === "get" && group === "" && part === "namespaces";
  const namespace = isOwn ? info.name : info.namespace;
  const attributes = { verb, group, version, resource: part, namespace, name: info.name };
  if (info.name !== undefined || !OF_MANY.has(verb)) return attributes;
  const fieldSelector = url.searchParams.get("fieldSelector") ?? "";
  const labelSelector = url.searchParams.get("labelSelector") ?? undefined;
  // If a list's field selector names one object, permission for that object is enough.
  const name = requiredValueOf(fieldSelector, "metadata.name");
  return { ...attributes, name, fieldSelector, labelSelector };
}
