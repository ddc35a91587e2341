/**
 * Reads everything that clients can read from a server, in the common names of the program. Two
 * servers with the same state give equal results, and so does one server before and after a rebuild.
 */
import type { Event, KeyValue } from "@sagong/kv/client";
import {
  AuthService,
  KvService,
  LeaseService,
  MaintenanceService,
  WatchCreateRequest,
} from "@sagong/kv/testing";
import { EVERYTHING, type OracleServer, ROOT, normalizeResponse } from "./server.ts";

export interface ReadableState {
  readonly revision: number;
  readonly compactRevision: number;
  /** All pairs at each revision. */
  readonly pairsAt: Readonly<Record<number, readonly WithNames<KeyValue>[]>>;
  /** The hash at each revision after the compacted one. */
  readonly hashAt: Readonly<Record<number, number>>;
  /** The events of a watch of all keys from the compacted revision, with previous pairs. */
  readonly events: readonly NamedEvent[];
  readonly leases: Readonly<Record<string, ReadableLease>>;
  readonly users: Readonly<Record<string, readonly string[]>>;
  readonly roles: Readonly<Record<string, unknown>>;
  readonly isAuthEnabled: boolean;
}

export interface ReadableLease {
  readonly grantedTtl: number;
  readonly keys: readonly string[];
}

/** A message after `Names.fromServer`, which turns bytes into text. */
type WithNames<Message> = {
  readonly [Field in keyof Message]: Message[Field] extends Uint8Array ? string : Message[Field];
};
type NamedEvent = Pick<Event, "type"> & {
  readonly kv: WithNames<KeyValue>;
  readonly prevKv: WithNames<KeyValue> | undefined;
};

export interface StateReadOptions {
  /** Number of latest revisions to read. Default: all that are not compacted. */
  readonly revisionsMax?: number;
  /** Revisions of the program whose hashes are not read. Default: none. */
  readonly withoutHash?: ReadonlySet<number>;
  /** The events to read. etcd 3.4 may have none at the compacted revision. */
  readonly events: "all" | "after the compaction" | "none";
}

export async function readState(
  server: OracleServer,
  extent: StateReadOptions,
): Promise<ReadableState> {
  const { names } = server;
  const { hashKv } = MaintenanceService.methods;
  const { header, compactRevision } = await server.callAsRoot(hashKv, {});
  const last = header?.revision ?? 0;
  const first = Math.max(compactRevision, last + 1 - (extent.revisionsMax ?? Infinity));
  const revisions = Array.from({ length: last + 1 - first }, (_, i) => first + i);
  const atEach = async <T>(
    some: readonly number[],
    read: (revision: number) => Promise<T>,
  ): Promise<Record<number, T>> =>
    Object.fromEntries(
      await Promise.all(some.map(async (at) => [names.revisionOf(at), await read(at)] as const)),
    );
  const eventsFrom = {
    all: compactRevision,
    "after the compaction": compactRevision + 1,
    none: Infinity,
  };
  const [pairsAt, hashAt, events, leases, auth] = await Promise.all([
    atEach(revisions, async (revision) => {
      const { kvs } = await server.callAsRoot(KvService.methods.range, { ...EVERYTHING, revision });
      return names.fromServer(kvs) as readonly WithNames<KeyValue>[];
    }),
    atEach(
      revisions.filter(
        (at) => at > compactRevision && !extent.withoutHash?.has(names.revisionOf(at)),
      ),
      async (revision) => (await server.callAsRoot(hashKv, { revision })).hash,
    ),
    readEvents(server, eventsFrom[extent.events], last),
    readLeases(server),
    readAuth(server),
  ]);
  const range = {
    revision: names.revisionOf(last),
    compactRevision: names.revisionOf(compactRevision),
  };
  return { ...range, pairsAt, hashAt, events, leases, ...auth };
}

/**
 * The part of a state that must stay readable after a compaction. Hashes are excluded, because they
 * change.
 */
export function afterCompaction(state: ReadableState, compactRevision: number): ReadableState {
  const pairs = Object.entries(state.pairsAt).filter(([at]) => Number(at) >= compactRevision);
  const events = state.events
    .filter(({ kv }) => kv.modRevision >= compactRevision)
    .map((event) =>
      event.kv.modRevision === compactRevision ? { ...event, prevKv: undefined } : event,
    );
  return { ...state, compactRevision, pairsAt: Object.fromEntries(pairs), hashAt: {}, events };
}

async function readEvents(
  server: OracleServer,
  startRevision: number,
  last: number,
): Promise<readonly NamedEvent[]> {
  if (startRevision > last) return [];
  const stream = await server.openStream(ROOT);
  try {
    await stream.create(WatchCreateRequest.create({ ...EVERYTHING, startRevision, prevKv: true }));
    await stream.waitForRevision(last);
    const events = stream.takeEvents().flatMap((watch) => watch.events);
    return server.names.fromServer(events) as readonly NamedEvent[];
  } finally {
    stream.close();
  }
}

async function readLeases(server: OracleServer): Promise<ReadableState["leases"]> {
  const { leaseLeases, leaseTimeToLive } = LeaseService.methods;
  const { leases } = await server.callAsRoot(leaseLeases, {});
  const entries = leases.map(async ({ id }) => {
    const response = await server.callAsRoot(leaseTimeToLive, { id, keys: true });
    const lease = server.names.fromServer(response) as ReadableLease & { readonly id: bigint };
    return [
      String(lease.id),
      { grantedTtl: lease.grantedTtl, keys: lease.keys.toSorted() },
    ] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

async function readAuth(
  server: OracleServer,
): Promise<Pick<ReadableState, "users" | "roles" | "isAuthEnabled">> {
  const { userList, userGet, roleList, roleGet } = AuthService.methods;
  const [{ users }, { roles }, { metadata }] = await Promise.all([
    server.callAsRoot(userList, {}),
    server.callAsRoot(roleList, {}),
    server.rootOptions(),
  ]);
  const rolesOfUsers = users.map(
    async (name) => [name, (await server.callAsRoot(userGet, { name })).roles] as const,
  );
  // The role root has all permissions, and releases of etcd differ in what they list for it.
  const permissions = roles.map(async (role) => {
    const { perm } = await server.callAsRoot(roleGet, { role });
    return [
      role,
      role === ROOT ? { perm: [] } : normalizeResponse(server.names.fromServer({ perm })),
    ] as const;
  });
  return {
    users: Object.fromEntries(await Promise.all(rolesOfUsers)),
    roles: Object.fromEntries(await Promise.all(permissions)),
    // A login succeeds only while authentication is enabled. etcd 3.4 has no AuthStatus.
    isAuthEnabled: metadata !== undefined,
  };
}
