import { callerGlobal } from "@sagong/base/real";
import { watchRunner } from "../watch-runner.ts";
import { openStores } from "./local-stores.ts";
import type { Stores, StoresSettings } from "./stores.ts";

/**
 * Starts a store for a test, with members that the test can kill, pause and isolate. Resolves when all
 * members follow one leader. Nothing remains when the store stops or this process ends, even if it is
 * killed. Rejects with `StoresError`.
 */
export async function startStores(settings: StoresSettings = {}): Promise<Stores> {
  const { env } = callerGlobal().process;
  const stores = await openStores(settings, env);
  stores.defer(watchRunner("startStores()", env, () => void stores.stop()));
  return stores;
}
