/** Lets tests of `checkLinearizable()` write histories as rows and list their violations. */
import type {
  History,
  KvPair,
  KvRequest,
  KvResponse,
  Operation,
  Outcome,
  RangeAnswer,
  WatchEvent,
} from "../history/history.ts";
import { checkLinearizable } from "./linearizability.ts";

/** Operations in the order of their calls, each `[called, returned, request, response]`. */
export type Row = readonly [number, number | undefined, KvRequest, KvResponse | Outcome];

const operation = ([calledAt, returnedAt, request, result]: Row): Operation => ({
  client: "c",
  member: "m1",
  calledAt,
  calledMs: calledAt,
  returnedAt,
  returnedMs: returnedAt,
  request,
  outcome: "revision" in result ? { kind: "answered", response: result } : result,
});
export const history = (...rows: readonly Row[]): History => ({
  operations: rows.map(operation),
  watches: [],
  leases: [],
});
export const put = (key: string, value: string, lease?: string): KvRequest & { kind: "put" } => ({
  kind: "put",
  key,
  value,
  ...(lease !== undefined && { lease }),
});
export const get = (key: string, revision?: number): KvRequest & { kind: "range" } => ({
  kind: "range",
  key,
  ...(revision !== undefined && { revision }),
});
export const pair = (
  key: string,
  value: string,
  revisions: readonly [number, number, number],
): KvPair => ({
  key,
  value,
  createRevision: revisions[0],
  modRevision: revisions[1],
  version: revisions[2],
});
export const rangeAnswer = (revision: number, ...kvs: readonly KvPair[]): RangeAnswer => ({
  kind: "range",
  revision,
  kvs,
  count: kvs.length,
  more: false,
});
export const putAnswer = (revision: number): KvResponse => ({ kind: "put", revision });
export const compact = (revision: number): KvRequest => ({ kind: "compact", revision });
export const compactAnswer = (revision: number): KvResponse => ({ kind: "compact", revision });
export const unknown: Outcome = { kind: "unknown", error: "lost" };
const refusedAs = (text: string): Outcome => ({
  kind: "refused",
  error: `etcdserver: mvcc: required revision ${text}`,
});
export const asCompacted: Outcome = refusedAs("has been compacted");
export const asFuture: Outcome = refusedAs("is a future revision");
/** The violations of linearizability as text. */
export const violationsOf = (
  of: History,
  events?: ReadonlyMap<number, readonly WatchEvent[]>,
): readonly string[] =>
  checkLinearizable(of, events ? { events } : {}).map(
    ({ guarantee, text }) => `${guarantee}: ${text}`,
  );
