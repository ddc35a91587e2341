import type { Clock } from "@sagong/base";
import type { ApiCalls } from "./api-calls.ts";
import type { ResourceMap } from "./discovery.ts";

/** A connection to an API server, with the namespace that commands work in. */
export interface ObjectSession {
  readonly calls: ApiCalls;
  readonly resources: ResourceMap;
  /** Namespace of objects that do not name one. */
  readonly namespace: string;
  /** True if the user chose the namespace: objects of other namespaces are then refused. */
  readonly isNamespaceGiven: boolean;
  readonly clock: Clock;
}
