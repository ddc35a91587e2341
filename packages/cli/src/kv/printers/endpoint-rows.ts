/** Members, endpoints and snapshots as rows of text, shared by `-w simple` and `-w table`. */
import { humanBytes } from "@sagong/base";
import type { SnapshotStatus } from "@sagong/kv/backup";
import type { Member } from "@sagong/kv/client";
import { unpaddedHex } from "../text/integer.ts";
import { timestampText } from "../text/period.ts";
import type { EndpointHash, EndpointStatus, Results } from "./results.ts";

/** Columns: id, status, name, peer URLs, client URLs, is learner. */
export function memberRow(member: Member): readonly string[] {
  return [
    unpaddedHex(member.id),
    // A member publishes its name when it starts.
    member.name === "" ? "unstarted" : "started",
    member.name,
    member.peerUrls.join(","),
    member.clientUrls.join(","),
    String(member.isLearner),
  ];
}

/** Columns: endpoint, id, version, size, is leader, is learner, raft term, index, applied index, errors. */
export function statusRow({ endpoint, status }: EndpointStatus): readonly string[] {
  const memberId = status.header?.memberId ?? 0n;
  return [
    endpoint,
    unpaddedHex(memberId),
    status.version,
    humanBytes(status.dbSize),
    String(status.leader === memberId),
    String(status.isLearner),
    String(status.raftTerm),
    String(status.raftIndex),
    String(status.raftAppliedIndex),
    status.errors.join(", "),
  ];
}

export function hashRow({ endpoint, response }: EndpointHash): readonly string[] {
  return [endpoint, String(response.hash), String(response.hashRevision)];
}

/** Columns: hash, revision, number of pairs, size. */
export function snapshotRow(status: SnapshotStatus): readonly string[] {
  const { hash, revision, totalKeys, sizeBytes } = status;
  return [hash.toString(16), String(revision), String(totalKeys), humanBytes(sizeBytes)];
}

export function periodRow(period: Results["backup status"]["periods"][number]): readonly string[] {
  const { fromMs, toMs, fromRevision, toRevision } = period;
  return [timestampText(fromMs), timestampText(toMs), String(fromRevision), String(toRevision)];
}
