/**
 * Chooses the proxy for a request by `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, with the rules of Go
 * programs (golang.org/x/net/http/httpproxy).
 */
import { BlockList, isIP } from "node:net";

export type Environment = Readonly<Record<string, string | undefined>>;

export type ProxyChoice = (url: URL) => URL | undefined;

/** Whether `NO_PROXY` excludes a host (lower case, without brackets) and port. */
type Exclusion = (host: string, port: string) => boolean;

const PORTS: Readonly<Record<string, string>> = { "http:": "80", "https:": "443" };

/** Throws if a variable is not a valid proxy address. */
export function createProxySelector(env: Environment): ProxyChoice {
  const value = (name: string): string => env[name] || env[name.toLowerCase()] || "";
  const proxies: Readonly<Record<string, URL | undefined>> = {
    "http:": proxyUrl("HTTP_PROXY", value("HTTP_PROXY")),
    "https:": proxyUrl("HTTPS_PROXY", value("HTTPS_PROXY")),
  };
  const exclusions = value("NO_PROXY").toLowerCase().split(",").map(parseExclusion);
  return ({ protocol, hostname, port }) => {
    const host = hostname.toLowerCase().replace(/^\[|\]$/g, "");
    if (isLocalHost(host)) return undefined;
    const isExcluded = exclusions.some((one) => one(host, port || (PORTS[protocol] ?? "")));
    return isExcluded ? undefined : proxies[protocol];
  };
}

function proxyUrl(name: string, text: string): URL | undefined {
  if (text === "") return undefined;
  const full = /^[a-z\d+.-]+:\/\//i.test(text) ? text : `http://${text}`;
  const url = URL.canParse(full) ? new URL(full) : undefined;
  if (url && /^https?:$/.test(url.protocol)) return url;
  throw new Error(
    `${name} is ${JSON.stringify(text)}, expected the address of an HTTP proxy such as http://proxy:3128`,
  );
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
  const block = new BlockList();
  block.addSubnet(network, bits, family(network));
  return (host) => isIP(host) !== 0 && block.check(host, family(host));
}
