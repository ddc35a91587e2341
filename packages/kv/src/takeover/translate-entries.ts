/**
 * Turns the entries that etcd's database lacks into entries of our log, with the same indexes and
 * terms. Each has the effect that it has in etcd.
 *
 * One member may find an entry in its database, as etcd applied it, while another applies it
 * itself. So an entry is refused if we might apply it differently than some release of etcd.
 */
import { encodeProposals, type Entry } from "@sagong/raft";
import type { StoreContents } from "../backup/snapshot-contents.ts";
import { type InternalRequest, LeaseRevocation, RequestBatch, Requester } from "../gen/store.ts";
import { type EtcdCommand, NOTHING, type Write } from "./etcd-command.ts";
import type { EtcdEntry } from "./etcd-log.ts";
import { EtcdRights, putsOf } from "./etcd-rights.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";

export interface TranslationOptions {
  readonly contents: StoreContents;
  /** The members whose alarm NOSPACE is on in the database. */
  readonly fullMembers: readonly bigint[];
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
  const findEffect = createEffectFinder(options);
  return entries.map(({ index, term, command }) => {
    const effect = findEffect(command);
    if (effect.kind === "other") {
      throw new TakeoverRefusal(
        `etcd's database lacks entry ${index} of its log, which is ${effect.what}`,
      );
    }
    const request = toRequest(effect, options);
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
        requester: ALLOWED, // `EtcdRights` has found that every release allows it.
        request: { kind: "leaseRevoke", value: LeaseRevocation.create(write.value) },
      };
    case "compact":
      return { requester: ALLOWED, request: write };
    default:
      return { requester, request: write };
  }
}

/**
 * Returns a function that replaces a command by `NOTHING` if a full etcd refuses it, and by the kind
 * "other" if only etcd can apply it. Call it in log order.
 */
function createEffectFinder({
  contents,
  fullMembers,
  mayRepeat,
}: TranslationOptions): (command: EtcdCommand) => EtcdCommand {
  const rights = new EtcdRights(contents);
  const storedLeases = new Set(contents.leases().map(({ id }) => id));
  const full = new Set(fullMembers);
  let hasTakenSpace = false;
  return (command) => {
    if (command.kind === "members") return doubt("a change of members");
    if (command.kind === "space") {
      if (command.isFull) full.add(command.memberId);
      else full.delete(command.memberId);
      // If the database holds this entry, the alarm may have been on during those writes.
      const isUnclear = mayRepeat && hasTakenSpace && !command.isFull;
      return isUnclear
        ? doubt("the end of an alarm that may have refused earlier writes")
        : NOTHING;
    }
    if (command.kind !== "write") return command;
    const { write, requester } = command;
    const isFull = full.size > 0;
    const takesSpace = write.kind === "leaseGrant" || putsOf(write).length > 0;
    // If the database holds this entry, it may come from before the alarm. It then changed no key.
    const isGranted = mayRepeat && write.kind === "leaseGrant" && storedLeases.has(write.value.id);
    if (isFull && takesSpace && !isGranted) {
      // Only later releases count the puts of nested transactions.
      return hasOnlyNestedPuts(write) ? doubt("a nested transaction during an alarm") : NOTHING;
    }
    if (rights.isDoubtful(write, requester, { isFull })) {
      return doubt("a request whose permissions depend on etcd's release");
    }
    // A put that failed for lack of the lease would now find it in the database.
    if (mayRepeat && write.kind === "leaseGrant" && rights.isLeaseUsed(write.value.id)) {
      return doubt("the grant of a lease that an earlier entry uses");
    }
    hasTakenSpace ||= takesSpace && !isGranted;
    rights.recordLeases(write);
    return command;
  };
}

function doubt(what: string): EtcdCommand {
  return { kind: "other", what };
}

function hasOnlyNestedPuts(write: Write): boolean {
  if (write.kind !== "txn") return false;
  const { success, failure } = write.value;
  return ![...success, ...failure].some(({ request }) => request?.kind === "requestPut");
}
