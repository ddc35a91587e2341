/**
 * The interface that controllers use to call storage drivers. Drivers listen on sockets on the
 * nodes. Controllers call only drivers that are installed without their own sidecars
 * (external-attacher, external-provisioner, external-resizer, csi-snapshotter). An annotation on
 * the CSIDriver marks such drivers.
 */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { CSIDriver, CSINode } from "@sagong/api/gen/storage-v1";
import { isReady } from "@sagong/api/types";
import { type MethodDescriptor, StatusCode } from "@sagong/rpc";

/**
 * Annotation of a CSIDriver: "true" if the driver has no sidecars and our controllers must call it.
 */
const WITHOUT_SIDECARS = "sagong.dev/without-sidecars";

export interface DriverLocation {
  readonly driver: string;
  readonly node: Stored<Node>;
}

export interface StorageDrivers {
  /** Calls a method of the driver. Rejects with `DriverError`. */
  call<Request, Response>(
    place: DriverLocation,
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request,
  ): Promise<Response>;
}

export class DriverError extends Error {
  override readonly name: string = "DriverError";
  readonly code: StatusCode;

  constructor(message: string, code: StatusCode = StatusCode.unavailable) {
    super(message);
    this.code = code;
  }

  /**
   * Whether the failed call is over and can no longer succeed in the background
   * (container-storage-interface/spec, error scheme).
   */
  get isFinal(): boolean {
    return !OPEN.has(this.code);
  }
}

const OPEN: ReadonlySet<StatusCode> = new Set([
  StatusCode.cancelled,
  StatusCode.deadlineExceeded,
  StatusCode.unavailable,
  StatusCode.resourceExhausted,
  StatusCode.aborted,
]);

export function runsWithoutSidecars(driver: CSIDriver | undefined): boolean {
  return driver?.metadata.annotations?.[WITHOUT_SIDECARS] === "true";
}

/** The ready nodes on which the driver is registered. Preferred nodes come first. */
export function nodesWithDriver(
  driver: string,
  {
    csiNodes,
    nodes,
  }: { readonly csiNodes: readonly CSINode[]; readonly nodes: readonly Stored<Node>[] },
  isPreferred: (node: Node) => boolean,
): readonly Stored<Node>[] {
  const names = new Set(
    csiNodes
      .filter(({ spec }) => spec.drivers.some(({ name }) => name === driver))
      .map(({ metadata }) => metadata.name),
  );
  const rank = (node: Node): string => `${isPreferred(node) ? 0 : 1} ${node.metadata.name}`;
  return nodes
    .filter((node) => names.has(node.metadata.name) && isReady(node))
    .toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
}
