/**
 * Turns the entries that etcd's database lacks into entries of our log, with the same indexes and
 * terms. Each becomes the same bytes on every member.
 *
 * One member may find an entry in its database, as etcd applied it, while another applies it
 * itself. So an entry is refused if we might apply it differently than some release of etcd.
 */
import { decodeUtf8 } from "@sagong/base";
import { encodeProposals, type Entry } from "@sagong/raft";
import { ROOT } from "../auth/auth-store.js";
import type { StoreContents } from "../backup/snapshot-contents.js";
import type { RequestOp } from "../gen/rpc.js";
import { type InternalRequest, LeaseRevocation, RequestBatch, Requester } from "../gen/store.js";
import type { EtcdCommand, Write } from "./etcd-command.js";
import type { EtcdEntry } from "./etcd-log.js";
import { TakeoverRefusal } from "./takeover-refusal.js";

export interface TranslationOptions {
  readonly contents: Pick<StoreContents, "authState" | "users">;
  readonly hasAlarm: boolean;
  /** Whether the database may already hold later entries that changed no key, as in etcd 3.4. */
  readonly mayRepeat: boolean;
  readonly minTtlSeconds: number;
}

/** etcd checks the rights for some requests only before they enter its log. */
const ALLOWED = Requester.create({ isMember: true });

/** Throws `TakeoverRefusal`. */
export function translateEntries(
  entries: readonly EtcdEntry[],
  options: TranslationOptions,
): Entry[] {
  const findDoubt = createDoubtFinder(options);
  return entries.map(({ index, term, command }) => {
    const doubt = findDoubt(command);
    if (doubt !== undefined) {
      throw new TakeoverRefusal(
        `etcd's database lacks entry ${index} of its log, which is ${doubt}`,
      );
    }
    const request = toRequest(command, options);
    const batches = request ? [RequestBatch.create({ requests: [request] })] : [];
    const data = encodeProposals(batches.map((batch) => RequestBatch.encode(batch)));
    return { index, term, kind: "normal", data };
  });
}

function toRequest(
  command: EtcdCommand,
  { minTtlSeconds }: TranslationOptions,
): InternalRequest | undefined {
  if (command.kind === "publish") {
    return { requester: ALLOWED, request: { kind: "memberAttributes", value: command.attributes } };
  }
  if (command.kind !== "write") return undefined;
  const { write, requester } = command;
  switch (write.kind) {
    case "leaseGrant": {
      // etcd raises a short TTL when it applies the entry. We do so before we propose it.
      const value = { ...write.value, ttl: Math.max(write.value.ttl, minTtlSeconds) };
      return { requester: ALLOWED, request: { kind: "leaseGrant", value } };
    }
    case "leaseRevoke":
      return {
        requester,
        request: { kind: "leaseRevoke", value: LeaseRevocation.create(write.value) },
      };
    case "compact":
      return { requester: ALLOWED, request: write };
    default:
      return { requester, request: write };
  }
}

/** Returns a function that describes a command if only etcd can apply it. Call it in log order. */
function createDoubtFinder({
  contents,
  hasAlarm,
  mayRepeat,
}: TranslationOptions): (command: EtcdCommand) => string | undefined {
  const hasAuth = contents.authState()?.enabled ?? false;
  const admins = contents.users().filter(({ roles }) => roles.includes(ROOT));
  const adminNames = new Set(admins.map(({ name }) => decodeUtf8(name)));
  const usedLeases = new Set<bigint>();
  return (command) => {
    if (command.kind === "other") return command.what;
    if (command.kind === "members") return "a change of members";
    if (command.kind !== "write") return undefined;
    const { write, requester } = command;
    if (hasAlarm) return "a write during an alarm";
    if (hasAuth && !adminNames.has(requester.user) && rightsDifferByRelease(write, requester)) {
      return "a request whose permissions depend on etcd's release";
    }
    // A put that failed for lack of the lease would now find it in the database.
    if (mayRepeat && write.kind === "leaseGrant" && usedLeases.has(write.value.id)) {
      return "the grant of a lease that an earlier entry uses";
    }
    if (write.kind === "put") usedLeases.add(write.value.lease);
    if (write.kind !== "txn") return undefined;
    for (const id of leasesOf([...write.value.success, ...write.value.failure])) usedLeases.add(id);
    return undefined;
  };
}

/** Earlier releases of etcd check fewer parts of a transaction, and let anybody revoke an empty lease. */
function rightsDifferByRelease(write: Write, { user }: Requester): boolean {
  if (write.kind === "leaseRevoke") return user === "";
  if (write.kind !== "txn") return false;
  return [...write.value.success, ...write.value.failure].some(
    ({ request }) =>
      request?.kind === "requestTxn" ||
      (request?.kind === "requestPut" && (request.value.prevKv || request.value.lease !== 0n)),
  );
}

function leasesOf(ops: readonly RequestOp[]): bigint[] {
  return ops.flatMap(({ request }) => {
    if (request?.kind === "requestPut") return [request.value.lease];
    if (request?.kind !== "requestTxn") return [];
    return leasesOf([...request.value.success, ...request.value.failure]);
  });
}
