/**
 * The storage drivers that are registered on this node. They are published in the node's CSINode
 * object (pkg/volume/csi/nodeinfomanager).
 */
import { CSI_NODES, ifFound, isApiError, NODES } from "@sagong/api";
import { type NodeGetInfoResponse, NodeService } from "@sagong/api/gen/grpc/csi";
import type { PluginInfo } from "@sagong/api/gen/grpc/plugin-registration";
import type { CSINode, CSINodeDriver } from "@sagong/api/gen/storage-v1";
import { type Clock, errorText, KeyMutex, type Logger, tryParseJson } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { VolumeError } from "../../pod/volumes/volume-context.ts";
import { CsiDriver } from "./csi-driver.ts";

export interface CsiDriversDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeName: string;
  readonly signal: AbortSignal;
}

const MAX_TRIES = 5;
const NODE_ID = "csi.volume.kubernetes.io/nodeid";

export class CsiDrivers {
  readonly #dependencies: CsiDriversDependencies;
  readonly #all = new Map<string, CsiDriver>();
  readonly #mutex = new KeyMutex();

  constructor(dependencies: CsiDriversDependencies) {
    this.#dependencies = dependencies;
  }

  /** Throws `VolumeError` if no such driver is registered. */
  get(name: string): CsiDriver {
    const driver = this.#all.get(name);
    if (driver) return driver;
    throw new VolumeError(`driver name ${name} not found in the list of registered CSI drivers`);
  }

  /** Registers a driver. If this rejects, the error is sent to the driver. */
  async add({ name, endpoint, supportedVersions }: PluginInfo): Promise<void> {
    if (!supportedVersions.some((version) => /^v?1\./.test(version))) {
      const versions = supportedVersions.join(", ");
      throw new Error(`CSI driver ${name} supports ${versions}, expected a version 1.x`);
    }
    if (endpoint === "") throw new Error(`CSI driver ${name} has no endpoint`);
    const driver = new CsiDriver(name, endpoint);
    try {
      const info = await driver.call(NodeService.methods.nodeGetInfo, {});
      await this.#mutex.run("node", () => this.#publishNodeInfo(name, info));
    } catch (error) {
      await driver.close();
      throw error;
    }
    await this.#all.get(name)?.close();
    this.#all.set(name, driver);
  }

  remove(name: string): void {
    void this.#all.get(name)?.close();
    this.#all.delete(name);
    const { logger } = this.#dependencies;
    void this.#mutex
      .run("node", () =>
        this.#updateCsiNode((drivers) => drivers.filter((one) => one.name !== name)),
      )
      .catch((error: unknown) =>
        logger.warn("the removal of a storage driver was not reported to the cluster", {
          name,
          error: errorText(error),
        }),
      );
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all.values()].map((driver) => driver.close()));
    await this.#mutex.run("node", async () => {});
  }

  async #publishNodeInfo(name: string, info: NodeGetInfoResponse): Promise<void> {
    const topology = info.accessibleTopology?.segments ?? [];
    const count = info.maxVolumesPerNode;
    const driver: CSINodeDriver = {
      name,
      nodeID: info.nodeId,
      topologyKeys: topology.map(({ key }) => key),
      ...(count > 0 ? { allocatable: { count } } : {}),
    };
    const { client, nodeName, signal } = this.#dependencies;
    const node = await client.get(NODES, { name: nodeName }, { signal });
    const { labels = {}, annotations = {} } = node.metadata;
    for (const { key, value } of topology) {
      const there = labels[key];
      if (there !== undefined && there !== value)
        throw new Error(
          `detected topology value collision: driver reported "${key}":"${value}" but existing label is "${key}":"${there}"`,
        );
    }
    const ids = { ...parseIds(annotations[NODE_ID]), [name]: info.nodeId };
    const metadata = {
      labels: Object.fromEntries(topology.map(({ key, value }) => [key, value])),
      annotations: { [NODE_ID]: JSON.stringify(ids) },
    };
    await client.patch(NODES, { name: nodeName }, { metadata }, { type: "merge", signal });
    await this.#updateCsiNode((drivers) => [...drivers.filter((one) => one.name !== name), driver]);
  }

  /** Updates the drivers in the CSINode object, which is created if it does not exist. */
  async #updateCsiNode(
    change: (drivers: readonly CSINodeDriver[]) => CSINodeDriver[],
  ): Promise<void> {
    const { client, nodeName: name, signal } = this.#dependencies;
    for (let tries = 1; ; tries++) {
      const known = await ifFound(client.get(CSI_NODES, { name }, { signal }));
      const drivers = change(known?.spec.drivers ?? []);
      try {
        if (known) {
          const { uid, resourceVersion } = known.metadata;
          const patch = { metadata: { uid, resourceVersion }, spec: { drivers } };
          await client.patch(CSI_NODES, { name }, patch, { type: "merge", signal });
        } else await client.create(CSI_NODES, await this.#newCsiNode(drivers), { signal });
        return;
      } catch (error) {
        if (!isApiError(error, "Conflict", "AlreadyExists") || tries === MAX_TRIES) throw error;
      }
    }
  }

  /** Owned by the Node, so that both are deleted together. */
  async #newCsiNode(drivers: CSINodeDriver[]): Promise<CSINode> {
    const { client, nodeName: name, signal } = this.#dependencies;
    const { metadata } = await client.get(NODES, { name }, { signal });
    const owner = { apiVersion: "v1", kind: "Node", name, uid: metadata.uid };
    return { metadata: { name, ownerReferences: [owner] }, spec: { drivers } };
  }
}

/** Parses the annotation with node ids, which other agents write too. */
function parseIds(text = "{}"): Readonly<Record<string, string>> {
  return (tryParseJson(text) ?? {}) as Readonly<Record<string, string>>; // An unreadable value is replaced.
}
