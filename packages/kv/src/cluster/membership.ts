/**
 * The members of the cluster. The initial cluster defines the first members with their peer URLs.
 * After that, raft configuration changes define the members. Each change is applied here together
 * with its log entry. When a member starts, it publishes its name and client URLs through the log
 * (etcd: "publish"). So every member can tell clients about all others, including those that are
 * down.
 */
import { equalBytes } from "@sagong/base";
import { type ConfState, type Entry, readChange } from "@sagong/raft";
import type { Member } from "../gen/rpc.ts";
import { GroupRecord, MemberAttributes, MemberChange } from "../gen/store.ts";
import { type Backend, GROUP_KEY, SPACE_MEMBER } from "../mvcc/backend.ts";
import { decodeWithChecksum, sealValue } from "../mvcc/checksummed-value.ts";
import type { ClusterIdentity } from "./identity.ts";

export class Membership {
  readonly #identity: ClusterIdentity;
  readonly #backend: Pick<Backend, "put">;
  #attributes = new Map<bigint, MemberAttributes>();
  /** Undefined until the first membership change. */
  #group: GroupRecord | undefined;

  constructor(identity: ClusterIdentity, backend: Pick<Backend, "put">) {
    this.#identity = identity;
    this.#backend = backend;
  }

  /** Loads the records from the database before anything is applied. Ignores pairs that are not about members. */
  load(pairs: Iterable<readonly [key: Uint8Array, value: Uint8Array]>): void {
    for (const [key, value] of pairs) {
      if (key[0] !== SPACE_MEMBER) continue;
      if (equalBytes(key, GROUP_KEY)) {
        this.#group = readGroup(value);
        continue;
      }
      const attributes = decodeWithChecksum(
        [key, value],
        () => "a member's attributes",
        MemberAttributes,
      );
      this.#attributes.set(attributes.memberId, attributes);
    }
  }

  /** Applies a member's published attributes from the log. The caller commits the backend's batch. */
  apply(attributes: MemberAttributes): void {
    const { peerUrls } = this.#attributes.get(attributes.memberId) ?? attributes;
    this.#put({ ...attributes, peerUrls });
  }

