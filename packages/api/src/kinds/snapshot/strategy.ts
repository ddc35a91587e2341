import type { Strategy } from "../kind-definition.js";
import { workloadStrategy, type WithSpecAndStatus } from "../strategies.js";

/**
 * Strategy for objects without a status until a controller reports one. Snapshot controllers look
 * for objects without a status.
 */
export function reportedStatusStrategy<S extends WithSpecAndStatus>(): Strategy<S> {
  return {
    ...workloadStrategy<S>(),
    prepareCreate: ({ status: _given, ...object }) => object as S, // The status is optional.
  };
}
