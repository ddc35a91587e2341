/** Opens the parts that share a member between its clients. docs/design/fairness.md explains them. */
import type { Clock, MetricsRegistry } from "@sagong/base";
import type { Authenticator } from "../authentication/authenticator.ts";
import { Clients } from "./clients.ts";
import { Turns } from "./turns.ts";
import { WriteAdmission } from "./write-admission.ts";

export interface Fairness {
  readonly clients: Clients;
  readonly turns: Turns;
  readonly writes: WriteAdmission;
}

interface FairnessParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly defer: (callback: () => void) => void;
  readonly afterCurrent: (callback: () => void) => void;
  readonly registry: MetricsRegistry;
  readonly authenticator: Pick<Authenticator, "userOf">;
  /** Maximum duration of a request. */
  readonly timeoutMs: number;
}

export function openFairness(parts: FairnessParts): Fairness {
  const { clock, defer, afterCurrent, authenticator, timeoutMs } = parts;
  const delayed = parts.registry.counter({
    name: "sagong_store_delayed_requests_total",
    help: "Times that a request had to wait for its client's turn, or for room.",
  });
  const clients = new Clients({ clock, authenticator, delayed });
  return {
    clients,
    turns: new Turns({ defer, clients }),
    writes: new WriteAdmission({ clock, afterCurrent, clients, timeoutMs }),
  };
}
