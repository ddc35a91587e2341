import { ipFamilyOf } from "./ip-address.ts";

export interface SocketAddress {
  readonly host: string;
  readonly port: number;
}

const PORT_MAX = 65_535;

/**
 * Parses `10.0.0.1`, `10.0.0.1:53`, `::1` or `[::1]:53`. Returns undefined for anything else. Host
 * names are not resolved.
 */
export function parseSocketAddress(text: string, defaultPort: number): SocketAddress | undefined {
  if (ipFamilyOf(text)) return { host: text, port: defaultPort };
  const [, bracketed, plain, digits] = /^(?:\[(.+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? "";
  const port = digits === undefined ? defaultPort : Number(digits);
  const isWhole = ipFamilyOf(host) === (bracketed === undefined ? "IPv4" : "IPv6");
  return isWhole && port <= PORT_MAX ? { host, port } : undefined;
}
