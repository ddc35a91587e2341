/**
 * Drivers for devices that pods claim (dynamic resource allocation). A claim is prepared before its
 * first pod starts on this node, and unprepared after its last pod has ended.
 *
 * CD1: every driver that may have prepared a claim is told to unprepare it, whatever fails in
 * between.
 */
import { ifFound, RESOURCE_SLICES, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Claim, DraPluginService } from "@sagong/api/gen/grpc/dra";
import type { PluginInfo } from "@sagong/api/gen/grpc/plugin-registration";
import type { ResourceSlice } from "@sagong/api/gen/resource-v1";
import { type Clock, errorText, KeyMutex, type Logger, TaskGroup, type Timer } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type Channel, RpcError } from "@sagong/rpc";
import { DeviceError } from "../pod/volumes/volume-context.ts";
import { pluginChannel } from "../runtime/plugin-channel.ts";
import type { UsedClaim } from "./claims-of-pod.ts";
import type { DeviceRecords, PreparedClaim, PreparedDevice } from "./device-records.ts";

export interface DraDriversDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeName: string;
  readonly records: DeviceRecords;
  readonly signal: AbortSignal;
}

/** Timeout of one call, as in the kubelet. */
const CALL_MS = 45_000;
/**
 * Delay before a missing driver's slices are removed, as in the kubelet. A driver that is only
 * being updated is back before the delay ends.
 */
const WIPE_MS = 30_000;
const VERSION = "v1.DRAPlugin";

export class DraDrivers {
  readonly #dependencies: DraDriversDependencies;
  readonly #drivers = new Map<string, Channel>();
  readonly #wipes = new Set<Timer>();
  readonly #tasks: TaskGroup;
  /** Keyed by the claim's uid. */
  readonly #mutex = new KeyMutex();

