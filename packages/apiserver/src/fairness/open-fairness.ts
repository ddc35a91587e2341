/** Opens priority and fairness for a server, based on the stored objects. */
import type { KubeObject } from "@sagong/api";
import type { FlowSchema, PriorityLevelConfiguration } from "@sagong/api/gen/flowcontrol-v1";
import { FLOW_SCHEMA, type KindDefinition, PRIORITY_LEVEL_CONFIGURATION } from "@sagong/api/kinds";
import type { Clock, MetricsRegistry } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { CachedLists } from "../registry/cached-lists.ts";
import type { Registry } from "../registry/registry.ts";
import { ensureFairnessObjects } from "./ensure-configuration.ts";
import { PriorityAndFairness } from "./priority-and-fairness.ts";

export interface OpenedFairness {
  readonly fairness: PriorityAndFairness;
  /** Creates missing objects. Call this repeatedly. */
  readonly keep: (client: ObjectClient, nowMs: number) => Promise<void>;
}

const NONE: readonly never[] = [];

/** `seats` is the total number of seats that all requests share. */
export function openFairness(
  seats: number,
  {
    registry,
    ...dependencies
  }: {
    readonly registry: Registry;
    readonly clock: Clock;
    readonly metrics: MetricsRegistry;
  },
): OpenedFairness {
  const lists = new CachedLists((kind) => registry.cacheOf(kind));
  // The stored objects are used only after all defaults exist. An incomplete set would give wrong
  // results.
  let isWhole = false;
  const stored = (kind: KindDefinition): readonly KubeObject[] => {
    const found = isWhole ? lists.of(kind) : NONE;
    if (!(found instanceof Promise)) return found;
    found.catch(() => {}); // The cache reports errors of the store.
    return NONE;
  };
  const [schemas, levels] = [FLOW_SCHEMA, PRIORITY_LEVEL_CONFIGURATION] as readonly unknown[] as [
    KindDefinition,
    KindDefinition,
  ]; // The lists do not depend on the type.
  const fairness = new PriorityAndFairness(seats, {
    ...dependencies,
    schemas: () => stored(schemas) as readonly FlowSchema[], // The kind determines the type.
    levels: () => stored(levels) as readonly PriorityLevelConfiguration[], // The kind determines the type.
  });
  return {
    fairness,
    keep: async (client, nowMs) => {
      await ensureFairnessObjects(client, { isFirst: !isWhole, nowMs });
      isWhole = true;
    },
  };
}
