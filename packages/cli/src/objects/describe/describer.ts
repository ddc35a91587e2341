/** Interface of the functions that describe one kind. */
import type { KubeObject, Stored } from "@sagong/api";
import type { ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import type { DescribeText } from "./describe-text.ts";

export interface DescribeContext {
  /** Events of the object, oldest first; undefined if they should not be shown. */
  readonly events: readonly Event[] | undefined;
  readonly nowMs: number;
  /** Related objects that were requested and exist. */
  readonly related: RelatedObjects;
}

export interface RelatedObjects {
  readonly pods?: readonly Pod[];
  readonly replicaSets?: readonly Stored<ReplicaSet>[];
  readonly endpointSlices?: readonly EndpointSlice[];
  readonly lease?: Lease | undefined;
}

export type Describer<T extends KubeObject> = (
  text: DescribeText,
  object: T,
  context: DescribeContext,
) => void;
