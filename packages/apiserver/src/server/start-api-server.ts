/**
 * Starts an API server. `openApiServer()` opens the parts in order, and each part uses only earlier
 * ones. Every part adds its close function to `opened`.
 */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import type { User } from "@sagong/api";
import { errorText, hasCode, type Logger, MetricsRegistry } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type ClusterPki, renewKubeconfig } from "@sagong/client/pki";
import { openAudit } from "../audit/open-audit.ts";
import { openAuthentication } from "../authentication/open-authentication.ts";
import { CustomResources } from "../custom-resources/custom-resources.ts";
import { openFairness } from "../fairness/open-fairness.ts";
import { TimeSliceScheduler } from "../limits/turns.ts";
import { InProcessClient } from "../registry/in-process-client.ts";
import type { StartApiServerDependencies, StartApiServerOptions } from "./api-server-options.ts";
import { readBootstrapVersions } from "./bootstrap-changes.ts";
import { BootstrapObjects } from "./bootstrap-objects.ts";
import type { ConnectedStorage } from "./connect-storage.ts";
import { DEFAULT_LIMITS } from "./in-flight.ts";
import { Closers, type PartDependencies } from "./parts/closers.ts";
import { inProcessClients } from "./parts/in-process-clients.ts";
import { openAggregation } from "./parts/open-aggregation.ts";
import { openCertificates } from "./parts/open-certificates.ts";
import { openListeners } from "./parts/open-listeners.ts";
import { openRegistry } from "./parts/open-registry.ts";
import { openStorage } from "./parts/open-storage.ts";
import { createPartChecks } from "./parts/part-checks.ts";
import { serverNetwork } from "./parts/server-network.ts";
import { serveResourceMetrics } from "./resource-metrics.ts";

