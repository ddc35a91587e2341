/** Converts an ingress to routes. */
import { keyOf } from "@sagong/api";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import {
  findForeignSettings,
  type ForeignSettings,
  type IngressPath,
  ingressPathsOf,
  isExpressionPath,
  isWrittenForNginx,
  type NginxSettings,
  type PathExpressionCompiler,
} from "@sagong/api/kinds";
import { nginxCorsPolicy } from "./cors-policy.ts";
import { expressionMatch } from "./expression-match.ts";
import { applyAccessRestrictions } from "./protect-route.ts";
import { fallbackRedirects, redirectRoute } from "./redirect-to-https.ts";
import type { Action, Backend, Canary, Entry, HeaderChange, Route } from "./route.ts";

export interface IngressRouteOptions {
  /** Default: the annotations alone, without their secret. */
  readonly settings?: ForeignSettings;
  readonly compile?: PathExpressionCompiler | undefined;
  readonly canaryOf?: (path: IngressPath) => Canary | undefined;
  /** The hosts whose HTTP requests are redirected. Default: none. */
  readonly httpsHosts?: readonly string[];
}

const ENTRIES: readonly Entry[] = ["http", "https"];
/** Pods do not get the password, as in ingress-nginx. */
const WITHOUT_PASSWORD: HeaderChange = { set: [], add: [], remove: ["authorization"] };

export function ingressRoutes(
  ingress: Ingress,
  {
    settings = findForeignSettings(ingress),
    compile,
    canaryOf,
    httpsHosts,
  }: IngressRouteOptions = {},
): readonly Route[] {
  const { nginx } = settings;
  const routes = ingressPathsOf(ingress).map((path, index): Route => {
    const route = pathRoute(ingress, path, index);
    const expression = isExpressionPath(nginx, path.path) ? compile?.(path.path) : undefined;
    const rewriteTarget = nginx.rewriteTarget === path.path ? undefined : nginx.rewriteTarget;
    return {
      ...route,
      match: expression
        ? { ...route.match, path: expressionMatch(path.path, expression) }
        : route.match,
      action: annotatedAction(route.action, { ...nginx, rewriteTarget }, canaryOf?.(path)),
      bodyBytes: nginx.bodyBytes,
      cors: nginx.cors && nginxCorsPolicy(nginx.cors),
    };
  });
  const redirected = new Set(httpsHosts);
  return [...routes, ...appRootRoutes(ingress, nginx)]
    .flatMap((route) => applyAccessRestrictions(route, settings))
    .flatMap((route) => redirectRoute(route, redirected))
    .concat(fallbackRedirects(ingress, redirected));
}

/** The route of a path without the effects of annotations. */
export function pathRoute(ingress: Ingress, given: IngressPath, index: number): Route {
  const { host, path: value, pathType, isDefault } = given;
  const { namespace = "", name } = keyOf(ingress);
  const createdAt = ingress.metadata.creationTimestamp ?? "";
  const isTextPrefix = pathType === "ImplementationSpecific" && isWrittenForNginx(ingress);
  return {
    entries: ENTRIES,
    host,
    star: "one label",
    match: {
      path: { type: pathType === "Exact" ? "Exact" : "Prefix", value, isTextPrefix },
      headers: [],
      query: [],
    },
    action: { type: "forward", backends: [backendOf(ingress, given)] },
    origin: { namespace, name, createdAt, index, ...(isDefault && { isDefault }) },
  };
}

export function backendOf({ metadata }: Ingress, { backend }: IngressPath): Backend {
  const { namespace = "" } = metadata;
  const service = backend?.service;
  const port = service?.port?.number ?? service?.port?.name;
  // A backend without a service is a resource backend, which we do not support.
  const key = service && port !== undefined ? { namespace, name: service.name, port } : undefined;
  return { service: key, weight: 1 };
}

function annotatedAction(action: Action, nginx: NginxSettings, canary: Canary | undefined): Action {
  const { redirect, rewriteTarget, basicAuth, connectMs, sendMs, readMs } = nginx;
  if (redirect) return { type: "redirectToUrl", ...redirect };
  if (action.type !== "forward") return action;
  const hasTimeouts = (connectMs ?? sendMs ?? readMs) !== undefined;
  const withProtocol = ({ service, weight }: Backend): Backend => ({
    service: service && { ...service, appProtocol: nginx.backendProtocol },
    weight,
  });
  return {
    ...action,
    backends: action.backends.map(withProtocol),
    canary: canary && { ...canary, backend: withProtocol(canary.backend) },
    rewrite: { host: nginx.upstreamHost },
    rewriteTarget,
    forwardedPrefix: rewriteTarget && nginx.forwardedPrefix,
    requestHeaders: basicAuth && WITHOUT_PASSWORD,
    endpointTimeouts: hasTimeouts ? { connectMs, sendMs, readMs } : undefined,
  };
}

/** Redirects the path `/` of each host, whichever paths the ingress has. */
function appRootRoutes(ingress: Ingress, { appRoot }: NginxSettings): readonly Route[] {
  if (appRoot === undefined) return [];
  const action: Action = {
    type: "redirectToUrl",
    status: 302,
    url: `$scheme://$http_host${appRoot}`,
  };
  const hosts = new Set(ingressPathsOf(ingress).map(({ host }) => host));
  return [...hosts].map((host) => ({
    ...pathRoute(ingress, { host, path: "/", pathType: "Exact", backend: undefined }, -1),
    action,
  }));
}
