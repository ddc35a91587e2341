/**
 * Common form of all routes. Ingresses and HTTPRoutes are both converted to it, and share one
 * table.
 */
import type { ObjectKey } from "@sagong/api";
import type {
  CanarySettings,
  ForeignSettings,
  NginxSettings,
  PasswordHashes,
  PathExpression,
} from "@sagong/api/kinds";
import type { Pattern } from "./regular-expression.ts";

/** The port through which a request arrived. */
export type Entry = "http" | "https";

export interface Route {
  readonly entries: readonly Entry[];
  /** Host in lower case: `web.example.com`, `*.example.com`, or an empty string for every host. */
  readonly host: string;
  /**
   * Number of labels that the wildcard in `host` can replace: one for ingresses, any number for
   * gateways.
   */
  readonly star: "one label" | "any labels";
  readonly match: RequestMatch;
  readonly action: Action;
  readonly origin: RouteOrigin;
  /** Default: every client may use the route. */
  readonly clients?: ClientLists | undefined;
  /** Basic authentication. Default: none. */
  readonly login?: Login | undefined;
  /** Maximum size of a request's body. Default: no limit. */
  readonly bodyBytes?: number | undefined;
  readonly cors?: CorsPolicy | undefined;
}

/** Decides the CORS headers of a response. The ingress answers a preflight request itself. */
export type CorsPolicy = (request: {
  readonly method: string;
  header(name: string): string | undefined;
}) => { readonly isPreflight: boolean; readonly headers: HeaderChange };

export interface Login {
  readonly realm: string;
  readonly users: PasswordHashes;
}

export type ClientLists = Pick<ForeignSettings, "allowLists" | "denied">;

export interface RequestMatch {
  readonly path: PathMatch;
  readonly method?: string | undefined;
  readonly headers: readonly FieldMatch[];
  readonly query: readonly FieldMatch[];
}

/**
 * A match of the path. A prefix only matches whole segments: `/foo` matches `/foo/bar`, but not
 * `/foobar`.
 */
export interface PathMatch {
  /** `Pattern` is a regular expression of a gateway, and `Expression` one of an ingress. */
  readonly type: "Exact" | "Expression" | "Pattern" | "Prefix";
  readonly value: string;
  /** Whether a prefix may end within a segment, as a location of nginx does. */
  readonly isTextPrefix?: boolean;
  /** Matches a normalized path, for the types `Expression` and `Pattern`. */
  readonly pattern?: Pattern | undefined;
  /** Matches a text without decoding it first, for the type `Expression`. */
  readonly matchesText?: Pattern | undefined;
  readonly expression?: PathExpression | undefined;
}

/** A match of a header or query parameter. Names of headers are in lower case. */
export interface FieldMatch extends HeaderField {
  /** If set, this regular expression is matched instead of comparing with `value`. */
  readonly pattern?: Pattern | undefined;
}

export interface HeaderField {
  readonly name: string;
  readonly value: string;
}

/** The object that contains the route. Used to break ties between otherwise equal routes. */
export interface RouteOrigin extends ObjectKey {
  readonly createdAt: string;
  /** Index of the route within the object. */
  readonly index: number;
  /**
   * Set for an ingress's default backend, which gets the requests that no other route of any object
   * matches.
   */
  readonly isDefault?: true;
}

export type Action =
  | ForwardAction
  | RedirectAction
  | RefuseAction
  | UrlAction
  | { readonly type: "fail" };

/** Refuses requests for a route whose access restrictions cannot be applied. */
export interface RefuseAction {
  readonly type: "refuse";
  readonly status: number;
  readonly text: string;
}

export interface ForwardAction extends RouteFilters {
  readonly type: "forward";
  /** One backend is selected for each request, in proportion to the weights. */
  readonly backends: readonly Backend[];
  readonly canary?: Canary | undefined;
  /** Template for the new path (`rewrite-path.ts`). */
  readonly rewriteTarget?: string | undefined;
  /** Template for the header X-Forwarded-Prefix. */
  readonly forwardedPrefix?: string | undefined;
  readonly endpointTimeouts?: EndpointTimeouts | undefined;
  /** Timeouts in milliseconds. 0 means no timeout. */
  readonly timeouts?: {
    /** Timeout from the start of the request to the end of the response. */
    readonly requestMs: number;
    /** Timeout of each attempt to get a response from an endpoint. */
    readonly attemptMs: number;
  };
}

/** A backend that gets some of the requests instead of the route's own. */
export interface Canary extends CanarySettings {
  readonly backend: Backend;
}

/** Timeouts for connecting to an endpoint, and between two writes or two reads. */
export type EndpointTimeouts = Pick<NginxSettings, "connectMs" | "readMs" | "sendMs">;

/** Changes to requests and responses. */
export interface RouteFilters {
  readonly requestHeaders?: HeaderChange | undefined;
  readonly responseHeaders?: HeaderChange | undefined;
  readonly rewrite?: Rewrite | undefined;
  readonly mirrors?: readonly Mirror[];
}

export interface Rewrite {
  readonly host?: string | undefined;
  readonly path?: PathChange | undefined;
}

/** A service that gets copies of requests. Its responses are ignored. */
export interface Mirror {
  readonly service: ServicePortKey;
  /** Fraction of the requests that are copied, from 0 to 1. */
  readonly share: number;
}

/** A target for requests. Its changes are applied after those of the route. */
export interface Backend extends RouteFilters {
  /** Undefined if the service is not available. Its share of the requests then fails. */
  readonly service: ServicePortKey | undefined;
  readonly weight: number;
}

export interface ServicePortKey {
  readonly namespace: string;
  readonly name: string;
  /** Port of the service: number or name. */
  readonly port: number | string;
  /** Default: the `appProtocol` of the port. */
  readonly appProtocol?: string | undefined;
}

/** Changes to header fields, in the order remove, set, add. Names are in lower case. */
export interface HeaderChange {
  readonly set: readonly HeaderField[];
  readonly add: readonly HeaderField[];
  readonly remove: readonly string[];
}

export type PathChange =
  | { readonly type: "whole"; readonly value: string }
  /**
   * Replaces the prefix that the route has matched with `value`, and keeps the rest of the path.
   */
  | { readonly type: "prefix"; readonly value: string };

/** Redirects to the URL that a template gives (`rewrite-path.ts`). */
export interface UrlAction {
  readonly type: "redirectToUrl";
  readonly status: number;
  readonly url: string;
}

export interface RedirectAction {
  readonly type: "redirect";
  readonly status: number;
  readonly scheme?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly path?: PathChange | undefined;
  readonly responseHeaders?: HeaderChange | undefined;
}
