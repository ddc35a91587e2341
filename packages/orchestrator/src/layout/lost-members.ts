/**
 * Detects store members whose folder is missing or empty although the cluster has already run. Such
 * a member must not start: it would come back without its data, and a store with a single member
 * would silently be empty. The folder's record says whether the cluster has run.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readRecord, recordPath } from "./cluster-record.ts";

export interface ClusterFolder {
  readonly dataDir: string;
  /** Number of store members. */
  readonly members: number;
}

/** A member's write-ahead log, which is created at the member's first start. */
const LOG = join("member", "log");

function memberNamesOf(dataDir: string): readonly string[] {
  const members = readRecord(dataDir)?.members ?? 0;
  return Array.from({ length: members }, (_, i) => `store-${i + 1}`);
}

/** Whether every member has had data in the folder. */
export function hasRun(dataDir: string): boolean {
  const record = readRecord(dataDir);
  return record !== undefined && (record.hasRun ?? hasLogs(dataDir));
}

/** Names of the members without data; empty if the cluster has not run yet. */
export function findMembersWithoutData(dataDir: string): readonly string[] {
  if (!hasRun(dataDir)) return [];
  return memberNamesOf(dataDir).filter(
    (name) => !existsSync(join(dataDir, name, LOG)) || !existsSync(identityPathOf(dataDir, name)),
  );
}

/**
 * Restores the identity files of lost members, so that the other members recognize them. Members
 * keep their ids from the first start, even if the ports have changed since. Any remaining member's
 * identity file lists these ids (kv/src/cluster/data-dir.ts).
 */
export function restoreIdentities(dataDir: string, lost: readonly string[]): void {
  const survivor = memberNamesOf(dataDir).find((name) => !lost.includes(name)) ?? "";
  const text = readFileSync(identityPathOf(dataDir, survivor), "utf8");
  for (const name of lost) {
    const record = identityFrom(text, name);
    if (record === undefined) continue; // The member itself reports that it is not part of the cluster.
    mkdirSync(join(dataDir, name, "member"), { recursive: true, mode: 0o700 });
    writeFileSync(identityPathOf(dataDir, name), record, { mode: 0o600 });
  }
}

function identityFrom(survivorIdentity: string, name: string): string | undefined {
  const value: unknown = JSON.parse(survivorIdentity);
  if (typeof value !== "object" || value === null) return undefined;
  if (!("members" in value) || !Array.isArray(value.members)) return undefined;
  const members: readonly { readonly name?: unknown; readonly id?: unknown }[] = value.members;
  const self = members.find((member) => member.name === name);
  // Do not copy the rejoin point: it applies only to the member whose file was read.
  return self && JSON.stringify({ ...value, memberId: self.id, rejoinPoint: undefined });
}

function identityPathOf(dataDir: string, name: string): string {
  return join(dataDir, name, "member", "identity.json");
}

/**
 * Whether any member has ever written a log. Needed for version 0.1.0 records, which do not say
 * whether the cluster has run.
 */
function hasLogs(dataDir: string): boolean {
  const folder = join(dataDir, "log");
  if (!existsSync(folder)) return false;
  return readdirSync(folder).some(
    (name) => /^(?:store-\d|sagong)/.test(name) && statSync(join(folder, name)).size > 0,
  );
}

/**
 * Returns why a component in a running cluster must not restart with the remaining data. Returns
 * undefined if a restart is safe.
 */
export function whyRestartUnsafe(place: ClusterFolder, part: string): string | undefined {
  if (isClusterDataLost(place)) return `the data in ${place.dataDir} was removed`;
  return findMembersWithoutData(place.dataDir).includes(part)
    ? describeLoss(place, [part])
    : undefined;
}

/**
 * Whether the whole folder was removed, or a majority of members lost their data, while the cluster
 * was running.
 */
export function isClusterDataLost({ dataDir, members }: ClusterFolder): boolean {
  return !existsSync(recordPath(dataDir)) || findMembersWithoutData(dataDir).length > members / 2;
}

/** A sentence that says which data is lost and what the user can do. */
export function describeLoss({ dataDir, members }: ClusterFolder, lost: readonly string[]): string {
  const what = `the data of ${lost.join(", ")} in ${dataDir} is missing: its folder was deleted or emptied`;
  const machine = readRecord(dataDir)?.machine?.name;
  if (machine !== undefined) {
    return `${what}; restore it, or copy it from the other machines: run \`sagong node remove ${machine}\` on one of them, move ${dataDir} aside here, and join again. That folder may have the only copy of its volumes`;
  }
  return lost.length < members / 2
    ? `${what}; restore it, or start once with --refill-members to copy it from the other members`
    : `${what}; restore it, or move ${dataDir} aside to create a new cluster`;
}
