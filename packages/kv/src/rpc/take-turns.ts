/** Makes the unary calls of a service wait for their client's turn, and counts them as its load. */
import type { ServerCall, ServiceImplementation } from "@sagong/rpc";
import { Lane } from "../fairness/client.ts";
import type { Fairness } from "../fairness/open-fairness.ts";

export function takeTurns(
  { descriptor, handlers }: ServiceImplementation,
  { clients, turns }: Fairness,
): ServiceImplementation {
  const paced = { ...handlers };
  for (const [name, { kind }] of Object.entries(descriptor.methods)) {
    const handler = handlers[name];
    if (kind !== "unary" || typeof handler !== "function") continue;
    paced[name] = (request: unknown, call: ServerCall) =>
      turns.run(clients.admit(call, Lane.other), (): unknown => handler(request, call));
  }
  return { descriptor, handlers: paced };
}
