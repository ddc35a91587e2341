/**
 * Restricts browsers at the client port, like etcd's `--host-whitelist` and `--cors`. DNS rebinding
 * can point a web page at a member (CVE-2018-5702). Such a request is recognised by its host name.
 *
 * etcd's flags only decide who may read a response: any website can still send a write. The store
 * refuses websites altogether, unless the flags name them.
 */
import { websiteRefusal } from "@sagong/base";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";

export interface WebAccessOptions {
  /** Host names that requests without TLS may contain, or `*`. Default: only browsers are restricted. */
  readonly hostWhitelist?: readonly string[] | undefined;
  /** Origins whose pages may use the store, or `*`. Default: pages of localhost. */
  readonly cors?: readonly string[] | undefined;
  readonly guardedPrefix?: string | undefined;
}

const ANY = "*";

export class WebAccess {
  readonly #hosts: ReadonlySet<string>;
  readonly #origins: ReadonlySet<string>;
  readonly #isGuarded: boolean;

  constructor({ hostWhitelist = [], cors = [], guardedPrefix }: WebAccessOptions) {
    this.#isGuarded = guardedPrefix !== undefined;
    this.#hosts = new Set(hostWhitelist);
    this.#origins = new Set(cors);
  }

  /** Returns the error text if a website that the flags do not name has caused the request. */
  checkWebsiteRequest({
    method,
    headers,
    isSecure,
    peer,
  }: Pick<HttpRequest, "method" | "headers" | "isSecure" | "peer">): string | undefined {
    const { origin = "", host = "" } = headers;
    // WebSocket libraries send the store's own address as the origin. The store has no pages.
    const isOwnOrigin = origin === `${isSecure ? "https" : "http"}://${host}`;
    const isOriginAllowed = isOwnOrigin || isListed(this.#origins, origin);
    if (origin !== "" && !isOriginAllowed && this.#origins.size > 0) {
      return `Origin is ${JSON.stringify(origin)}, expected one that --cors names`;
    }
    // A client that connects to a loopback address has a loopback address itself.
    const localAddress = this.#isGuarded ? peer.replace(/:\d+$/, "") : undefined;
    const isHostAllowed = isSecure || isListed(this.#hosts, hostNameOf(host));
    const request = { method, headers, socket: { localAddress } };
    const refusal = websiteRefusal(request, { isOriginAllowed, isHostAllowed });
    if (refusal === undefined || this.#isGuarded) return refusal;
    return `${refusal}. To allow a website, name its origin in --cors and the store's host in --host-whitelist`;
  }

  /** Whether the client may take profiles, which slow the member down. */
  mayProfile({ peerIdentity }: HttpRequest): boolean {
    return !this.#isGuarded || peerIdentity !== undefined;
  }

  /**
   * Sets the headers for a browser that has passed `checkWebsiteRequest`. Returns the text of the
   * refusal if the request is for a host that is not allowed.
   */
  admit({ headers, isSecure }: HttpRequest, response: HttpResponse): string | undefined {
    const host = hostNameOf(headers["host"] ?? "");
    if (!isSecure && this.#hosts.size > 0 && !isListed(this.#hosts, host))
      return hostRefusalText(host);
    const origin = this.#origins.has(ANY) ? ANY : headers["origin"];
    if (origin !== undefined) {
      response.setHeader("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE");
      response.setHeader("access-control-allow-origin", origin);
      response.setHeader("access-control-allow-headers", "accept, content-type, authorization");
    }
    return undefined;
  }
}

function isListed(names: ReadonlySet<string>, name: string): boolean {
  return names.has(ANY) || names.has(name);
}

function hostNameOf(host: string): string {
  return host.replace(/:\d*$/, "").replace(/^\[(.*)\]$/, "$1");
}

function hostRefusalText(host: string): string {
  return `The host ${JSON.stringify(host)} is not in --host-whitelist. Use https, or add the host.\n`;
}
