/** Parses the URL and method of a request. Pure. */
import { badRequest, parseQueryBoolean } from "@sagong/api";
import type { Verb } from "@sagong/api/kinds";
import { pathSegmentErrors } from "@sagong/api/meta";

export interface RequestInfo {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly subresource: string | undefined;
  /** Path after `/proxy`, unchanged. It belongs to the server behind the proxy. */
  readonly proxied?: string;
  /** Whether the path requests a watch: `/api/v1/watch/pods`, an old form of `?watch=true`. */
  readonly isWatch?: boolean;
}

/**
 * A URL exactly as it was sent, without normalization. Thus `..` is an invalid name, and does not
 * mean the parent.
 */
export interface RequestUrl {
  readonly path: string;
  /** The query, including its question mark. Empty if there is no query. */
  readonly search: string;
  readonly searchParams: URLSearchParams;
}

export function parseRequestUrl(text: string): RequestUrl {
  // Proxies may send the absolute form (RFC 9112 §3.2.2).
  const relative = text.replace(/^[a-z][a-z0-9+.-]*:\/\/[^/?]+\/?/i, "/");
  const at = relative.indexOf("?");
  const [path, search] = at < 0 ? [relative, ""] : [relative.slice(0, at), relative.slice(at)];
  return { path, search, searchParams: new URLSearchParams(search) };
}

/** Undefined if the path does not belong to a resource. Throws `ApiError` if it is invalid. */
export function parseRequestPath(path: string): RequestInfo | undefined {
  const segments = path.split("/").filter((segment) => segment !== "");
  const isCore = segments[0] === "api";
  if (!isCore && segments[0] !== "apis") return undefined;
  const group = isCore ? "" : decodeSegment(segments[1] ?? "");
  const version = segments[isCore ? 1 : 2];
  let rest = segments.slice(isCore ? 2 : 3).map(decodeSegment);
  if (version === undefined || rest.length === 0) return undefined;
  const isWatch = rest[0] === "watch" && rest.length > 1;
  if (isWatch) rest = rest.slice(1);
  let namespace: string | undefined;
  // /namespaces/NS/pods belongs to the namespace's pods. /namespaces/NS and its subresources are
  // the namespace itself.
  if (
    rest[0] === "namespaces" &&
    rest.length > 2 &&
    rest[2] !== "status" &&
    rest[2] !== "finalize"
  ) {
    namespace = checkNameSegment("namespace", rest[1] ?? "");
    rest = rest.slice(2);
  }
  const [resource = "", name, ...sub] = rest;
  if (isWatch && sub.length > 0) return undefined;
  const isProxied = sub[0] === "proxy";
  return {
    ...(isWatch ? { isWatch } : {}),
    group,
    version: decodeSegment(version),
    resource,
    namespace,
    name: name === undefined ? undefined : checkNameSegment("resource", name),
    subresource: isProxied ? sub[0] : sub.length > 0 ? sub.join("/") : undefined,
    ...(isProxied ? { proxied: pathAfterSegments(segments.length - sub.length + 1, path) } : {}),
  };
}

/** The path after its first `count` segments. */
function pathAfterSegments(count: number, path: string): string {
  const before = new RegExp(`^(?:/*[^/]+){${count}}`).exec(path)?.[0] ?? "";
  return path.slice(before.length);
}

/** Undefined if no resource supports the method. */
export function requestVerb(
  method: string | undefined,
  { info, url }: { readonly info: RequestInfo; readonly url: RequestUrl },
): Verb | undefined {
  if (info.isWatch) return method === "GET" ? "watch" : undefined;
  switch (method) {
    case "GET":
    case "HEAD":
      if (info.subresource === undefined && parseQueryBoolean(url.searchParams.get("watch")))
        return "watch";
      return info.name === undefined ? "list" : "get";
    case "POST":
      return "create";
    case "PUT":
      return "update";
    case "PATCH":
      return "patch";
    case "DELETE":
      return info.name === undefined ? "deletecollection" : "delete";
    case "OPTIONS":
      return info.proxied === undefined ? undefined : "get";
    default:
      return undefined;
  }
}

export function decodeSegment(segment: string): string {
  if (!segment.includes("%")) return segment;
  try {
    return decodeURIComponent(segment);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    throw badRequest(`the path segment "${segment}" is not correctly percent-encoded`);
  }
}

/**
 * Validates a name. A name with a slash would address another key in the store (apimachinery:
 * IsValidPathSegmentName).
 */
function checkNameSegment(what: "namespace" | "resource", name: string): string {
  const errors = pathSegmentErrors(name);
  if (errors.length === 0) return name;
  throw badRequest(`invalid ${what} name "${name}": [${errors.join(", ")}]`);
}
