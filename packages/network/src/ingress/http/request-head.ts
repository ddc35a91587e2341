/** The parts of a request that select its route. */
import type { Entry } from "../routes/route.ts";
import type { RoutedRequest } from "../routes/match-request.ts";
import { normalizePath } from "../routes/request-path.ts";
import type { ReceivedRequest } from "./exchange.ts";

/** Response to a rejected request. */
export interface ErrorResponse {
  readonly status: number;
  readonly text: string;
}

/** A host, and an optional port. */
const AUTHORITY = /^([\w.-]+|\[[\da-f:.]+\])(?::\d{1,5})?$/i;
const ABSOLUTE = /^https?:\/\/(?<authority>[^/?]+)(?<rest>.*)/is;

export class RequestHead implements RoutedRequest {
  readonly entry: Entry;
  readonly host: string;
  /** Host as the client wrote it, with an optional port. */
  readonly authority: string;
  readonly method: string;
  readonly path: string;
  /** Query with its question mark, or an empty string. */
  readonly search: string;
  readonly #request: ReceivedRequest;
  #query: URLSearchParams | undefined;

  private constructor(
    request: ReceivedRequest,
    place: {
      readonly host: string;
      readonly authority: string;
      readonly path: string;
      readonly search: string;
    },
  ) {
    this.#request = request;
    this.entry = request.entry;
    this.method = request.method;
    this.host = place.host;
    this.authority = place.authority;
    this.path = place.path;
    this.search = place.search;
  }

  static read(request: ReceivedRequest): RequestHead | ErrorResponse {
    // Absolute URLs are meant for proxies, but servers must accept them, too (RFC 9112 §3.2.2).
    const absolute = request.target.startsWith("/")
      ? undefined
      : ABSOLUTE.exec(request.target)?.groups;
    const authority = absolute?.["authority"] ?? request.authority ?? "";
    const host = AUTHORITY.exec(authority)?.[1];
    if (host === undefined) return badRequest("expected exactly one Host header");
    const target = absolute ? absolute["rest"] || "/" : request.target;
    const mark = target.indexOf("?");
    const path = normalizePath(mark === -1 ? target : target.slice(0, mark));
    if (path === undefined) return badRequest("the path is not valid");
    const search = mark === -1 ? "" : target.slice(mark);
    return new RequestHead(request, {
      host: (host.endsWith(".") ? host.slice(0, -1) : host).toLowerCase(),
      authority,
      path,
      search,
    });
  }

  query(name: string): string | undefined {
    this.#query ??= new URLSearchParams(this.search);
    return this.#query.get(name) ?? undefined;
  }

  header(name: string): string | undefined {
    return this.#request.header(name);
  }
}

function badRequest(text: string): ErrorResponse {
  return { status: 400, text };
}
