/**
 * Lets a cluster in a network namespace share localhost with the machine. The cluster's ports, node
 * ports and host ports answer on the machine, and the machine's servers answer in the namespace.
 * Pods with their own network cannot reach localhost on either side.
 */
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { PODS, SERVICES } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { type Clock, delay, errorText, silentLogger, sleep } from "@sagong/base";
import { streamLogger } from "@sagong/base/real";
import { connectWithKubeconfig, type ObjectClient } from "@sagong/client";
import { Informer } from "@sagong/client/informer";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { readSockets } from "@sagong/network/proxy";
import type { ClusterLayout } from "../../layout/layout.ts";
import { LogFile } from "../log-file.ts";
import {
  componentRelays,
  gatewayRelays,
  type Listener,
  machineRelays,
  objectRelays,
} from "./plan-relays.ts";
import { RelaySet } from "./relay-set.ts";
import { MACHINE_SOCKETS, type Sockets } from "./sockets.ts";

export interface LocalhostDependencies {
  readonly clock: Clock;
  readonly say: (sentence: string) => void;
}

/**
 * Interval of the scans for local servers. A new pod also triggers a scan, because it may need
 * a new registry.
 */
const LOOK_MS = 5_000;
/** Minimum time between two updates. */
const PAUSE_MS = 50;

export class SharedLocalhost {
  readonly #log: LogFile;
  readonly #layout: ClusterLayout;
  readonly #dependencies: LocalhostDependencies;
  readonly #inward: RelaySet;
  readonly #outward: RelaySet;
  readonly #closing = new AbortController();
  #changed = new AbortController();
  #following: Promise<void> = Promise.resolve();
  #objects: { client: ObjectClient; services: Informer<Service>; pods: Informer<Pod> } | undefined;

  constructor(layout: ClusterLayout, cluster: Sockets, dependencies: LocalhostDependencies) {
    this.#layout = layout;
    this.#dependencies = dependencies;
    const log = new LogFile(join(layout.logDir, "relay.log"), dependencies);
    this.#log = log;
    const logger = streamLogger({
      ...dependencies,
      level: "warn",
      write: (text) => log.write(text),
    });
    const around = { ...dependencies, logger };
    this.#inward = new RelaySet({ clients: MACHINE_SOCKETS, server: cluster }, around);
    this.#outward = new RelaySet({ clients: cluster, server: MACHINE_SOCKETS }, around);
  }

  /** Resolves when the components' ports are open. */
  async open(): Promise<void> {
    await this.#update();
    this.#following = this.#runUpdateLoop();
  }

  /** Starts opening the ports of services and pods as well. The API server must be ready. */
  watchObjects(): void {
    const { clock } = this.#dependencies;
    const access = { clock, context: KUBECONFIG_CONTEXT };
    const { client } = connectWithKubeconfig(this.#layout.kubeconfig, access);
    // If the API server exits, the supervisor reports it.
    const around = { client, clock, logger: silentLogger };
    const services = new Informer({ resource: SERVICES }, around).start();
    const pods = new Informer({ resource: PODS }, around).start();
    services.onChange(() => this.#changed.abort());
    pods.onChange((now, before) => {
      if (!now || !before) this.#changed.abort();
    });
    this.#objects = { client, services, pods };
  }

  /** Stops the watches, which would otherwise delay the API server's shutdown. */
  async endWatches(): Promise<void> {
    await this.#objects?.services.close();
    await this.#objects?.pods.close();
    await this.#objects?.client.close();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#changed.abort();
    await this.#following;
    await this.#inward.update([]);
    await this.#outward.update([]);
    await this.#log.close();
  }

  async #runUpdateLoop(): Promise<void> {
    const { clock, say } = this.#dependencies;
    for (;;) {
      // An abort only ends the wait.
      await sleep(clock, LOOK_MS, this.#changed.signal);
      if (this.#closing.signal.aborted) return;
      this.#changed = new AbortController();
      await this.#update().catch((error: unknown) =>
        say(`Cannot forward the cluster's ports: ${errorText(error)}`),
      );
      await delay(clock, PAUSE_MS);
    }
  }

  async #update(): Promise<void> {
    const services = this.#objects?.services.list() ?? [];
    const pods = this.#objects?.pods.list() ?? [];
    const inward = [
      ...componentRelays(this.#layout),
      ...objectRelays({ services, pods }, this.#layout.address),
    ];
    // A port that is forwarded in both directions would form a loop, so the outward relays close
    // first.
    const taken = new Set([...inward.map(({ from }) => from.port), ...this.#inward.ports()]);
    const listeners = await readListeners();
    const addresses = { node: this.#layout.address, machine: machineAddress() };
    await this.#outward.update([
      ...machineRelays(listeners, taken),
      ...gatewayRelays(listeners, taken, addresses),
    ]);
    await this.#inward.update(inward);
  }
}

/** Any IPv4 address of the machine outside of localhost. */
function machineAddress(): string | undefined {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ family, address }) => family === "IPv4" && !address.startsWith("127."))
    ?.address;
}

async function readListeners(): Promise<readonly Listener[]> {
  const tables = (["TCP", "UDP"] as const).map(async (protocol) =>
    (await readSockets(protocol)).map(({ address, port }) => ({ protocol, address, port })),
  );
  return (await Promise.all(tables)).flat();
}