  constructor(dependencies: DraDriversDependencies) {
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.warn("resource slices of a removed driver were not deleted", {
        error: errorText(error),
      }),
    );
  }

  /** Also handles drivers that disappeared while no agent ran. */
  start(): void {
    this.#scheduleSliceRemoval((slice) => isOwnedByNode(slice));
  }

  /** Registers a driver. Throws if none of its versions is supported. */
  add({ name, endpoint, supportedVersions }: PluginInfo): void {
    if (!supportedVersions.includes(VERSION)) {
      throw new Error(
        `DRA driver ${name} supports ${supportedVersions.join(", ")}, expected ${VERSION}`,
      );
    }
    if (endpoint === "") throw new Error(`DRA driver ${name} has no endpoint`);
    void this.#drivers.get(name)?.close();
    this.#drivers.set(name, pluginChannel(endpoint));
    const { records } = this.#dependencies;
    if (records.drivers.has(name)) return;
    records.drivers.add(name);
    records.save();
  }

  remove(name: string): void {
    void this.#drivers.get(name)?.close();
    this.#drivers.delete(name);
    this.#scheduleSliceRemoval(({ spec }) => spec.driver === name);
  }

  async close(): Promise<void> {
    for (const timer of this.#wipes) timer.cancel();
    await Promise.all([...this.#drivers.values()].map((channel) => channel.close()));
    await this.#tasks.settled();
  }

  /** Prepares the claims of a pod. Rejects with `DeviceError` if a driver fails or is not ready. */
  async prepare(pod: Stored<Pod>, claims: readonly UsedClaim[]): Promise<void> {
    const uid = pod.metadata.uid;
    for (const used of claims) {
      await this.#mutex.run(used.claim.metadata.uid, () => this.#prepare(uid, used));
    }
  }

  /**
   * Releases the claims of a pod that has ended. Rejects if a driver does not respond. The caller
   * must then retry.
   */
  async release(podUid: string): Promise<void> {
    for (const [uid, { users }] of this.#dependencies.records.claims) {
      if (podUid in users) await this.#mutex.run(uid, () => this.#release(uid, podUid));
    }
  }

  async #prepare(podUid: string, { claim, entry }: UsedClaim): Promise<void> {
    const { records } = this.#dependencies;
    const { uid, namespace = "", name } = claim.metadata;
    const known = records.claims.get(uid);
    const entries = known?.users[podUid] ?? [];
    const users = { ...known?.users, [podUid]: [...new Set([...entries, entry])] };
    if (known?.isReady) {
      return entries.includes(entry) ? undefined : this.#save(uid, { ...known, users });
    }
    const results = claim.status?.allocation?.devices?.results ?? [];
    const drivers: string[] = [];
    for (const driver of new Set(results.map((result) => result.driver))) {
      if (await this.#hasDriver(driver)) drivers.push(driver);
    }
    const called = known?.drivers ?? [];
    let begun: PreparedClaim = {
      namespace,
      name,
      drivers: called,
      devices: [],
      isReady: false,
      users,
    };
    this.#save(uid, begun);
    const devices: PreparedDevice[] = [];
    for (const driver of drivers) {
      // A driver that was never called has nothing to unprepare, and must not delay the pod's end.
      if (this.#drivers.has(driver) && !begun.drivers.includes(driver)) {
        begun = { ...begun, drivers: [...begun.drivers, driver] };
        this.#save(uid, begun);
      }
      devices.push(...(await this.#callPrepare(driver, { uid, namespace, name })));
    }
    this.#save(uid, { ...begun, devices, isReady: true });
  }

  async #callPrepare(driver: string, claim: Claim): Promise<readonly PreparedDevice[]> {
    const { nodePrepareResources } = DraPluginService.methods;
    const { claims } = await this.#call(driver, "NodePrepareResources", (channel) =>
      channel.unary(nodePrepareResources, { claims: [claim] }, { timeoutMs: CALL_MS }),
    );
    const answer = claims.find(({ key }) => key === claim.uid)?.value;
    if (!answer) {
      throw new DeviceError(
        `prepare dynamic resources: NodePrepareResources skipped ResourceClaim ${claim.name}`,
      );
    }
    if (answer.error !== "") {
      throw new DeviceError(
        `prepare dynamic resources: NodePrepareResources failed for ResourceClaim ${claim.name}: ${answer.error}`,
      );
    }
    return answer.devices.map(({ requestNames: requests, cdiDeviceIds: cdiIds }) => ({
      requests,
      cdiIds,
    }));
  }

  async #release(uid: string, podUid: string): Promise<void> {
    const { records } = this.#dependencies;
    const claim = records.claims.get(uid);
    if (!claim) return;
    const others = Object.entries(claim.users).filter(([one]) => one !== podUid);
    if (others.length > 0) {
      return this.#save(uid, { ...claim, users: Object.fromEntries(others) });
    }
    const { namespace, name, drivers } = claim;
    const { nodeUnprepareResources } = DraPluginService.methods;
    // Mark the claim as not ready first, so that a new pod must prepare it again.
    this.#save(uid, { ...claim, isReady: false });
    for (const driver of drivers) {
      const { claims } = await this.#call(driver, "NodeUnprepareResources", (channel) =>
        channel.unary(
          nodeUnprepareResources,
          { claims: [{ uid, namespace, name }] },
          { timeoutMs: CALL_MS },
        ),
      );
      const answer = claims.find(({ key }) => key === uid);
      const why = answer ? answer.value?.error : "it was skipped";
      if (why) {
        throw new DeviceError(`NodeUnprepareResources failed for ResourceClaim ${name}: ${why}`);
      }
    }
    records.claims.delete(uid);
    records.save();
  }

  async #call<T>(driver: string, what: string, call: (channel: Channel) => Promise<T>): Promise<T> {
    const channel = this.#drivers.get(driver);
    if (!channel) {
      throw new DeviceError(`prepare dynamic resources: DRA driver ${driver} is not registered`);
    }
    try {
      return await call(channel);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      throw new DeviceError(`prepare dynamic resources: ${what}: ${error.message}`, {
        cause: error,
      });
    }
  }

  /**
   * Whether a driver program manages these devices. False if the devices were registered manually.
   */
  async #hasDriver(driver: string): Promise<boolean> {
    const { client, nodeName, records, signal } = this.#dependencies;
    if (this.#drivers.has(driver) || records.drivers.has(driver)) return true;
    // Nodes may not read the slices of other nodes.
    const fieldSelector = `spec.nodeName=${nodeName}`;
    const { items } = await client.list(RESOURCE_SLICES, { fieldSelector, signal });
    return items.some((slice) => slice.spec.driver === driver && isOwnedByNode(slice));
  }

  #save(uid: string, claim: PreparedClaim): void {
    const { records } = this.#dependencies;
    records.claims.set(uid, claim);
    records.save();
  }

  /** Removes the matching slices of this node after a delay, unless their drivers have returned by then. */
  #scheduleSliceRemoval(isMeant: (slice: ResourceSlice) => boolean): void {
    const { clock, client, nodeName, signal } = this.#dependencies;
    const timer = clock.schedule(WIPE_MS, () => {
      this.#wipes.delete(timer);
      this.#tasks.run("wipe", async () => {
        const fieldSelector = `spec.nodeName=${nodeName}`;
        const found = await ifFound(client.list(RESOURCE_SLICES, { fieldSelector, signal }));
        for (const slice of found?.items ?? []) {
          if (this.#drivers.has(slice.spec.driver) || !isMeant(slice)) continue;
          await ifFound(client.delete(RESOURCE_SLICES, { name: slice.metadata.name }, { signal }));
        }
      });
    });
    this.#wipes.add(timer);
  }
}

/**
 * Whether the slice was created by a node's driver. Such slices are owned by the Node and deleted
 * with it.
 */
function isOwnedByNode({ metadata }: ResourceSlice): boolean {
  return (metadata.ownerReferences ?? []).some(({ kind }) => kind === "Node");
}
