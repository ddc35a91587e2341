/**
 * Allocates scarce values (addresses, ports) right before an object is stored. The values are
 * released when the object is deleted or storing it fails.
 */
import type { KubeObject, ServiceRanges } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { KindDefinition } from "@sagong/api/kinds";
import type { Random } from "@sagong/base";
import type { Storage } from "../storage/storage.ts";
import { allocateService, releaseService } from "./service-ip-port-allocator.ts";

export interface AllocationContext {
  readonly storage: Storage;
  readonly random: Random;
  /** Chooses values without reserving them. */
  readonly dryRun?: boolean;
}

export interface Allocator {
  /** Returns the object with all values that it needs. Values that `before` already has are kept. */
  allocate(
    object: KubeObject,
    context: AllocationContext,
    before?: KubeObject,
  ): Promise<KubeObject>;
  /** Releases the values that `object` has and `kept` does not have. */
  release(object: KubeObject, context: AllocationContext, kept?: KubeObject): Promise<void>;
}

/** The casts are safe: only the kind Service refers to this allocator. */
const serviceAllocator = (ranges: ServiceRanges): Allocator => ({
  allocate: (object, context, before) =>
    allocateService(object as Service, { ...context, ranges }, before as Service | undefined),
  release: (object, context, kept) =>
    releaseService(object as Service, context, kept as Service | undefined),
});

const NOTHING: Allocator = {
  allocate: (object) => Promise.resolve(object),
  release: () => Promise.resolve(),
};

export function allocatorOf({ storage: { allocator } }: KindDefinition): Allocator {
  return allocator === undefined ? NOTHING : serviceAllocator(allocator.ranges);
}
