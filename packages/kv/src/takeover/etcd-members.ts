/**
 * The members of an etcd cluster, from its last Raft snapshot and the log entries after it. The
 * database cannot tell them: before etcd 3.6, it keeps former members, for example after a restore.
 */
import { Member } from "../gen/rpc.ts";
import type { MemberAttributes } from "../gen/store.ts";
import type { ConfChange, RaftSnapshot } from "../gen/takeover.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";

export const CHANGE = { add: 0, remove: 1, update: 2, addLearner: 3 } as const;

interface V2Node {
  readonly Value?: string;
  readonly Children?: Readonly<Record<string, V2Node>> | null;
}

interface MemberJson {
  readonly name?: string;
  readonly peerURLs?: readonly string[] | null;
  readonly clientURLs?: readonly string[] | null;
  readonly isLearner?: boolean;
  readonly isPromote?: boolean;
}

export class EtcdMembers {
  readonly removed: bigint[] = [];
  /** Whether the snapshot holds keys of the v2 API. */
  readonly hasV2Keys: boolean;
  readonly #members = new Map<bigint, Member>();
  readonly #everAdded: ReadonlySet<bigint>;

  /** `everAdded` has the ids of the current and former members in etcd's database. */
  constructor(snapshot: RaftSnapshot | undefined, everAdded: ReadonlySet<bigint>) {
    this.#everAdded = everAdded;
    // The snapshot has a checksum, so this is the text that etcd wrote.
    const { Root: root } = JSON.parse(snapshot?.v2Store || "{}") as { readonly Root?: V2Node };
    const cluster = root?.Children?.["0"]?.Children;
    this.hasV2Keys = Object.keys(root?.Children?.["1"]?.Children ?? {}).length > 0;
    for (const id of Object.keys(cluster?.["removed_members"]?.Children ?? {})) {
      this.removed.push(BigInt(`0x${id}`));
    }
    const { voters = [], learners = [] } = snapshot?.position?.group ?? {};
    for (const id of [...voters, ...learners]) {
      const parts = cluster?.["members"]?.Children?.[id.toString(16)]?.Children;
      const { peerUrls } = parseMemberJson(parts?.["raftAttributes"]?.Value);
      if (peerUrls.length === 0) {
        throw new TakeoverRefusal(`etcd's snapshot has no URL of member ${id.toString(16)}`);
      }
      const published = parseMemberJson(parts?.["attributes"]?.Value);
      const isLearner = learners.includes(id);
      this.#members.set(id, Member.create({ ...published, id, peerUrls, isLearner }));
    }
  }

  /** Sorted by id. */
  list(): readonly Member[] {
    return [...this.#members.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
  }

  publish({ memberId, name, clientUrls }: MemberAttributes): void {
    const known = this.#members.get(memberId);
    if (known) this.#members.set(memberId, { ...known, name, clientUrls });
  }

  /** Ignores the changes that etcd refuses when it applies them. */
  change({ type, memberId: id, context }: ConfChange): void {
    const known = this.#members.get(id);
    if (type === CHANGE.remove) {
      if (this.#members.delete(id)) this.removed.push(id);
      return;
    }
    const { isPromote, ...given } = parseMemberJson(context);
    const { peerUrls } = given;
    const others = this.list().filter((member) => member.id !== id);
    const isUrlTaken = others.some((other) => other.peerUrls.some((url) => peerUrls.includes(url)));
    if (isPromote) {
      if (known) this.#members.set(id, { ...known, isLearner: false });
    } else if (type === CHANGE.update) {
      if (known && !isUrlTaken) this.#members.set(id, { ...known, peerUrls });
    } else if (!known && !isUrlTaken && !this.removed.includes(id)) {
      // A flag of etcd limits the learners. Only the database shows whether this one was accepted.
      const isFurtherLearner = given.isLearner && others.some(({ isLearner }) => isLearner);
      if (isFurtherLearner && !this.#everAdded.has(id)) return;
      this.#members.set(id, Member.create({ ...given, id }));
    }
  }
}

/** Reads all or some fields of a member. The id is left out, because it does not fit a number. */
export function parseMemberJson(text = "{}"): Omit<Member, "id"> & { readonly isPromote: boolean } {
  const json = JSON.parse(text) as MemberJson; // Both the log and the snapshot have checksums.
  return {
    name: json.name ?? "",
    peerUrls: json.peerURLs ?? [],
    clientUrls: json.clientURLs ?? [],
    isLearner: json.isLearner ?? false,
    isPromote: json.isPromote ?? false,
  };
}
