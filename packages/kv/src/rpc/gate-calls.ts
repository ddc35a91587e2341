/** Makes calls wait at a gate before they reach their handlers. */
import type { ServerCall, ServiceImplementation } from "@sagong/rpc";
import { toRpcError } from "./status-codes.ts";

export interface Gate {
  readonly isOpen: boolean;
  /** Rejects with the error for calls that have waited long enough. */
  readonly opened: Promise<void>;
}

type AnyHandler = (input: unknown, call: ServerCall) => unknown;

/** Returns the service with all calls delayed until the gate is open. */
export function gateCalls(service: ServiceImplementation, gate: Gate): ServiceImplementation {
  const opened = async (): Promise<void> => {
    if (gate.isOpen) return;
    await gate.opened.catch((error: unknown) => {
      // The gate may have opened after the rejection.
      if (!gate.isOpen) throw toRpcError(error);
    });
  };
  const handlers: Record<string, unknown> = {};
  for (const [name, method] of Object.entries(service.descriptor.methods)) {
    if (service.handlers[name] === undefined) continue;
    // `implement` has checked that the handler exists.
    const handler = service.handlers[name] as AnyHandler;
    const later: AnyHandler =
      method.kind === "unary" || method.kind === "client-stream"
        ? async (input, call) => {
            await opened();
            return await handler(input, call);
          }
        : async function* (input, call) {
            await opened();
            // Only handlers of streams reach this line, and they return an async iterable.
            yield* handler(input, call) as AsyncIterable<unknown>;
          };
    handlers[name] = (input: unknown, call: ServerCall) =>
      gate.isOpen ? handler(input, call) : later(input, call);
  }
  return { descriptor: service.descriptor, handlers };
}
