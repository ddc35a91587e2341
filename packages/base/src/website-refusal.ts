/**
 * Protects a local HTTP port that has no login against requests from websites. A browser sends a
 * website's requests to any address, with the website as `Origin`. A website can also point its own
 * DNS name at this machine (DNS rebinding). `Host` is then the website's name. Pure.
 */

/** Names that no website can own: addresses, names without a dot, and reserved top-level domains. */
const PRIVATE_NAME =
  /^(?:[\d.]+|\[[\da-f:.]+\]|[^.]*|.+\.(?:localhost|local|localdomain|internal|test|home\.arpa))$/;
const LOCAL_ORIGIN = /^https?:\/\/(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i;

/** Returns the reason to refuse a request with this `Origin`. Pages of this machine are accepted. */
export function originRefusal(origin: string | undefined): string | undefined {
  if (origin === undefined || LOCAL_ORIGIN.test(origin)) return undefined;
  return `Origin is ${JSON.stringify(origin)}, expected none or a page of localhost`;
}

/** Returns the reason to refuse a request with this `Host`. Only for ports on a loopback address. */
export function hostRefusal(host = ""): string | undefined {
  if (PRIVATE_NAME.test(host.toLowerCase().replace(/:\d*$/, ""))) return undefined;
  return `Host is ${JSON.stringify(host)}, expected localhost, an address, or a name in .localhost, .local, .internal or .test`;
}

/**
 * Checks both `Host` and `Origin`. `Host` is only checked on loopback, because other machines may
 * reach this machine under any name.
 */
export function websiteRefusal({
  headers,
  socket,
}: {
  readonly headers: { readonly host?: string | undefined; readonly origin?: string | undefined };
  readonly socket: { readonly localAddress?: string | undefined };
}): string | undefined {
  const isLoopback = /^(?:(?:::ffff:)?127\.|::1$)/.test(socket.localAddress ?? "");
  return originRefusal(headers.origin) ?? (isLoopback ? hostRefusal(headers.host) : undefined);
}
