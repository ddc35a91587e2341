/**
 * The revision range of the recorded history. It is a single value in the store, and is updated
 * together with the history.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import { STATE_KEY } from "./history-keys.ts";

export interface RecordingState {
  /** First readable revision, with its time. */
  readonly since: number;
  readonly sinceMs: number;
  /** Revision up to which all changes are recorded. */
  readonly recorded: number;
  readonly recordedMs: number;
}

export interface StoredState {
  readonly state: RecordingState;
  /** Revision of this value, for compare-and-set. */
  readonly version: number;
}

const CALL_LIMIT_MS = 10_000;

export async function readState(
  store: Pick<EtcdClient, "range">,
): Promise<StoredState | undefined> {
  const { kvs } = await store.range({ key: encodeUtf8(STATE_KEY) }, { timeoutMs: CALL_LIMIT_MS });
  const [kv] = kvs;
  if (!kv) return undefined;
  const state = JSON.parse(decodeUtf8(kv.value)) as RecordingState; // Written by `encodeState`.
  return { state, version: kv.modRevision };
}

export function encodeState(state: RecordingState): Uint8Array {
  return encodeUtf8(JSON.stringify(state));
}
