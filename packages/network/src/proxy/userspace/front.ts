/** A listening address of a service port, and its dependencies. */
import type { Socket } from "node:net";
import type { Clock } from "@sagong/base";
import type { TrackedConnection } from "../on-demand-traffic.ts";
import type { Endpoint } from "../service-rule.ts";
import type { Connections } from "./connections.ts";

export interface Frontend {
  /** Drops UDP flows whose endpoint is no longer allowed. Called when the rule has changed. */
  dropStaleFlows(): void;
  /** Accepts no new connections. Existing ones continue. */
  close(): Promise<void>;
}

export interface ChosenEndpoints {
  /** Endpoints in the order in which to try them. Empty if the client is refused. */
  readonly endpoints: readonly Endpoint[];
  readonly note: (taken: Endpoint) => void;
  /** Registers a connection to an on-demand service, which waits if there is no endpoint. */
  readonly enter?: (client: Socket) => TrackedConnection | undefined;
}

/** Returns the endpoints for a client according to the current rule. */
export type EndpointChooser = (client: string) => ChosenEndpoints;

export interface FrontendDependencies {
  readonly served: EndpointChooser;
  readonly connections: Connections;
  readonly clock: Clock;
}
