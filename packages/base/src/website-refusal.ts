/**
 * Protects a local HTTP port that has no login against requests from websites. A browser sends a
 * website's requests to any address, with the website as `Origin`. A website can also point its own
 * DNS name at this machine (DNS rebinding). `Host` is then the website's name. Pure.
 */

/** Names that no website can own: addresses, names without a dot, and reserved top-level domains. */
const PRIVATE_NAME =
  /^(?:[\d.]+|\[[\da-f:.]+\]|[^.]*|.+\.(?:localhost|local|localdomain|internal|test|home\.arpa))$/;
const LOCAL_ORIGIN = /^https?:\/\/(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i;
/** Browsers name their engine. Monitors and PowerShell only begin with `Mozilla/5.0`. */
const BROWSER_ENGINE = /\b(?:AppleWebKit|Gecko)\//;
const LOOPBACK = /^(?:(?:::ffff:)?127\.|::1$)/;

interface WebRequest {
  readonly method?: string | undefined;
  readonly headers: {
    readonly host?: string | undefined;
    readonly origin?: string | undefined;
    readonly "user-agent"?: string | undefined;
    readonly "accept-language"?: string | undefined;
    readonly "sec-fetch-mode"?: string | undefined;
  };
  /** On a loopback address, the `Host` of all clients is checked. Otherwise only that of browsers. */
  readonly socket?: { readonly localAddress?: string | undefined };
}

/** The origins and hosts that the user has allowed. */
interface Allowed {
  readonly isOriginAllowed?: boolean;
  readonly isHostAllowed?: boolean;
}

/**
 * Returns the reason to refuse a request. Pages of this machine are accepted. Other machines may
 * reach this one under any name, unless they use a browser.
 */
export function websiteRefusal(
  request: WebRequest,
  { isOriginAllowed = false, isHostAllowed = false }: Allowed = {},
): string | undefined {
  const { origin, host = "" } = request.headers;
  if (origin !== undefined && !isOriginAllowed && !LOCAL_ORIGIN.test(origin)) {
    return `Origin is ${JSON.stringify(origin)}, expected none or a page of localhost`;
  }
  const isLoopback = LOOPBACK.test(request.socket?.localAddress ?? "");
  if (isHostAllowed || !(isLoopback || isFromBrowser(request))) return undefined;
  if (PRIVATE_NAME.test(host.toLowerCase().replace(/:\d*$/, ""))) return undefined;
  return `Host is ${JSON.stringify(host)}, expected localhost, an address, or a name in .localhost, .local, .internal or .test`;
}

function isFromBrowser({ method, headers }: WebRequest): boolean {
  if (headers.origin !== undefined || BROWSER_ENGINE.test(headers["user-agent"] ?? "")) return true;
  // A page's reads of its own name have no `Origin`, and it may replace `User-Agent`. It cannot remove
  // `Accept-Language`. Node's `fetch` also sends that header, but with `Sec-Fetch-Mode`, which a
  // website cannot send without TLS (Fetch Metadata §3).
  const isRead = method === "GET" || method === "HEAD";
  return isRead && headers["accept-language"] !== undefined && !headers["sec-fetch-mode"];
}
