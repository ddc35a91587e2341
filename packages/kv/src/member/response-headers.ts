/** Builds response headers, with the revision and term at the time of the response. */
import type { RaftNode } from "@sagong/raft";
import type { ApplyResponse, ApplyResult } from "../apply/applier.ts";
import type { ResponseHeader } from "../gen/rpc.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";

/** `revision` defaults to the store's current revision. */
export type HeaderFactory = (revision?: number) => ResponseHeader;

export function createHeaderFactory(parts: {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly store: Pick<MvccStore, "revision">;
  readonly raft: Pick<RaftNode, "status">;
}): HeaderFactory {
  const { clusterId, memberId, store, raft } = parts;
  return (revision = store.revision) => ({
    clusterId,
    memberId,
    revision,
    raftTerm: raft.status().term,
  });
}

/** Returns the response to a request that was applied. Throws the error if it was refused. */
export function responseOf(result: ApplyResult, header: HeaderFactory): ApplyResponse {
  if ("error" in result) throw result.error;
  // The applier has created the response only for this answer, and left the header empty.
  const response = result.response as {
    -readonly [Name in keyof ApplyResponse]: ApplyResponse[Name];
  };
  response.header = header(result.revision);
  return response;
}
