/**
 * Computes the ids of members and of the cluster by etcd's rule. Every member gets the same ids
 * from the same flags, also after a restart. A member's id is the first eight bytes of the SHA-1 of
 * its sorted peer URLs and the cluster token. The cluster's id follows from its members' ids in
 * ascending order. An https URL counts as http, so a cluster keeps its ids when it changes to TLS.
 */
import { createHash, randomBytes } from "node:crypto";
import type { StoreConfig } from "../config/store-config.ts";

export interface MemberIdentity {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export interface ClusterIdentity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** Sorted by id. */
  readonly members: readonly MemberIdentity[];
  /**
   * True if the ids come from the cluster's records. They can no longer be computed from the flags,
   * because the membership has changed.
   */
  readonly isSettled?: boolean;
}

/** `config` must have passed `checkStoreConfig`: the member's own name is among the initial members. */
export function deriveIdentity(config: StoreConfig): ClusterIdentity {
  const members = config.initialCluster
    .map(({ name, peerUrls }) => ({
      id: memberIdOf(peerUrls, config.initialClusterToken),
      name,
      peerUrls,
    }))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const self = members.find((member) => member.name === config.name);
  if (!self) {
    throw new Error(
      `Cannot identify member "${config.name}": the initial cluster has ` +
        `${members.map((member) => member.name).join(", ")}, expected its name among them`,
    );
  }
  return { clusterId: clusterIdOf(members), memberId: self.id, members };
}

function memberIdOf(peerUrls: readonly string[], token: string): bigint {
  const urls = peerUrls.map((url) => url.replace(/^https:/, "http:"));
  return hashToId(Buffer.from(urls.toSorted().join("") + token));
}

function clusterIdOf(members: readonly MemberIdentity[]): bigint {
  const bytes = Buffer.alloc(8 * members.length);
  members.forEach((member, i) => bytes.writeBigUInt64BE(member.id, 8 * i));
  return hashToId(bytes);
}

function hashToId(bytes: Buffer): bigint {
  return createHash("sha1").update(bytes).digest().readBigUInt64BE(0);
}

export function randomId(): bigint {
  return randomBytes(8).readBigUInt64BE();
}

/** Formats an id like etcd: hexadecimal without leading zeros. */
export function idText(id: bigint): string {
  return id.toString(16);
}
