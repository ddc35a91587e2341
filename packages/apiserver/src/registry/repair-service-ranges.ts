/**
 * Releases addresses and node ports that no service uses. Also reserves values that are in use but
 * not marked as taken. A server crash between two writes can cause either case (k8s.io/kubernetes
 * ipallocator/controller and portallocator/controller).
 */
import type { Service } from "@sagong/api/gen/core-v1";
import { SERVICE } from "@sagong/api/kinds";
import { resourcePrefix } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import { holderRecordOf, IP_RANGE, keysOf, PORT_RANGE } from "./service-ip-port-allocator.ts";

interface OrphanedAllocation {
  readonly version: number;
  /** Number of consecutive passes in which the key had no service. */
  readonly passes: number;
}

/**
 * The number of passes before an unused key is released. A key is always created before its
 * service, so it may briefly have no service.
 */
const PASSES_BEFORE_RELEASE = 3;

export class ServiceRangeRepair {
  readonly #storage: Storage;
  /** Keys without a service. */
  #orphans: ReadonlyMap<string, OrphanedAllocation> = new Map();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  /** Runs one pass. Rejects with `ApiError` if the store does not answer. */
  async run(): Promise<void> {
    const storage = this.#storage;
    const held = [
      ...(await storage.list(IP_RANGE)).items,
      ...(await storage.list(PORT_RANGE)).items,
    ];
    // The services are read after the keys, so that new services are included.
    const services = (await storage.list(resourcePrefix(SERVICE))).items;
    const used = new Map(
      services.flatMap(
        ({ object }) =>
          keysOf(object as Service).map((key) => [key, holderRecordOf(object)] as const), // All are services.
      ),
    );
    const orphans = new Map<string, OrphanedAllocation>();
    for (const { key, version } of held) {
      if (used.delete(key)) continue;
      const before = this.#orphans.get(key);
      const passes = (before?.version === version ? before.passes : 0) + 1;
      if (passes < PASSES_BEFORE_RELEASE) orphans.set(key, { version, passes });
      else await storage.delete(key, version);
    }
    this.#orphans = orphans;
    for (const [key, holder] of used) await storage.create(key, holder);
  }
}
