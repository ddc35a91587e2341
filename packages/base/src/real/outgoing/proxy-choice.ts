/**
 * Chooses the proxy for a request by `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, with the rules of Go
 * programs (golang.org/x/net/http/httpproxy).
 */
import { BlockList, isIP } from "node:net";

export type Environment = Readonly<Record<string, string | undefined>>;

export type ProxyChoice = (url: URL) => URL | undefined;

/** Whether `NO_PROXY` excludes a host (lower case, without brackets) and port. */
type Exclusion = (host: string, port: string) => boolean;

export interface HostAddress {
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

const PORTS: Readonly<Record<string, number>> = {
  "http:": 80,
  "https:": 443,
  "socks5:": 1080,
  "socks5h:": 1080,
};

/** The choice throws if the variable that a request needs is not a valid proxy address. */
export function createProxySelector(env: Environment): ProxyChoice {
  const value = (name: string): string => env[name] || env[name.toLowerCase()] || "";
  const exclusions = value("NO_PROXY").toLowerCase().split(",").map(parseExclusion);
  return (url) => {
    const { host, port } = addressOf(url);
    if (isLocalHost(host) || exclusions.some((one) => one(host, String(port)))) return undefined;
    const name = url.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
    const text = value(name);
    if (text === "") return undefined;
    return parseProxyUrl(name, text.includes("://") ? text : `http://${text}`);
  };
}

/** `name` is the variable or field, for the error. */
export function parseProxyUrl(name: string, text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.hostname && url.protocol in PORTS) return url;
  const shown = JSON.stringify(text.replace(/^(\w+:\/\/)?.*@/s, "$1***@"));
  throw new Error(`${name} is ${shown}, expected a URL with http://, https:// or socks5://`);
}

export function isSocksProxy({ protocol }: URL): boolean {
  return protocol.startsWith("socks");
}

export function addressOf({ hostname, port, protocol }: URL): HostAddress {
  return { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || PORTS[protocol]) };
}

/** Requests to this machine never use a proxy. */
function isLocalHost(host: string): boolean {
  return host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));
}

function parseExclusion(entry: string): Exclusion {
  const text = entry.trim();
  if (text === "") return () => false;
  if (text === "*") return () => true;
  const [, network = "", bits = ""] = /^([\d.]+|[\da-f:]+)\/(\d+)$/.exec(text) ?? [];
  if (isIP(network) !== 0) return subnetExclusion(network, Number(bits));
  const [, bracketed, plain, onlyPort] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  const name = bracketed ?? plain ?? text.replace(/^\[|\]$/g, "");
  const isPort = (port: string): boolean => onlyPort === undefined || port === onlyPort;
  if (isIP(name) !== 0) return (host, port) => host === name && isPort(port);
  // `example.com` excludes the domain and its subdomains. `.example.com` and `*.example.com`
  // exclude only the subdomains.
  const domain = name.replace(/^\*\./, ".");
  const end = domain.startsWith(".") ? domain : `.${domain}`;
  return (host, port) => isPort(port) && (host === domain || host.endsWith(end));
}

function subnetExclusion(network: string, bits: number): Exclusion {
  const family = (address: string): "ipv4" | "ipv6" => (isIP(address) === 4 ? "ipv4" : "ipv6");
  if (bits > (isIP(network) === 4 ? 32 : 128)) return () => false; // Go also ignores such an entry.
  const block = new BlockList();
  block.addSubnet(network, bits, family(network));
  return (host) => isIP(host) !== 0 && block.check(host, family(host));
}
