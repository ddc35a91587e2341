/** The program's additions to the DNS server. Without them, it knows Kubernetes' names alone. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Informer } from "@sagong/client/informer";
import type { Directory } from "./zone/directory.ts";

export interface DnsAddOns {
  /** Whether the server keeps the whole pod in memory, and not only its addresses. */
  needsWholePod(pod: Pod): boolean;
  openPrivateNames(zone: string, pods: Informer<Pod>, directory: Directory): PrivateNames;
}

/** Names whose addresses depend on the pod that asks. */
export interface PrivateNames {
  /** Whether the name says that a pod asks which the server has not seen yet. */
  isFromUnknownPod(name: string): boolean;
  /** Undefined if the name is not private to the sender. */
  addressesOf(name: string, sender: string | undefined): readonly string[] | undefined;
}
