/**
 * Loads the CEL libraries on demand. Loading takes a process 35 to 100 ms, and most processes never
 * evaluate an expression. A process that may need them calls `loadDeviceSelectors()` first and evaluates
 * synchronously afterwards.
 */
import { assert } from "@sagong/base";
import type * as DeviceCondition from "./device-selector.ts";

let loaded: typeof DeviceCondition | undefined;

export async function loadDeviceSelectors(): Promise<void> {
  loaded ??= await import("./device-selector.ts");
}

export function deviceSelectors(): typeof DeviceCondition {
  assert(
    loaded !== undefined,
    "an expression is evaluated before loadDeviceSelectors() has resolved",
  );
  return loaded;
}
