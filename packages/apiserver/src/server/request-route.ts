/** The target of a request, parsed once for limits, authorization, metrics and handlers. */
import type { ServedDefinition } from "@sagong/api";
import type { Verb } from "@sagong/api/kinds";
import type { HttpRequest } from "@sagong/rpc";
import type { Registry } from "../registry/registry.ts";
import type { RequestKind } from "./in-flight.ts";
import type { RequestLabels } from "./metrics/request-metrics.ts";
import { type HistoryRequest, parseHistoryUrl } from "./past-url.ts";
import {
  parseRequestPath,
  parseRequestUrl,
  type RequestInfo,
  type RequestUrl,
  requestVerb,
} from "./request-info.ts";

export interface RequestRoute {
  readonly url: RequestUrl;
  /** Undefined for the present state. */
  readonly past: HistoryRequest | undefined;
  /** Undefined if the path does not belong to a resource. */
  readonly info: RequestInfo | undefined;
  /** Undefined if the resource is not served. */
  readonly resource: ServedDefinition | undefined;
  /** Whether the definitions were still being loaded when `resource` was looked up. */
  readonly isStarting: boolean;
  /** Undefined if no resource supports the method. */
  readonly verb: Verb | undefined;
  readonly kind: RequestKind;
}

/** Throws `ApiError` BadRequest if the path is invalid. */
export function requestRoute(request: HttpRequest, registry: Registry): RequestRoute {
  const { past, url } = parseHistoryUrl(parseRequestUrl(request.url));
  const info = parseRequestPath(url.path);
  const verb = info && requestVerb(request.method, { info, url });
  const isRead = request.method === "GET" || request.method === "HEAD";
  return {
    url,
    past,
    info,
    verb,
    resource: info && findResource(info, registry),
    isStarting: registry.catalogue.whole !== undefined,
    kind: info && isLongRunning(info, verb) ? "long" : isRead ? "readOnly" : "mutating",
  };
}

/**
 * Finds the served resource. Cluster-scoped resources are not served below a namespace, because the
 * namespace's admin could then access them.
 */
function findResource(info: RequestInfo, registry: Registry): ServedDefinition | undefined {
  const served = registry.find(info.group, info.version, info.resource);
  return served?.namespaced === false && info.namespace !== undefined ? undefined : served;
}

/** Subresources whose requests last as long as the client wants. */
const LONG_SUBRESOURCES: ReadonlySet<string> = new Set([
  "attach",
  "exec",
  "log",
  "portforward",
  "proxy",
]);

function isLongRunning({ subresource }: RequestInfo, verb: Verb | undefined): boolean {
  return verb === "watch" || LONG_SUBRESOURCES.has(subresource ?? "");
}

/** Verb names in kube-apiserver's metrics. */
const METRIC_VERBS: Readonly<Record<Verb, string>> = {
  get: "GET",
  list: "LIST",
  watch: "WATCH",
  create: "POST",
  update: "PUT",
  patch: "PATCH",
  delete: "DELETE",
  deletecollection: "DELETECOLLECTION",
};

const METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"]);

/**
 * Metric labels of a request. They contain only known words, so that clients cannot create
 * unlimited time series.
 */
export function metricLabelsOf(
  { method }: HttpRequest,
  route: RequestRoute | undefined,
): RequestLabels {
  const { resource, info, verb, url } = route ?? {};
  const bare = METHODS.has(method) ? method : "other";
  const dryRun = url?.searchParams.get("dryRun") === "All" ? "All" : "";
  const none = { group: "", version: "", resource: "", subresource: "", scope: "" } as const;
  if (!resource || !info) return { ...none, verb: bare, dryRun };
  const subresource = resource.subresources.find(({ name }) => name === info.subresource);
  return {
    group: resource.group,
    version: resource.version,
    resource: resource.resource,
    subresource: subresource?.name ?? "",
    scope: scopeOf(info, verb),
    verb: verb ? METRIC_VERBS[verb] : bare,
    dryRun,
  };
}

/** A create has the scope of one object, although it uses the collection's URL. */
function scopeOf({ name, namespace }: RequestInfo, verb: Verb | undefined): RequestLabels["scope"] {
  if (name !== undefined || verb === "create") return "resource";
  return namespace === undefined ? "cluster" : "namespace";
}
