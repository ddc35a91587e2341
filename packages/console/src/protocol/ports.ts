/** Ports of pods, and the addresses on this machine that lead to them. */
import type { ObjectLocation } from "./objects.ts";

export interface PortSelection extends ObjectLocation {
  /** Port of the pod, or of the service. */
  readonly port: number;
}

export interface OfferedPort {
  readonly port: number;
  readonly name?: string | undefined;
  /** URL on this machine. Undefined if the port is not forwarded. */
  readonly address?: string | undefined;
}
