/** The amounts that the pods of a node request and use. */
import type { Health } from "./table.ts";

export interface NodeUsage {
  /** Amounts that the node can give to pods. */
  readonly allocatable: ResourceAmounts;
  /** Pods that have not terminated, sorted by usage, highest first. */
  readonly pods: readonly PodUsage[];
  /** Reason why the present use is unknown. */
  readonly unknown?: string | undefined;
}

export interface ResourceAmounts {
  /** Thousandths of a CPU. */
  readonly cpu: number;
  readonly memoryBytes: number;
}

export interface PodUsage {
  readonly namespace: string;
  readonly name: string;
  readonly health: Health;
  readonly requested: ResourceAmounts;
  /** Undefined if the node does not report its usage. */
  readonly used?: ResourceAmounts | undefined;
}
