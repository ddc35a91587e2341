/**
 * Restricts browsers at the client port, like etcd's `--host-whitelist` and `--cors`. DNS rebinding
 * can point a web page at a member (CVE-2018-5702). Such a request is recognised by its host name.
 *
 * etcd's flags only decide who may read a response: any website can still send a write. A store with
 * guarded keys refuses websites altogether, unless the flags name them.
 */
import { hostRefusal, originRefusal, websiteRefusal } from "@sagong/base";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";

export interface WebAccessOptions {
  /** Host names that requests without TLS may contain. All are allowed if this is undefined or contains `*`. */
  readonly hostWhitelist?: readonly string[] | undefined;
  /**
   * Origins whose pages may read responses. All are allowed if this is undefined or contains `*`.
   */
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
    this.#hosts = new Set(hostWhitelist.length === 0 ? [ANY] : hostWhitelist);
    this.#origins = new Set(cors.length === 0 ? [ANY] : cors);
  }

  /** Returns the error text if a website sends a request to a store with guarded keys. */
  checkWebsiteRequest({ headers, isSecure }: HttpRequest): string | undefined {
    if (!this.#isGuarded) return undefined;
    const { origin, host = "" } = headers;
    const isNamedOrigin = origin !== ANY && this.#origins.has(origin ?? "");
    const isNamedHost = isSecure || !this.#hosts.has(ANY); // `admit` checks the list.
    return (
      (isNamedOrigin ? undefined : originRefusal(origin)) ??
      (isNamedHost ? undefined : hostRefusal(host))
    );
  }

  /**
   * Like `checkWebsiteRequest`, but for a metrics port. `--host-whitelist` and `--cors` do not apply
   * there. Prometheus may use any name for a machine, so `Host` is checked only on a loopback
   * address.
   */
  checkMetricsRequest({
    headers,
    peer,
  }: Pick<HttpRequest, "headers" | "peer">): string | undefined {
    // A client that connects to a loopback address has a loopback address itself.
    const localAddress = peer.replace(/:\d+$/, "");
    return this.#isGuarded ? websiteRefusal({ headers, socket: { localAddress } }) : undefined;
  }

  /** Whether the client may take profiles, which slow the member down. */
  mayProfile({ peerIdentity }: HttpRequest): boolean {
    return !this.#isGuarded || peerIdentity !== undefined;
  }

  /**
   * Sets the headers for browsers. Returns the text of the refusal if the request is for a host
   * that is not allowed.
   */
  admit({ headers, isSecure }: HttpRequest, response: HttpResponse): string | undefined {
    const host = (headers["host"] ?? "").replace(/:\d*$/, "").replace(/^\[(.*)\]$/, "$1");
    if (!isSecure && !this.#hosts.has(ANY) && !this.#hosts.has(host)) return hostRefusalText(host);
    const origin = this.#origins.has(ANY) ? ANY : headers["origin"];
    if (origin !== undefined && this.#origins.has(origin)) {
      response.setHeader("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE");
      response.setHeader("access-control-allow-origin", origin);
      response.setHeader("access-control-allow-headers", "accept, content-type, authorization");
    }
    return undefined;
  }
}

function hostRefusalText(host: string): string {
  return `The host ${JSON.stringify(host)} is not in --host-whitelist. Use https, or add the host.\n`;
}
