/** Formats a host for a URL: an IPv6 address gets brackets. */
export function urlHost(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}

/** Joins host and port: `10.0.0.1:80`, `[::1]:80` or `example.com:80`. */
export function hostAndPort(host: string, port: number | string): string {
  return `${urlHost(host)}:${port}`;
}
