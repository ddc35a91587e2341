import type { WriteStrategy } from "../kind-definition.ts";
import { workloadStrategy, type WithSpecAndStatus } from "../strategies.ts";

/**
 * The strategy for objects that have no status until a controller writes it. Snapshot controllers
 * look for objects without a status.
 */
export function controllerStatusStrategy<S extends WithSpecAndStatus>(): WriteStrategy<S> {
  return {
    ...workloadStrategy<S>(),
    prepareCreate: ({ status: _given, ...object }) => object as S, // The status is optional.
  };
}
