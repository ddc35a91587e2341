/**
 * Device plug-ins (the kubelet's deviceplugin/v1beta1). Each plug-in registers a resource such as
 * `nvidia.com/gpu` and lists its devices. The node offers the healthy devices. A device is never
 * shared between containers.
 */
import { mkdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { allContainers, type Stored } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import {
  DevicePluginService,
  type Device,
  type RegisterRequest,
  RegistrationService,
} from "@sagong/api/gen/grpc/device-plugin";
import { isExtendedResource, isClaimedResource } from "@sagong/api/types";
import { errorText, type Logger, TaskGroup } from "@sagong/base";
import {
  type Channel,
  createServer,
  implement,
  RpcError,
  type RpcServer,
  StatusCode,
} from "@sagong/rpc";
import { DeviceError } from "../pod/volumes/volume-context.ts";
import { pluginChannel } from "../runtime/plugin-channel.ts";
import type { Allocation, DeviceRecords } from "./device-records.ts";

export interface DevicePluginsDependencies {
  readonly logger: Logger;
  readonly records: DeviceRecords;
  /** Called when the number of devices has changed. */
  readonly onChange: () => void;
}

/** A resource's quantities in the Node's status. */
export interface PluginResource {
  readonly capacity: string;
  readonly allocatable: string;
}

interface Plugin {
  readonly channel: Channel;
  readonly needsPreStart: boolean;
  devices: readonly Device[];
  isConnected: boolean;
}

const VERSION = "v1beta1";
/** Timeout of a call. Some plug-ins initialize a device first. */
const CALL_MS = 30_000;

export class DevicePlugins {
  readonly #folder: string;
  readonly #dependencies: DevicePluginsDependencies;
  /**
   * Keyed by resource. A plug-in that has disconnected keeps its entry, but has no allocatable
   * devices.
   */
  readonly #plugins = new Map<string, Plugin>();
  readonly #tasks: TaskGroup;
  #server: RpcServer | undefined;

  constructor(folder: string, dependencies: DevicePluginsDependencies) {
    this.#folder = folder;
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("device plug-ins stopped unexpectedly", {
        error: errorText(error),
      }),
    );
  }

  /** Rejects if the socket cannot be created. */
  async start(): Promise<void> {
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    const path = join(this.#folder, "kubelet.sock");
    // Socket of a previous agent. Plug-ins register again when it is replaced.
    rmSync(path, { force: true });
    const register = (request: RegisterRequest): object => {
      this.#register(request);
      return {};
    };
    const server = createServer({ services: [implement(RegistrationService, { register })] });
    await server.listen({ host: "", port: 0, path });
    this.#server = server;
  }

  async close(): Promise<void> {
    await this.#server?.close(0);
    await Promise.all([...this.#plugins.values()].map(({ channel }) => channel.close()));
    await this.#tasks.settled();
  }

  get resources(): Readonly<Record<string, PluginResource>> {
    const all = [...this.#plugins].map(([name, { devices, isConnected }]) => {
      const healthy = isConnected ? devices.filter(isHealthy).length : 0;
      return [name, { capacity: String(devices.length), allocatable: String(healthy) }];
    });
    return Object.fromEntries(all);
  }

  /**
   * Allocates the devices for all containers of the pod. Existing allocations are kept. Rejects
   * with `DeviceError`.
   */
  async allocate(pod: Stored<Pod>): Promise<void> {
    for (const container of allContainers(pod)) {
      for (const [resource, amount] of Object.entries(container.resources?.limits ?? {})) {
        if (this.#plugins.has(resource) && !isClaimedResource(pod, resource)) {
          await this.#allocate(pod, { container: container.name, resource, count: Number(amount) });
        }
      }
    }
  }

  /** Must be called before each start of a container. */
  async beforeStart(pod: Stored<Pod>, container: Container): Promise<void> {
    const all = this.#dependencies.records.allocations.get(pod.metadata.uid) ?? [];
    for (const { resource, ids: devicesIds } of all.filter(
      (one) => one.container === container.name,
    )) {
      const plugin = this.#plugins.get(resource);
      if (!plugin?.needsPreStart) continue;
      const { preStartContainer } = DevicePluginService.methods;
      await plugin.channel.unary(preStartContainer, { devicesIds }, { timeoutMs: CALL_MS });
    }
  }

  async #allocate(
    pod: Stored<Pod>,
    { container, resource, count }: { container: string; resource: string; count: number },
  ): Promise<void> {
    const { records } = this.#dependencies;
    const uid = pod.metadata.uid;
    const own = records.allocations.get(uid) ?? [];
    if (own.some((one) => one.container === container && one.resource === resource)) return;
    const plugin = this.#plugins.get(resource);
    const taken = new Set(
      [...records.allocations.values()]
        .flat()
        .flatMap((one) => (one.resource === resource ? one.ids : [])),
    );
    const free = plugin?.isConnected
      ? plugin.devices.filter((one) => isHealthy(one) && !taken.has(one.id))
      : [];
    if (!plugin || free.length < count) {
      throw allocationError(
        `requested number of devices unavailable for ${resource}. Requested: ${count}, Available: ${free.length}`,
      );
    }
    const ids = free.slice(0, count).map(({ id }) => id);
    const keep = (more: Pick<Allocation, "variables" | "cdiIds"> | undefined): void => {
      const others = (records.allocations.get(uid) ?? []).filter(
        (one) => one.container !== container || one.resource !== resource,
      );
      const all = more ? [...others, { container, resource, ids, ...more }] : others;
      if (all.length > 0) records.allocations.set(uid, all);
      else records.allocations.delete(uid);
      records.save();
    };
    keep({ variables: {}, cdiIds: [] }); // Reserve the devices while the plug-in is called.
    try {
      const request = { containerRequests: [{ devicesIds: ids }] };
      const { allocate } = DevicePluginService.methods;
      const answer = await plugin.channel.unary(allocate, request, { timeoutMs: CALL_MS });
      const [given] = answer.containerResponses;
      keep({
        variables: Object.fromEntries((given?.envs ?? []).map(({ key, value }) => [key, value])),
        cdiIds: (given?.cdiDevices ?? []).map(({ name }) => name),
      });
    } catch (error) {
      keep(undefined);
      if (!(error instanceof RpcError)) throw error;
      throw allocationError(`rpc error: ${error.message}`);
    }
  }

  #register({ version, endpoint, resourceName, options }: RegisterRequest): void {
    const refuse = (why: string): never => {
      this.#dependencies.logger.warn("device plug-in refused", { resource: resourceName, why });
      throw new RpcError(StatusCode.invalidArgument, why);
    };
    if (version !== VERSION) refuse(`version is "${version}", expected "${VERSION}"`);
    if (!isExtendedResource(resourceName)) {
      refuse(`resource_name is "${resourceName}", expected a name such as "example.com/gpu"`);
    }
    if (endpoint === "" || basename(endpoint) !== endpoint) {
      refuse(`endpoint is "${endpoint}", expected the name of a socket in ${this.#folder}`);
    }
    void this.#plugins.get(resourceName)?.channel.close();
    const channel = pluginChannel(join(this.#folder, endpoint));
    const needsPreStart = options?.preStartRequired ?? false;
    const plugin: Plugin = { channel, needsPreStart, devices: [], isConnected: true };
    this.#plugins.set(resourceName, plugin);
    this.#tasks.run("watch devices", () => this.#watch(resourceName, plugin));
  }

  /**
   * Watches the device list until the plug-in exits. The plug-in registers again when it restarts.
   */
  async #watch(resource: string, plugin: Plugin): Promise<void> {
    const { logger, onChange } = this.#dependencies;
    try {
      const { listAndWatch } = DevicePluginService.methods;
      for await (const { devices } of plugin.channel.serverStream(listAndWatch, {})) {
        plugin.devices = devices;
        logger.info("devices", { resource, count: devices.length });
        onChange();
      }
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      logger.debug("device plug-in disconnected", { resource, error: error.message });
    }
    plugin.isConnected = false;
    onChange();
  }
}

function isHealthy({ health }: Device): boolean {
  return health === "Healthy";
}

/**
 * Returns an error with the kubelet's message. The kubelet fails the pod in this case, but this
 * agent lets the pod wait.
 */
function allocationError(why: string): DeviceError {
  return new DeviceError(`Allocate failed due to ${why}, which is unexpected`, {
    reason: "UnexpectedAdmissionError",
  });
}
