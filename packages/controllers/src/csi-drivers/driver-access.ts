/**
 * Shared by all controllers that call storage drivers: finds the driver, its node, its secrets and
 * its topology.
 */
import { CSI_DRIVERS, CSI_NODES, ifFound, NODES, SECRETS, type Stored } from "@sagong/api";
import type { Node, SecretReference } from "@sagong/api/gen/core-v1";
import { ControllerService, type Entry } from "@sagong/api/gen/grpc/csi";
import type { ControllerContext } from "@sagong/client/controller";
import { StatusCode } from "@sagong/rpc";
import {
  runsWithoutSidecars,
  DriverError,
  type DriverLocation,
  nodesWithDriver,
  type StorageDrivers,
} from "./storage-drivers.ts";

export interface FoundDriver extends DriverLocation {
  /** Values of `ControllerCapability`. */
  readonly capabilities: ReadonlySet<number>;
}

export class DriverAccess {
  readonly #context: ControllerContext;
  readonly #calls: StorageDrivers;
  readonly #drivers;
  readonly #csiNodes;
  readonly #nodes;

  constructor(context: ControllerContext, calls: StorageDrivers) {
    this.#context = context;
    this.#calls = calls;
    this.#drivers = context.informer(CSI_DRIVERS);
    this.#csiNodes = context.informer(CSI_NODES);
    this.#nodes = context.informer(NODES);
  }

  /** Calls back when a driver may have become available. */
  onChange(tell: () => void): void {
    this.#drivers.onChange(tell);
    this.#csiNodes.onChange(tell);
  }

  isManagedDriver(driver: string | undefined): boolean {
    return driver !== undefined && runsWithoutSidecars(this.#drivers.get(driver));
  }

  node(name: string | undefined): Stored<Node> | undefined {
    return this.#nodes.get(name ?? "");
  }

  /** The driver's ID for the node. Undefined if the driver is not registered on the node. */
  nodeIdOf(driver: string, node: string): string | undefined {
    return this.#csiNodes.get(node)?.spec.drivers.find(({ name }) => name === driver)?.nodeID;
  }

  /** Node labels that the driver uses as topology. */
  topologyOf({ driver, node }: DriverLocation): Readonly<Record<string, string>> {
    const { spec } = this.#csiNodes.get(node.metadata.name) ?? {};
    const keys = spec?.drivers.find(({ name }) => name === driver)?.topologyKeys ?? [];
    const { labels = {} } = node.metadata;
    return Object.fromEntries(keys.flatMap((key) => (labels[key] ? [[key, labels[key]]] : [])));
  }

  /**
   * Finds a node on which the driver's controller service responds. Rejects with `DriverError` if
   * there is none.
   */
  async find(
    driver: string,
    isPreferred: (node: Node) => boolean = () => true,
  ): Promise<FoundDriver> {
    const lists = { csiNodes: this.#csiNodes.list(), nodes: this.#nodes.list() };
    let why = new DriverError(`CSI driver ${driver} is not registered on any ready node`);
    for (const node of nodesWithDriver(driver, lists, isPreferred)) {
      const place = { driver, node };
      try {
        const { controllerGetCapabilities } = ControllerService.methods;
        const { capabilities } = await this.call(place, controllerGetCapabilities, {});
        return {
          ...place,
          capabilities: new Set(capabilities.flatMap(({ rpc }) => rpc?.type ?? [])),
        };
      } catch (error) {
        if (!(error instanceof DriverError)) throw error;
        why = error;
      }
    }
    if (why.code !== StatusCode.unimplemented) throw why;
    throw new DriverError(
      `CSI driver ${driver} has no controller service at its sockets: expected one, or the sidecar programs of the driver`,
      StatusCode.unimplemented,
    );
  }

  readonly call: StorageDrivers["call"] = (place, method, request) =>
    this.#calls.call(place, method, request);

  /** Reads a secret for the driver. Rejects with `DriverError` if the secret does not exist. */
  async secret(reference: SecretReference | undefined): Promise<readonly Entry[]> {
    if (!reference?.name) return [];
    const { name, namespace } = reference;
    const secret = await ifFound(this.#context.client.get(SECRETS, { name, namespace }));
    if (!secret)
      throw new DriverError(
        `error getting secret ${name} in namespace ${namespace}: secrets "${name}" not found`,
      );
    return Object.entries(secret.data ?? {}).map(([key, text]) => ({
      key,
      value: Buffer.from(text, "base64").toString(),
    }));
  }
}
