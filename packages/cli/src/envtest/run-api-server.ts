/** The program `kube-apiserver` of `sagong envtest`: an API server, with its store and controllers. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { startApiServer, type StartApiServerOptions } from "@sagong/apiserver";
import type { Io } from "@sagong/base/terminal";
import { readServerFlags } from "../apiserver/server-flags.ts";
import { type DaemonDependencies, type RunningDaemon, runDaemon } from "../daemon/run-daemon.ts";
import type { EnvtestSettings } from "./envtest-settings.ts";
import { findFlagValue, normalizeGoFlags } from "./go-flags.ts";
import { startMemoryStore } from "./memory-store.ts";

/** Plug-ins that Sagong enables by default, but kube-apiserver does not. */
const OWN_PLUGINS = ["NodeRestriction", "StartOrder"];

export async function runApiServer(
  args: readonly string[],
  settings: EnvtestSettings,
  io: Io,
): Promise<number> {
  const certDir = findFlagValue(args, "--cert-dir");
  const hasPair = certDir !== undefined && existsSync(join(certDir, "apiserver.crt"));
  // Flags that come later replace these defaults of kube-apiserver.
  const defaults = [
    "--enable-bootstrap-token-auth=false",
    ...(settings.emulatedVersion ? [`--emulated-version=${settings.emulatedVersion}`] : []),
    ...(hasPair
      ? [
          `--tls-cert-file=${join(certDir, "apiserver.crt")}`,
          `--tls-private-key-file=${join(certDir, "apiserver.key")}`,
        ]
      : []),
  ];
  const command = { name: "sagong envtest", io, isForTest: true };
  const commandLine = readServerFlags([...defaults, ...normalizeGoFlags(args)], command);
  if (typeof commandLine === "number") return commandLine;
  const start = async (surroundings: DaemonDependencies): Promise<RunningDaemon> => {
    const options = plainOptions(commandLine.toOptions(surroundings), settings);
    // Without a certificate, kube-apiserver writes one to --cert-dir, and clients read it there.
    const isInCertDir = certDir !== undefined && !options.servingCertificate;
    return startParts(
      { options, settings, keysIn: isInCertDir ? undefined : (certDir ?? tmpdir()) },
      surroundings,
    );
  };
  return runDaemon({ name: "envtest", logLevel: commandLine.logLevel, start }, io);
}

/** Leaves out everything that Sagong adds to kube-apiserver. */
function plainOptions(
  options: StartApiServerOptions,
  { controllers }: EnvtestSettings,
): StartApiServerOptions {
  const { enabled = [], disabled = [] } = options.admission ?? {};
  const own = OWN_PLUGINS.filter((name) => !enabled.includes(name));
  return {
    ...options,
    plain: { hasOwnRoles: controllers === "all" },
    admission: { ...options.admission, disabled: [...disabled, ...own] },
    kubeconfig: undefined,
    objectPort: undefined,
    historyMs: options.historyMs ?? 0,
  };
}

interface Parts {
  readonly options: StartApiServerOptions;
  readonly settings: EnvtestSettings;
  /** The parent of a temporary folder for the server's own keys. Undefined: they go to --cert-dir. */
  readonly keysIn: string | undefined;
}

async function startParts(
  { options, settings, keysIn }: Parts,
  surroundings: DaemonDependencies,
): Promise<RunningDaemon> {
  const parts: { close(): Promise<void> | void }[] = [];
  const close = async (): Promise<void> => {
    for (const part of parts.toReversed()) await part.close();
  };
  try {
    let { pkiDir } = options;
    if (keysIn !== undefined) {
      mkdirSync(keysIn, { recursive: true });
      pkiDir = mkdtempSync(join(keysIn, "sagong-"));
      parts.push({ close: () => rmSync(pkiDir, { recursive: true, force: true }) });
    }
    const store = settings.realEtcd ? undefined : await startMemoryStore(undefined, surroundings);
    if (store) parts.push(store);
    const channels = store && { storeChannels: [store.memoryChannel()] };
    const all = { ...options, ...channels, pkiDir, addOns: API_SERVER_ADD_ONS };
    const api = await startApiServer(all, surroundings);
    parts.push(api);
    if (settings.controllers !== "none") {
      const { startControllers } = await import("./start-controllers.ts");
      parts.push(...(await startControllers(settings, { ...surroundings, api, options: all })));
    }
    return { lost: store?.lost, close };
  } catch (error) {
    await close();
    throw error;
  }
}
