/**
 * Decides which endpoints to ask for a registry's images (mirrors first, then the registry), and
 * which endpoints may be used without TLS. Pure.
 */
import { DOCKER_HUB } from "../format/image-reference.ts";
import { ImageError } from "../image-error.ts";

export interface RegistrySettings {
  /**
   * Maps each registry to the URLs or hosts of its mirrors. The key `*` applies to all registries.
   */
  readonly mirrors?: Readonly<Record<string, readonly string[]>>;
  /**
   * Hosts (`HOST` or `HOST:PORT`) that may use plain HTTP or unknown certificates. Loopback is
   * always allowed.
   */
  readonly insecure?: readonly string[];
}

export interface RegistryEndpoint {
  /** Host with optional port. */
  readonly host: string;
  /** If undefined, https:// is tried first, and then http:// if the endpoint is insecure. */
  readonly protocol?: "http:" | "https:" | undefined;
  /** Prefix of the image's repository. */
  readonly path: string;
  readonly isInsecure: boolean;
  /** The registry that this mirror stands for. Undefined for the registry itself. */
  readonly mirrorOf?: string | undefined;
}

const HUB_HOST = "registry-1.docker.io";

export function endpointsOf(
  registry: string,
  settings: RegistrySettings,
): readonly RegistryEndpoint[] {
  const { mirrors = {}, insecure = [] } = settings;
  const mayBeInsecure = (host: string): boolean =>
    isLoopback(host) || insecure.some((name) => name === host || name === hostName(host));
  const own = registry === DOCKER_HUB ? HUB_HOST : registry;
  return [
    ...(mirrors[registry] ?? mirrors["*"] ?? []).map((text) => {
      const { host, protocol, path } = parseEndpoint(text);
      // An explicit http:// allows plain HTTP.
      return {
        host,
        protocol,
        path,
        isInsecure: protocol === "http:" || mayBeInsecure(host),
        mirrorOf: registry,
      };
    }),
    { host: own, path: "", isInsecure: mayBeInsecure(registry) || mayBeInsecure(own) },
  ];
}

/** Parses `http://127.0.0.1:5000/hub` or a host. */
export function parseEndpoint(text: string): Pick<RegistryEndpoint, "host" | "protocol" | "path"> {
  const hasScheme = /^https?:\/\//.test(text);
  const url = URL.canParse(hasScheme ? text : `https://${text}`)
    ? new URL(hasScheme ? text : `https://${text}`)
    : undefined;
  if (!url || url.username !== "" || url.search !== "" || url.host === "") {
    throw new ImageError(
      "invalid",
      `Cannot use ${JSON.stringify(text)} as a registry: expected a form such as http://127.0.0.1:5000`,
    );
  }
  return {
    host: hasScheme ? url.host : (text.split("/", 1)[0] ?? ""),
    // The test above guarantees the type.
    protocol: hasScheme ? (url.protocol as "http:" | "https:") : undefined,
    path: url.pathname.replaceAll(/^\/+|\/+$/g, ""),
  };
}

export function isLoopback(host: string): boolean {
  const name = hostName(host);
  return (
    name === "localhost" ||
    name.endsWith(".localhost") ||
    name === "[::1]" ||
    name === "::1" ||
    /^127(?:\.\d{1,3}){3}$/.test(name)
  );
}

/** The host without its port. A plain IPv6 address has no port. */
function hostName(host: string): string {
  return /^(\[.+\]|[^:]+):\d+$/.exec(host)?.[1] ?? host;
}
