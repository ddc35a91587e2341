/**
 * Refuses requests that other websites cause in the user's browser. Pure.
 *
 * A website can point its own name at 127.0.0.1 (DNS rebinding). The browser then sends that name as
 * `Host`, and both `Host` and `Origin` are the website's. Therefore only local names are accepted.
 */

const LOCAL_HOST = /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i;

/** Returns the reason why a request with these headers is refused; undefined if it is accepted. */
export function refusalOf({
  host = "",
  origin,
}: {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
}): string | undefined {
  if (!LOCAL_HOST.test(host)) {
    return `Host is "${host}", expected localhost or a loopback address such as 127.0.0.1`;
  }
  // Clients other than browsers send no Origin. They still need a token.
  if (origin === undefined || origin.toLowerCase() === `http://${host.toLowerCase()}`) {
    return undefined;
  }
  return `Origin is "${origin}", expected the console's own page at http://${host}`;
}
