/**
 * The HTTPS server of a scheduler or controller manager. /healthz, /livez and /readyz are open to
 * everybody. /metrics, /statusz and /flagz require permission from the cluster's roles, for example
 * for Prometheus' service account. The server uses the component's client certificate, which
 * contains no host name. Scrapers skip the host name check, as they do for the original components.
 */
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { isApiError } from "@sagong/api";
import {
  type Clock,
  errorText,
  HealthMetrics,
  type MetricsRegistry,
  PROMETHEUS_TEXT,
} from "@sagong/base";
import { trustIntermediateCas } from "@sagong/base/real";
import { closeIfNotYetValid } from "@sagong/rpc";
import type { KeyPair } from "../pki/pki.ts";
import type { DelegatedAccess } from "./delegated-access.ts";
import { listen, type ListenAddress, type ListeningServer } from "./listening-server.ts";
import { type FlagTexts, type ZPage, ZPages } from "./zpages.ts";

export interface ComponentServerOptions extends ListenAddress {
  /** Name of the component in Kubernetes, such as `kube-scheduler`. */
  readonly component: string;
  /** The flags that /flagz shows. Default: none. */
  readonly flags?: FlagTexts | undefined;
  readonly tls: KeyPair & { readonly ca: string };
}

export interface ComponentServer extends ListeningServer {
  /** Replaces the certificate for new connections. */
  renewCertificate(tls: ComponentServerOptions["tls"]): void;
}

const HEALTH: readonly string[] = ["/healthz", "/livez", "/readyz"];
const TEXT = "text/plain; charset=utf-8";

export interface ComponentServerDependencies {
  readonly metrics: MetricsRegistry;
  readonly access: Pick<DelegatedAccess, "userOf" | "allows">;
  readonly clock: Clock;
}

export async function startComponentServer(
  { tls, component, flags, ...at }: ComponentServerOptions,
  { metrics, access, clock }: ComponentServerDependencies,
): Promise<ComponentServer> {
  const health = new HealthMetrics();
  const zpages = new ZPages({ component, paths: [...HEALTH, "/metrics"], flags, clock });
  const pages = new Map<string, Page>([
    ["/metrics", () => ({ type: PROMETHEUS_TEXT, body: metrics.render() })],
    ["/metrics/slis", () => ({ type: PROMETHEUS_TEXT, body: health.recordPingAndRender() })],
    ["/statusz", (accept) => zpages.statusz(accept)],
    ["/flagz", (accept) => zpages.flagz(accept)],
  ]);
  const server = createServer(
    { ...tls, requestCert: true, rejectUnauthorized: false },
    (request, response) => {
      const answer = ({ code, body, type = TEXT, headers }: PageResponse): void => {
        response.writeHead(code, { "content-type": type, ...headers }).end(body);
      };
      respondTo(request, { pages, access }).then(answer, (error: unknown) =>
        answer({ code: isApiError(error) ? error.code : 500, body: `${errorText(error)}\n` }),
      );
    },
  );
  trustIntermediateCas(server);
  server.on("secureConnection", (socket) => closeIfNotYetValid(socket, clock));
  const listener = await listen(server, at);
  return {
    ...listener,
    renewCertificate: (latest) => {
      server.setSecureContext(latest);
      trustIntermediateCas(server);
    },
  };
}

/** A document for users with the right to read it. */
type Page = (accept: string | undefined) => ZPage;

interface PageResponse extends Omit<ZPage, "type"> {
  readonly code: number;
  readonly type?: string;
}

async function respondTo(
  request: IncomingMessage,
  {
    pages,
    access,
  }: Pick<ComponentServerDependencies, "access"> & { readonly pages: ReadonlyMap<string, Page> },
): Promise<PageResponse> {
  const { pathname } = new URL(request.url ?? "/", "https://component");
  if (request.method !== "GET") return { code: 405, body: "method not allowed\n" };
  if (HEALTH.includes(pathname)) return { code: 200, body: "ok" };
  const page = pages.get(pathname);
  if (!page) return { code: 404, body: "404 page not found\n" };
  const user = await access.userOf(request);
  const asked = { nonResourceAttributes: { path: pathname, verb: "get" } };
  if (user && (await access.allows(user, asked)))
    return { code: 200, ...page(request.headers.accept) };
  const name = user?.name ?? "system:anonymous";
  return { code: 403, body: `forbidden: User "${name}" cannot get path "${pathname}"\n` };
}
