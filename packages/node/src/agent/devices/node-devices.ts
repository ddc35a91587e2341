/**
 * Provides this node's devices to pods, as the kubelet does. Drivers serve resource claims, and
 * device plug-ins serve extended resources. A process learns about its devices from environment
 * variables.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Stored } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { PluginInfo } from "@sagong/api/gen/grpc/plugin-registration";
import { claimEntriesOf, EXTENDED_RESOURCES_ENTRY } from "@sagong/api/types";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { CDI_FOLDERS, cdiVariables } from "./cdi-variables.ts";
import { claimsWithDevices } from "./claims-of-pod.ts";
import { DevicePlugins, type PluginResource } from "./device-plugins.ts";
import { DeviceRecords } from "./device-records.ts";
import { DraDrivers } from "./dra-drivers.ts";
import { PluginWatcher } from "./plugin-watcher.ts";

export interface NodeDevicesOptions {
  readonly nodeName: string;
  readonly dataDir: string;
  /** Folders in which drivers describe their devices. Default: the standard CDI folders. */
  readonly cdiFolders?: readonly string[] | undefined;
}

export interface NodeDevicesDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onChange: () => void;
  /** Handlers for other types of plug-ins, keyed by type. */
  readonly others?: Readonly<Record<string, PluginHandler>>;
}

/**
 * Handler for one plug-in type. To refuse a plug-in, `add` throws or rejects. The error is sent to
 * the plug-in.
 */
export interface PluginHandler {
  add(plugin: PluginInfo): void | Promise<void>;
  remove(name: string): void;
}

export class NodeDevices {
  readonly #options: NodeDevicesOptions;
  readonly #dependencies: NodeDevicesDependencies;
  readonly #records: DeviceRecords;
  readonly #drivers: DraDrivers;
  readonly #plugins: DevicePlugins;
  readonly #folder: PluginWatcher;
  readonly #closing = new AbortController();

  constructor(options: NodeDevicesOptions, dependencies: NodeDevicesDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    const { dataDir, nodeName } = options;
    mkdirSync(dataDir, { recursive: true });
    const records = new DeviceRecords(join(dataDir, "devices.json"));
    this.#records = records;
    const { signal } = this.#closing;
    const drivers = new DraDrivers({ ...dependencies, nodeName, records, signal });
    this.#drivers = drivers;
    this.#plugins = new DevicePlugins(join(dataDir, "device-plugins"), {
      ...dependencies,
      records,
    });
    const others = Object.entries(dependencies.others ?? {});
    const handlers = new Map<string, PluginHandler>([["DRAPlugin", drivers], ...others]);
    this.#folder = new PluginWatcher(join(dataDir, "plugins_registry"), {
      ...dependencies,
      onRegister: (plugin) => {
        const handler = handlers.get(plugin.type);
        if (handler) return handler.add(plugin);
        const types = [...handlers.keys()].join(" or ");
        throw new Error(`plug-ins of type ${plugin.type} are not served, expected ${types}`);
      },
      onDeregister: ({ name, type }) => handlers.get(type)?.remove(name),
    });
  }

  /** Resources of device plug-ins, keyed by name. */
  get resources(): Readonly<Record<string, PluginResource>> {
    return this.#plugins.resources;
  }

  async start(): Promise<void> {
    this.#drivers.start();
    try {
      this.#folder.start();
      await this.#plugins.start();
    } catch (error) {
      // The path may be too long for a socket, or the folder cannot be watched. Pods can still run.
      const { logger } = this.#dependencies;
      logger.warn("plug-ins cannot register", { error: errorText(error) });
    }
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await Promise.all([this.#folder.close(), this.#drivers.close(), this.#plugins.close()]);
  }

  /**
   * Prepares all devices for the pod. Resolves at once if they are prepared. Rejects with
   * `DeviceError` while the pod has to wait.
   */
  async prepare(pod: Stored<Pod>): Promise<void> {
    const { client } = this.#dependencies;
    if (claimEntriesOf(pod).length > 0 && !this.#isPrepared(pod)) {
      const { signal } = this.#closing;
      await this.#drivers.prepare(pod, await claimsWithDevices(pod, { client, signal }));
    }
    await this.#plugins.allocate(pod);
  }

  /**
   * Returns the device variables for a container. Must be called before each start. Rejects with
   * `RuntimeError` if no spec describes one of the devices.
   */
  async variablesFor(
    pod: Stored<Pod>,
    container: Container,
  ): Promise<Readonly<Record<string, string>>> {
    const uid = pod.metadata.uid;
    const allocations = (this.#records.allocations.get(uid) ?? []).filter(
      (one) => one.container === container.name,
    );
    const ids = [
      ...allocations.flatMap(({ cdiIds }) => cdiIds),
      ...this.#claimedIds(pod, container),
    ];
    if (allocations.length > 0) await this.#plugins.beforeStart(pod, container);
    const described = cdiVariables([...new Set(ids)], this.#options.cdiFolders ?? CDI_FOLDERS);
    return Object.assign({}, ...allocations.map(({ variables }) => variables), described) as Record<
      string,
      string
    >;
  }

  /** Whether the pod holds devices that must be released after it has ended. */
  holdsResourcesOf({ metadata: { uid = "" } }: Pod): boolean {
    const { allocations, claims } = this.#records;
    return allocations.has(uid) || [...claims.values()].some(({ users }) => uid in users);
  }

  /**
   * Releases the devices of a pod that has ended. Rejects if the call to a driver must be retried.
   */
  async release(uid: string): Promise<void> {
    if (this.#records.allocations.delete(uid)) this.#records.save();
    await this.#drivers.release(uid);
  }

  /** Releases the devices of pods that are no longer on this node. */
  async releaseOthers(uids: ReadonlySet<string>): Promise<void> {
    const { allocations, claims } = this.#records;
    const holders = [
      ...allocations.keys(),
      ...[...claims.values()].flatMap(({ users }) => Object.keys(users)),
    ];
    for (const uid of new Set(holders)) if (!uids.has(uid)) await this.release(uid);
  }

  #isPrepared(pod: Pod): boolean {
    const { uid = "" } = pod.metadata;
    const own = [...this.#records.claims.values()].filter(({ users }) => uid in users);
    const entries = new Set(own.flatMap(({ users }) => users[uid] ?? []));
    return (
      own.every(({ isReady }) => isReady) &&
      claimEntriesOf(pod).every(({ name }) => entries.has(name))
    );
  }

  /** CDI ids of the devices that the container uses from the pod's claims. */
  #claimedIds({ metadata: { uid = "" }, status }: Pod, container: Container): readonly string[] {
    const prepared = [...this.#records.claims.values()];
    const extended = (status?.extendedResourceClaimStatus?.requestMappings ?? [])
      .filter(({ containerName }) => containerName === container.name)
      .map(({ requestName }) => ({ name: EXTENDED_RESOURCES_ENTRY, request: requestName }));
    return [...(container.resources?.claims ?? []), ...extended].flatMap(({ name, request }) =>
      prepared
        .filter(({ users }) => users[uid]?.includes(name))
        .flatMap(({ devices }) => devices)
        .filter(
          ({ requests }) =>
            !request || requests.length === 0 || requests.some(requestMatcher(request)),
        )
        .flatMap(({ cdiIds }) => cdiIds),
    );
  }
}

/**
 * Matches a request by name. For a request with alternatives, the name ends with the chosen
 * alternative, as in `gpu/large`.
 */
function requestMatcher(request: string): (one: string) => boolean {
  return (one) => one.split("/", 1)[0] === request;
}
