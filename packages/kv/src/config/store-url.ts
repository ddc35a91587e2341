/**
 * Parses the URLs of flags: `http://host:port`, `https://host:port`, and for Unix sockets
 * `unix:///path` or, with TLS, `unixs:///path`. The error messages have etcd's texts.
 */
export interface StoreUrl {
  /** The given URL, with a lower-case scheme and without a trailing slash. */
  readonly text: string;
  /** Without the brackets of an IPv6 address. Empty for a Unix socket, which has port 0. */
  readonly host: string;
  readonly port: number;
  /** Path of a Unix socket. */
  readonly path?: string;
}

export type ParseResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: string };

const PORT_MAX = 65_535;

function parseStoreUrl(text: string): ParseResult<StoreUrl> {
  const match = /^([a-zA-Z][a-zA-Z0-9+.-]*):\/\/([^/?#]*)([^]*)/.exec(text.trim());
  const scheme = match?.[1]?.toLowerCase();
  if (!match || !["http", "https", "unix", "unixs"].includes(scheme ?? "")) {
    return refuse(`URL scheme must be http, https, unix, or unixs: ${text}`);
  }
  const rest = match[3] ?? "";
  if (scheme === "unix" || scheme === "unixs") {
    // In etcd, `unix://localhost:7` is a socket named `localhost:7` in the working directory. We do
    // the same.
    const path = `${match[2]}${rest}`;
    if (path === "") return refuse(`URL has no path of a socket: ${text}`);
    return { ok: true, value: { text: `${scheme}://${path}`, host: "", port: 0, path } };
  }
  if (rest !== "" && rest !== "/") return refuse(`URL must not contain a path: ${text}`);
  const address = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]@\s]+)):(\d+)$/.exec(match[2] ?? "");
  const host = address?.[1] ?? address?.[2];
  if (!address || host === undefined) {
    return refuse(`URL address does not have the form "host:port": ${text}`);
  }
  const port = Number(address[3]);
  if (port > PORT_MAX) {
    return refuse(`URL port is ${port}, expected 0 to ${PORT_MAX}: ${text}`);
  }
  return { ok: true, value: { text: `${scheme}://${match[2]}`, host, port } };
}

/** Whether the operating system chooses the port. */
export function hasEphemeralPort(url: string): boolean {
  return url.endsWith(":0");
}

/** Parses a comma-separated list with at least one URL. */
export function parseStoreUrls(text: string): ParseResult<readonly StoreUrl[]> {
  const urls: StoreUrl[] = [];
  for (const part of text.split(",")) {
    const parsed = parseStoreUrl(part);
    if (!parsed.ok) return parsed;
    urls.push(parsed.value);
  }
  return { ok: true, value: urls };
}

export function isHttps({ text }: Pick<StoreUrl, "text">): boolean {
  return text.startsWith("https:") || text.startsWith("unixs:");
}

/**
 * Whether the server can listen on the URL. The host must be an address of this machine. As in
 * etcd, a name is refused, because it could mean any address.
 */
export function isBindable(url: StoreUrl): boolean {
  if (url.path !== undefined) return true;
  return url.host === "localhost" || url.host.includes(":") || /^\d+(\.\d+){3}$/.test(url.host);
}

function refuse(error: string): { readonly ok: false; readonly error: string } {
  return { ok: false, error };
}