export interface RunningApiServer {
  readonly url: string;
  /** URL for `createGrpcObjectClient()`; undefined if there is no object service. */
  readonly objectUrl: string | undefined;
  readonly pki: ClusterPki;
  /** Resolves when the namespaces and the service `kubernetes` exist. */
  readonly bootstrapped: Promise<void>;
  /** Stores the objects that otherwise follow a second after the start, such as the default roles. */
  completeBootstrap(): Promise<void>;
  /**
   * Returns an in-process client that acts for `user`, by default for the server itself. The user's
   * name is also the field manager of the client's writes. If a component may act for other users
   * and sends the requests, `sender` is that component.
   */
  inProcessClient(user?: User, sender?: User): ObjectClient;
  /** The server's client of the store, and its objects there. Writes to them pass no admission. */
  readonly store: ConnectedStorage["store"];
  readonly storage: ConnectedStorage["storage"];
  /** Resolves when the watch caches have every change that the store has now. */
  catchUp(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Starts the server. On failure, closes all opened parts and rejects. Rejects immediately if the
 * store cannot be reached.
 */
export async function startApiServer(
  options: StartApiServerOptions,
  dependencies: StartApiServerDependencies,
): Promise<RunningApiServer> {
  const opened = new Closers();
  try {
    const metrics = new MetricsRegistry();
    const { pause, pauseBatched } = new TimeSliceScheduler(dependencies.clock);
    const parts = { ...dependencies, newUid: randomUUID, metrics, opened, pause, pauseBatched };
    return await openApiServer(options, parts);
  } catch (error) {
    await opened.close();
    throw error;
  }
}

/**
 * The paths for anonymous requests under AlwaysAllow, which would give them every right.
 * kube-apiserver refuses them all, but health checks and new machines have no user.
 */
const PUBLIC_PATHS = [
  "/healthz",
  "/livez",
  "/readyz",
  "/version",
  "/api/v1/namespaces/kube-public/configmaps/cluster-info",
];

async function openApiServer(
  options: StartApiServerOptions,
  dependencies: PartDependencies,
): Promise<RunningApiServer> {
  const { opened, logger } = dependencies;
  const { pkiDir, authentication: methods = {}, limits = DEFAULT_LIMITS } = options;
  const network = serverNetwork(options);
  const certificates = await openCertificates(options, network, dependencies);
  const { pki, nodeClient, proxyClient, requestHeader } = certificates;
  const audit = options.audit && openAudit(options.audit, dependencies);
  opened.add(() => audit?.close());
  const storage = await openStorage(options, dependencies);
  const base = { ...dependencies, ...network, ...storage, nodeClient };
  const { registry, webhooks, access } = await openRegistry(options, base);
  const local = { ...base, registry, client: new InProcessClient({ ...base, registry }) };
  const isAllAllowed = options.authorization?.some(({ type }) => type === "AlwaysAllow");
  const authentication = await openAuthentication(
    { ...methods, anonymousPaths: isAllAllowed ? PUBLIC_PATHS : undefined },
    { ...local, pkiDir, clusterCa: pki.ca },
  );
  opened.add(() => authentication.close());
  const identityHeaders = methods.requestHeader;
  const aggregation = openAggregation({ ...local, proxyClient, identityHeaders });
  opened.add(() => aggregation.apis.close());
  const seats = limits.maxReads + limits.maxWrites;
  const fair = options.isFair === false ? undefined : openFairness(seats, local);
  if (!options.plain) serveResourceMetrics(local, options.emulatedVersion);
  if (options.metricsFile !== undefined) addFileMetrics(options.metricsFile, local);
  const { tokens } = authentication;
  const clients = inProcessClients({ ...local, tokens, remote: aggregation.objects }, audit);
  const { own: client } = clients;
  const customResources = new CustomResources({ ...local, client, webhooks });
  opened.add(() => customResources.close());
  let ready: BootstrapObjects | undefined;
  const { port, url, objectUrl } = await openListeners(options, network, {
    ...local,
    ...authentication,
    fairness: fair?.fairness,
    past: storage.history.past,
    partChecks: createPartChecks({
      store: storage.store,
      registry,
      access,
      ...aggregation,
      bootstrap: () => ready,
    }),
    prepareGroup: options.plain && ((group) => ready?.completeGroup(group)),
    audit,
    aggregation,
    certificates,
    clients,
  });
  await writeKubeconfig(options, { pki, url, logger });
  aggregation.apis.start();
  const bootstrap = new BootstrapObjects({
    ...local,
    client,
    catalogue: registry.catalogue,
    readVersions: () => readBootstrapVersions(registry),
    server: { address: network.advertised, port },
    plain: options.plain,
    addOns: options.addOns,
    keepFairness: fair?.keep,
    authentication: {
      get clientCa() {
        return `${pki.ca}\n${methods.clientCa ?? ""}`; // The CA may be renewed.
      },
      requestHeader,
    },
  });
  opened.add(() => bootstrap.close());
  void bootstrap.made.then(() => (ready = bootstrap));
  logger.info("API server is listening", { url, kubeconfig: options.kubeconfig });
  return {
    url,
    objectUrl,
    pki,
    bootstrapped: bootstrap.made,
    completeBootstrap: async () => bootstrap.complete(),
    inProcessClient: (user, sender) => (user ? clients.clientFor(user, sender) : client),
    store: storage.store,
    storage: storage.storage,
    catchUp: () => registry.catchUp(),
    close: () => opened.close(),
  };
}

/** Writes the credentials of the cluster's admin. */
async function writeKubeconfig(
  { kubeconfig: path, servingCertificate }: StartApiServerOptions,
  { pki, url, logger }: { readonly pki: ClusterPki; readonly url: string; readonly logger: Logger },
): Promise<void> {
  if (path === undefined) return;
  const user = "kubernetes-admin";
  const subject = { commonName: user, organization: "system:masters" };
  const pair = await pki.clientCertificate("admin", subject);
  const ca = `${pki.ca}${servingCertificate?.().cert ?? ""}`;
  renewKubeconfig(
    path,
    { server: url, ca, user, pair },
    { say: (sentence) => logger.warn("kubeconfig replaced", { sentence }) },
  );
}

/**
 * Adds the metrics in a file to the server's metrics, like node_exporter's textfile collector. The
 * file is read for each request. Nothing is added while the file does not exist.
 */
function addFileMetrics(
  path: string,
  { metrics, logger }: { readonly metrics: MetricsRegistry; readonly logger: Logger },
): void {
  metrics.appendText(() => {
    try {
      return readFileSync(path, "utf8");
    } catch (error) {
      if (!hasCode(error, "ENOENT")) {
        logger.warn("metrics file not shown", { path, error: errorText(error) });
      }
      return "";
    }
  });
}
