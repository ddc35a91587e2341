/**
 * `sagong store`: runs one store member as a process. Reads flags and environment, starts the
 * member, and stops it gracefully. Exit codes: 0 after a graceful stop, 1 if the member cannot
 * start or stops by itself, 2 for invalid settings.
 */
import { parse } from "node:path";
import { errorText, type LogValue } from "@sagong/base";
import { logStalls, randomSeed, realClock } from "@sagong/base/real";
import {
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_USAGE,
  type Io,
  printError,
  styleOf,
} from "@sagong/base/terminal";
import {
  ETCD_API_VERSION,
  loadStoreSettings,
  SAGONG_VERSION,
  type StoreConfig,
  startStore,
  storeHelp,
} from "@sagong/kv";
import { openStoreLog, type StoreLog } from "../daemon/store-log.ts";
import { styleHelp } from "../display/style-help.ts";
import { COMMIT_WORDS } from "./version.ts";

const NO_GRPC_PROXY =
  "grpc-proxy is not supported: connect clients to the members, or provide one address for all members with " +
  "`sagong store gateway start`";

/** The log collectors of a replaced etcd expect its format. */
const ETCD_DEFAULTS = { "log-format": "json" };

export async function storeCommand(args: readonly string[], io: Io): Promise<number> {
  if (args[0] === "gateway") {
    const { storeGatewayCommand } = await import("./store-gateway.ts");
    return await storeGatewayCommand(args.slice(1), io);
  }
  if (args[0] === "setup") {
    const { storeSetupCommand } = await import("./store-setup.ts");
    return await storeSetupCommand(args.slice(1), io);
  }
  if (args[0] === "grpc-proxy") {
    printError(io, `sagong store: ${NO_GRPC_PROXY}`);
    return EXIT_USAGE;
  }
  const loaded = await loadStoreSettings(args, io.env, isCalledEtcd(io) ? ETCD_DEFAULTS : {});
  switch (loaded.kind) {
    case "help":
      io.out(styleHelp(storeHelp(), styleOf(io)));
      return EXIT_OK;
    case "version":
      io.out(`sagong store ${SAGONG_VERSION} (etcd API ${ETCD_API_VERSION}) ${COMMIT_WORDS}\n`);
      // Scripts recognize etcd by this line.
      io.out(`etcd Version: ${ETCD_API_VERSION}\n`);
      return EXIT_OK;
    case "error":
      printError(io, `sagong store: ${loaded.error}`);
      return EXIT_USAGE;
    case "config":
      return await run(loaded.config, loaded.warnings, io);
  }
}

function isCalledEtcd({ program }: Io): boolean {
  return parse(program.at(-1) ?? "").name === "etcd";
}

/** `startStores()` sets `SAGONG_PEER_ROUTES` to `PEER_PORT=RELAY_PORT,…`, to lead calls through its relay. */
function readPeerRoutes({ env }: Io): (url: string) => string {
  const routes = new URLSearchParams(env["SAGONG_PEER_ROUTES"]?.replaceAll(",", "&"));
  return (url) => {
    const { protocol, port = "" } = URL.parse(url) ?? {};
    return routes.has(port) ? `${protocol}//127.0.0.1:${routes.get(port)}` : url;
  };
}

const SYSTEMD_WAITS =
  "Node.js cannot send the notification that systemd waits for, so systemd will stop this process: " +
  "use Type=exec instead of Type=notify in its unit";

async function run(config: StoreConfig, warnings: readonly string[], io: Io): Promise<number> {
  const clock = realClock();
  let log: StoreLog;
  try {
    log = openStoreLog(config, { io, clock });
  } catch (error) {
    printError(io, `sagong store: Cannot open --log-outputs: ${errorText(error)}`);
    return EXIT_FAILURE;
  }
  const { logger } = log;
  logger.info("starting a store member", describeSettings(config));
  for (const warning of warnings) logger.warn(warning);
  // etcd notifies systemd when it is ready, over a type of socket that Node.js does not support.
  if (io.env["NOTIFY_SOCKET"]) logger.warn(SYSTEMD_WAITS);
  const stopStallLog = logStalls(logger);
  let fatal: unknown;
  try {
    const { signal } = io;
    const store = await startStore(config, {
      clock,
      logger,
      randomSeed: randomSeed(),
      signal,
      replacesEtcd: isCalledEtcd(io),
      routePeer: readPeerRoutes(io),
      acceptWebsocket: async (request, options) => {
        const { acceptWebsocket } = await import("@sagong/client/streaming");
        return await acceptWebsocket(request, options);
      },
    });
    await new Promise<void>((resolve) => {
      store.onFatal((error) => {
        fatal = error;
        printError(io, `sagong store: stopped because ${errorText(error)}`); // Printed before the messages of the stop.
        resolve();
      });
      if (io.signal.aborted) resolve();
      io.signal.addEventListener("abort", () => resolve(), { once: true });
    });
    await store.close();
  } catch (error) {
    if (io.signal.aborted && error === io.signal.reason) return EXIT_OK; // Stopped during the start.
    printError(io, `sagong store: ${errorText(error)}`);
    return EXIT_FAILURE;
  } finally {
    stopStallLog();
    await log.close();
  }
  return fatal === undefined ? EXIT_OK : EXIT_FAILURE;
}

/** The main settings in effect, by the names of their flags. None of them is a secret. */
function describeSettings(config: StoreConfig): Record<string, LogValue> {
  return {
    version: SAGONG_VERSION,
    name: config.name,
    "data-dir": config.dataDir,
    "heartbeat-interval": `${config.heartbeatIntervalMs}ms`,
    "election-timeout": `${config.electionTimeoutMs}ms`,
    "snapshot-count": config.snapshotCount,
    "snapshot-catchup-entries": config.snapshotCatchUpEntries,
    "quota-backend-bytes": config.quotaBackendBytes,
    "max-request-bytes": config.maxRequestBytes,
  };
}