  /** Applies a change of the raft group from the log. The caller commits the backend's batch. */
  applyChange(entry: Entry): MemberChange {
    const { confState, context } = readChange(entry);
    const change = MemberChange.decode(context);
    const { memberId, peerUrls } = change;
    const { voters, learners = [] } = confState;
    const removed = this.#group?.removed ?? [];
    const isMember = voters.includes(memberId) || learners.includes(memberId);
    this.#putGroup({
      voters,
      learners,
      removed: isMember ? removed : [...removed, memberId],
      leaving: isMember ? 0n : memberId,
    });
    if (peerUrls.length > 0) {
      const known = this.#attributes.get(memberId) ?? MemberAttributes.create({ memberId });
      this.#put({ ...known, peerUrls });
    }
    return change;
  }

  /**
   * Makes `memberId` the only member. This is an operator's command and has no log entry. The
   * caller commits the batch.
   */
  forceSingleMember(memberId: bigint): void {
    const lost = this.list().flatMap(({ id }) => (id === memberId ? [] : [id]));
    const removed = [...(this.#group?.removed ?? []), ...lost];
    this.#putGroup({ voters: [memberId], learners: [], removed, leaving: 0n });
  }

  /** Writes the members of a cluster that began elsewhere. The caller commits the batch. */
  restore(members: readonly Member[], removed: readonly bigint[]): void {
    const idsOf = (isLearner: boolean): bigint[] =>
      members.filter((member) => member.isLearner === isLearner).map(({ id }) => id);
    this.#putGroup({ voters: idsOf(false), learners: idsOf(true), removed, leaving: 0n });
    for (const { id, name, clientUrls, peerUrls } of members) {
      this.#put({ memberId: id, name, clientUrls, peerUrls });
    }
  }

  #putGroup(group: GroupRecord): void {
    this.#group = group;
    this.#backend.put(GROUP_KEY, sealValue(GROUP_KEY, GroupRecord.encode(group)));
  }

  #put(attributes: MemberAttributes): void {
    this.#attributes.set(attributes.memberId, attributes);
    const key = keyOf(attributes.memberId);
    this.#backend.put(key, sealValue(key, MemberAttributes.encode(attributes)));
  }

  /** Returns a membership without published attributes, to load a snapshot into. */
  createEmpty(): Membership {
    return new Membership(this.#identity, this.#backend);
  }

  /** Takes over the loaded content of `other`. */
  adopt(other: Membership): void {
    this.#attributes = other.#attributes;
    this.#group = other.#group;
  }

  /** The raft group after the last applied entry. */
  get confState(): ConfState {
    return this.#confStateOf(this.#group);
  }

  /** Returns the raft group of a snapshot. `record` is undefined if the snapshot has none. */
  confStateIn(record: Uint8Array | undefined): ConfState {
    return this.#confStateOf(record && readGroup(record));
  }

  #confStateOf(group: GroupRecord | undefined): ConfState {
    if (!group) return { voters: this.#identity.members.map(({ id }) => id) };
    return { voters: group.voters, learners: group.learners };
  }

  /** Sorted by id. As in etcd, a member that has never started has no client URLs. */
  list(): readonly Member[] {
    const { voters, learners = [] } = this.confState;
    const ids = [...voters, ...learners].toSorted((a, b) => (a < b ? -1 : 1));
    return ids.map((id) => {
      const configured = this.#identity.members.find((member) => member.id === id);
      const attributes = this.#attributes.get(id);
      const moved = attributes?.peerUrls ?? [];
      return {
        id,
        // An added member has no name until it has started.
        name: attributes?.name ?? configured?.name ?? "",
        peerUrls: moved.length > 0 ? moved : (configured?.peerUrls ?? []),
        clientUrls: attributes?.clientUrls ?? [],
        isLearner: learners.includes(id),
      };
    });
  }

  isLearner(id: bigint): boolean {
    return this.#group?.learners.includes(id) ?? false;
  }

  /** Whether the members differ from the initial cluster. */
  get hasChanged(): boolean {
    return this.#group !== undefined;
  }

  /** Whether the member was removed. A removed id is never used again. */
  isRemoved(id: bigint): boolean {
    return this.removed.includes(id);
  }

  /**
   * The member that was removed by the last change. The next change is proposed only after the
   * removal is committed, so it tells a majority about that commit. Until then, the remaining
   * members may need the removed member's vote (thesis §4.2.2).
   */
  get leaving(): bigint | undefined {
    return this.#group?.leaving || undefined;
  }

  /** Whether the member was removed and the others can elect a leader without it. */
  mayLeave(id: bigint): boolean {
    return this.isRemoved(id) && this.leaving !== id;
  }

  /** Ids of all removed members. */
  get removed(): readonly bigint[] {
    return this.#group?.removed ?? [];
  }

  /** Whether the member has ever taken part. Every member begins by publishing its client URLs. */
  hasPublished(id: bigint): boolean {
    return (this.#attributes.get(id)?.name ?? "") !== "";
  }

  /** Whether the cluster already knows these attributes. */
  hasAttributes({ memberId, name, clientUrls }: MemberAttributes): boolean {
    const known = this.#attributes.get(memberId);
    return known?.name === name && known.clientUrls.join(",") === clientUrls.join(",");
  }
}

function keyOf(memberId: bigint): Uint8Array {
  const key = new Uint8Array(9);
  key[0] = SPACE_MEMBER;
  new DataView(key.buffer).setBigUint64(1, memberId);
  return key;
}

function readGroup(value: Uint8Array): GroupRecord {
  return decodeWithChecksum([GROUP_KEY, value], () => "the group's record", GroupRecord);
}
