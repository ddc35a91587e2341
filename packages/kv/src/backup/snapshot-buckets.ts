/**
 * The state of the store at one moment as etcd's buckets. Everything small is copied at once,
 * between two batches of the log. Versions are read later at a pinned revision, while the member
 * continues to serve clients.
 *
 * The snapshot contains no alarms, because they depend on our disk. It also omits the cluster
 * version and the storage version. etcd then treats it as an etcd 3.5 file, which every later
 * release upgrades automatically.
 */
import { compareBytes, compareText, encodeUtf8 } from "@sagong/base";
import type { AuthStore } from "../auth/auth-store.ts";
import { idText } from "../cluster/identity.ts";
import type { Membership } from "../cluster/membership.ts";
import { StoreError } from "../errors/store-error.ts";
import { Role, User } from "../gen/auth.ts";
import type { Member } from "../gen/rpc.ts";
import { LeaseRecord } from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";
import { revisionBytes, encodeBucketEntry } from "../mvcc/etcd-key-bucket.ts";
import { visitRetainedVersions } from "../mvcc/kept-versions.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { END_OF_TURN, type Steps, type Wait } from "../mvcc/steps.ts";
import type { KvStateMachine } from "../state/kv-state-machine.ts";
import type { StepDriver } from "../state/step-driver.ts";
import type { BucketSource, Pair } from "./bolt/write-database.ts";
import { AUTH, BUCKET, META, numberBytes } from "./schema.ts";

export interface SnapshotState {
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly auth: AuthStore;
  readonly membership: Membership;
  readonly machine: Pick<KvStateMachine, "appliedIndex" | "appliedTerm">;
  readonly driver: StepDriver;
}

interface OpenSnapshot {
  readonly revision: number;
  readonly buckets: readonly BucketSource[];
  /** Releases the revision. Later reads are refused. */
  close(): void;
}

export function openSnapshot(state: SnapshotState): OpenSnapshot {
  const { store, lessor, auth, membership } = state;
  const { revision, compactRevision } = store;
  const { generation } = store.phase;
  let isClosed = false;
  const unpin = store.pin(compactRevision);
  const check = (): void => {
    if (isClosed) throw new StoreError("timeout");
    // A snapshot has replaced the content of the store, which may now have other revisions.
    if (store.phase.generation !== generation) throw new StoreError("leaderChanged");
  };
  const versions = (): AsyncIterable<readonly Pair[]> =>
    versionPairs(state, { revision, compactRevision }, check);
  const members = membership.list();
  const small: Record<string, readonly Pair[]> = {
    [BUCKET.alarm]: [],
    [BUCKET.auth]: [
      [encodeUtf8(AUTH.enabled), Uint8Array.of(auth.isEnabled ? 1 : 0)],
      [encodeUtf8(AUTH.revision), numberBytes(auth.revision)],
    ],
    [BUCKET.roles]: auth.roles().map((role) => [role.name, Role.encode(role)]),
    [BUCKET.users]: auth.users().map((user) => [user.name, User.encode(user)]),
    [BUCKET.cluster]: [],
    [BUCKET.lease]: lessor
      .all()
      .map(({ id, ttlSeconds: ttl }) => [
        numberBytes(id),
        LeaseRecord.encode(LeaseRecord.create({ id, ttl })),
      ]),
    [BUCKET.members]: members.map((member) => [
      encodeUtf8(idText(member.id)),
      encodeUtf8(memberJson(member)),
    ]),
    [BUCKET.removedMembers]: membership.removed.map((id) => [
      encodeUtf8(idText(id)),
      encodeUtf8("removed"),
    ]),
    [BUCKET.meta]: metaPairs(state, members),
  };
  const buckets = [
    { name: BUCKET.key, pairs: versions },
    ...Object.entries(small).map(([name, pairs]) => {
      const sorted = pairs.toSorted(([a], [b]) => compareBytes(a, b));
      return { name, pairs: () => [sorted] };
    }),
  ].toSorted((a, b) => compareText(a.name, b.name));
  return {
    revision,
    buckets,
    close: () => {
      if (!isClosed) unpin();
      isClosed = true;
    },
  };
}

async function* versionPairs(
  { store, driver }: SnapshotState,
  range: { readonly revision: number; readonly compactRevision: number },
  check: () => void,
): AsyncGenerator<readonly Pair[]> {
  const pairs: Pair[] = [];
  const steps = visitRetainedVersions(store, range, (version) => {
    pairs.push(encodeBucketEntry(version));
  });
  // One turn's versions per run, because the client sets the pace.
  function* readStep(): Steps<boolean, Wait> {
    for (let yielded: number | Wait = END_OF_TURN; ;) {
      yield yielded;
      check();
      const step = steps.next();
      if (step.done || step.value === END_OF_TURN) return step.done === true;
      yielded = step.value;
    }
  }
  while (!(await driver.run(readStep()))) yield pairs.splice(0);
  yield pairs;
}

function metaPairs({ store, machine }: SnapshotState, members: readonly Member[]): readonly Pair[] {
  const { compactRevision } = store;
  const ids = (isLearner: boolean): string =>
    members
      .filter((member) => member.isLearner === isLearner)
      .map(({ id }) => id)
      .join(",");
  const learners = ids(true) === "" ? "" : `"learners":[${ids(true)}],`;
  const confState = `{"voters":[${ids(false)}],${learners}"auto_leave":false}`;
  const compacted = revisionBytes({ main: compactRevision, sub: 0 });
  return [
    [encodeUtf8(META.confState), encodeUtf8(confState)],
    [encodeUtf8(META.index), numberBytes(machine.appliedIndex)],
    ...(compactRevision === 0
      ? []
      : [
          [encodeUtf8(META.finishedCompaction), compacted] as const,
          [encodeUtf8(META.scheduledCompaction), compacted] as const,
        ]),
    [encodeUtf8(META.term), numberBytes(machine.appliedTerm)],
  ];
}

/** Formats a member like etcd. Ids are 64-bit numbers, which `JSON.stringify` does not support. */
function memberJson({ id, name, peerUrls, clientUrls, isLearner }: Member): string {
  const rest = JSON.stringify({
    peerURLs: peerUrls,
    ...(isLearner ? { isLearner } : {}),
    ...(name === "" ? {} : { name }),
    ...(clientUrls.length === 0 ? {} : { clientURLs: clientUrls }),
  });
  return `{"id":${id},${rest.slice(1)}`;
}
