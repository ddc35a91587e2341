/**
 * Administration of a store: members, disk space, backups and users. A call about a single member
 * goes to the endpoint that the client currently uses. To choose the member, connect to its
 * endpoint only.
 */
import {
  AlarmAction,
  AlarmType,
  ClusterService,
  MaintenanceService,
  type Member as EtcdMember,
  type EtcdClient,
} from "../../client/index.ts";
import type { CallOptions } from "../call-options.ts";
import { StoreUsers, type Users } from "./users.ts";

/** A member of the store. */
export interface Member {
  readonly id: bigint;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** URLs at which clients reach the member. */
  readonly clientUrls: readonly string[];
  /** Whether the member replicates the data without a vote. */
  readonly isLearner: boolean;
}

/** Status of one member. */
export interface MemberStatus {
  readonly id: bigint;
  readonly isLeader: boolean;
  /** Undefined if there is no leader. */
  readonly leader: bigint | undefined;
  readonly isLearner: boolean;
  /** Version of etcd's API. */
  readonly version: string;
  /** Sagong's version and commit, such as `1.2.3+5074c7942`. Undefined for etcd and for Sagong 0.1.0. */
  readonly sagongVersion?: string | undefined;
  readonly revision: number;
  readonly term: number;
  /** `size` is the database's total size in bytes. `sizeInUse` is the part that holds data. */
  readonly size: number;
  readonly sizeInUse: number;
  /** Problems of the member, in etcd's words. */
  readonly errors: readonly string[];
}

/** A problem that an operator must solve: the disk quota is used up, or the members' data differ. */
export interface Alarm {
  readonly member: bigint;
  readonly type: "nospace" | "corrupt";
}

/** Administration calls, available as `store.admin`. */
export interface StoreAdmin {
  readonly users: Users;
  /** Status of the member that the client currently uses. */
  status(options?: CallOptions): Promise<MemberStatus>;
  members(options?: CallOptions): Promise<readonly Member[]>;
  /**
   * Adds a member to the cluster. Start the member afterwards, with the initial cluster settings
   * that `sagong store` or etcd require.
   */
  addMember(
    peerUrls: readonly string[],
    options?: CallOptions & { readonly learner?: boolean | undefined },
  ): Promise<Member>;
  /** Promotes a learner to a voting member. */
  promoteMember(id: bigint, options?: CallOptions): Promise<void>;
  /** Changes the peer URLs of a member. */
  moveMember(id: bigint, peerUrls: readonly string[], options?: CallOptions): Promise<void>;
  removeMember(id: bigint, options?: CallOptions): Promise<void>;
  /** Transfers leadership to another member. The client must be connected to the leader. */
  moveLeader(id: bigint, options?: CallOptions): Promise<void>;
  alarms(options?: CallOptions): Promise<readonly Alarm[]>;
  /** Clears all alarms. Solve their causes first. */
  disarm(options?: CallOptions): Promise<void>;
  /** Releases one member's free database space to the file system. An etcd member does not answer meanwhile. */
  defragment(options?: CallOptions): Promise<void>;
  /**
   * A backup of the whole store as a stream of one file: `pipeline(store.admin.snapshot(),
   * createWriteStream("backup.db", { mode: 0o600 }))`. Restore it with `sagong kv snapshot restore` or etcd's tools.
   */
  snapshot(options?: CallOptions): AsyncIterable<Uint8Array>;
}

const ALARM_TYPES: ReadonlyMap<number, Alarm["type"]> = new Map([
  [AlarmType.NOSPACE, "nospace"],
  [AlarmType.CORRUPT, "corrupt"],
]);

export class EtcdAdmin implements StoreAdmin {
  readonly users: Users;
  readonly #client: EtcdClient;

  constructor(client: EtcdClient) {
    this.#client = client;
    this.users = new StoreUsers(client);
  }

  async status(options?: CallOptions): Promise<MemberStatus> {
    const status = await this.#client.status(options);
    const { header, leader, version, isLearner, errors } = status;
    const id = header?.memberId ?? 0n;
    return {
      id,
      isLeader: leader === id,
      leader: leader === 0n ? undefined : leader,
      isLearner,
      version,
      sagongVersion: status.sagongVersion || undefined,
      revision: header?.revision ?? 0,
      term: status.raftTerm,
      size: status.dbSize,
      sizeInUse: status.dbSizeInUse,
      errors,
    };
  }

  async members(options?: CallOptions): Promise<readonly Member[]> {
    return (await this.#client.memberList(options)).members.map(memberOf);
  }

  async addMember(
    peerUrls: readonly string[],
    options: CallOptions & { readonly learner?: boolean | undefined } = {},
  ): Promise<Member> {
    const { memberAdd } = ClusterService.methods;
    const { member } = await this.#client.call(
      memberAdd,
      { peerUrls, isLearner: options.learner ?? false },
      options,
    );
    if (!member)
      throw new Error("Cannot say which member was added: the store has not answered it");
    return memberOf(member);
  }

  async promoteMember(id: bigint, options?: CallOptions): Promise<void> {
    const { memberPromote } = ClusterService.methods;
    await this.#client.call(memberPromote, { id }, options);
  }

  async moveMember(id: bigint, peerUrls: readonly string[], options?: CallOptions): Promise<void> {
    await this.#client.call(ClusterService.methods.memberUpdate, { id, peerUrls }, options);
  }

  async removeMember(id: bigint, options?: CallOptions): Promise<void> {
    const { memberRemove } = ClusterService.methods;
    await this.#client.call(memberRemove, { id }, options);
  }

  async moveLeader(id: bigint, options?: CallOptions): Promise<void> {
    const { moveLeader } = MaintenanceService.methods;
    await this.#client.call(moveLeader, { targetId: id }, options);
  }

  async alarms(options?: CallOptions): Promise<readonly Alarm[]> {
    const { alarms } = await this.#client.alarms(options);
    return alarms.flatMap(({ memberId: member, alarm }) => {
      const type = ALARM_TYPES.get(alarm);
      return type ? [{ member, type }] : [];
    });
  }

  async disarm(options?: CallOptions): Promise<void> {
    const { alarms } = await this.#client.alarms(options);
    const action = AlarmAction.DEACTIVATE;
    for (const { memberId, alarm } of alarms) {
      await this.#client.call(
        MaintenanceService.methods.alarm,
        { action, memberId, alarm },
        options,
      );
    }
  }

  async defragment(options?: CallOptions): Promise<void> {
    const { defragment } = MaintenanceService.methods;
    await this.#client.call(defragment, {}, options);
  }

  async *snapshot(options?: CallOptions): AsyncGenerator<Uint8Array> {
    for await (const { blob } of this.#client.snapshot(options)) yield blob;
  }
}

function memberOf({ id, name, peerUrls, clientUrls, isLearner }: EtcdMember): Member {
  return { id, name, peerUrls, clientUrls, isLearner };
}
