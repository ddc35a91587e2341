import { setMaxListeners } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CONFIG_MAPS, type KubeObject, type User } from "@sagong/api";
import {
  DeleteObjectRequest,
  GetObjectRequest,
  ObjectName,
  ObjectService,
  ObjectWrite,
  PatchKind,
  PatchObjectRequest,
  ResourceName,
  UpdateObjectRequest,
  WriteObjectsRequest,
} from "@sagong/api/gen/grpc/object";
import { encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { GrpcObjectClient } from "@sagong/client/grpc";
import { openMemoryCluster } from "@sagong/insight/fork";
import { createMemoryChannel, implement, RpcError, type ServerCall } from "@sagong/rpc";
import { describe, expect, it, onTestFinished } from "vitest";
import { createObjectService, type ObjectServiceOptions } from "./object-service.ts";

const clock = realClock();
const ALICE = { commonName: "alice", organizations: ["boaters"] };
const KEY = { namespace: "default", name: "a" };

/** Calls the service's handlers directly, with the given client identity. */
function channelTo(options: ObjectServiceOptions, identity: ServerCall["peerIdentity"]) {
  const service = createObjectService(options, { logger: silentLogger });
  const handlers = Object.entries(service.handlers).map(([name, handler]) => {
    const inner = handler as (request: unknown, call: ServerCall) => unknown; // The handler may have any type.
    const outer = (request: unknown, call: ServerCall): unknown => {
      const { signal, metadata, peer } = call;
      return inner(request, { signal, metadata, peer, peerIdentity: identity });
    };
    return [name, outer];
  });
  return createMemoryChannel([implement(service.descriptor, Object.fromEntries(handlers))], {
    clock,
  });
}

function clientTo(
  options: ObjectServiceOptions,
  identity: ServerCall["peerIdentity"],
): ObjectClient {
  return new GrpcObjectClient(channelTo(options, identity), { endpoint: "memory", clock });
}

describe("createObjectService()", () => {
  it("rejects a caller without a certificate as Unauthorized, for every call type", async () => {
    const cluster = await openMemoryCluster({ clock });
    const options = { clientFor: () => cluster.client };
    for (const identity of [undefined, { commonName: "", organizations: ["system:masters"] }]) {
      const client = clientTo(options, identity);
      const refused = { reason: "Unauthorized", code: 401 };
      await expect(client.get(CONFIG_MAPS, KEY)).rejects.toMatchObject(refused);
      await expect(client.list(CONFIG_MAPS)).rejects.toMatchObject(refused);
      await expect(client.resources()).rejects.toMatchObject(refused);
      const watch = client.watch(CONFIG_MAPS)[Symbol.asyncIterator]();
      await expect(watch.next()).rejects.toMatchObject(refused);
    }
    await cluster.close();
  });

  it("stops retrying a write when its call is cancelled", async () => {
    const cluster = await openMemoryCluster({ clock });
    onTestFinished(() => cluster.close());
    const client = clientTo({ clientFor: () => cluster.client }, ALICE);
    await client.create(CONFIG_MAPS, { metadata: KEY });
    const abort = new AbortController();
    cluster.storage.update = () => {
      abort.abort(new Error("cancelled"));
      return nextTurn(undefined);
    };
    const options = { type: "merge", signal: abort.signal } as const;
    await expect(client.patch(CONFIG_MAPS, KEY, { data: { a: "1" } }, options)).rejects.toThrow(
      "cancelled",
    );
    await expect.poll(() => cluster.registry.queues.has("/configmaps/default/a")).toBe(false);
  });

  it("refuses an object and a patch that are nested too deep", async () => {
    const cluster = await openMemoryCluster({ clock });
    const client = clientTo({ clientFor: () => cluster.client }, ALICE);
    const deep: unknown = JSON.parse(`${"[".repeat(1_001)}${"]".repeat(1_001)}`);
    const object = { metadata: KEY, deep };
    await expect(client.create(CONFIG_MAPS, object)).rejects.toMatchObject({
      code: 400,
      message: "object exceeded max depth: limit is 1000 levels",
    });
    await expect(client.patch(CONFIG_MAPS, KEY, deep, { type: "merge" })).rejects.toMatchObject({
      code: 400,
      message: "patch exceeded max depth: limit is 1000 levels",
    });
    await cluster.close();
  });

  it("acts as the user that the certificate names", async () => {
    const cluster = await openMemoryCluster({ clock });
    const users: string[] = [];
    const clientFor = ({ name, groups }: User) => {
      users.push(`${name} ${groups.join(" ")}`);
      return cluster.client;
    };
    const client = clientTo({ clientFor }, ALICE);
    await client.create(CONFIG_MAPS, { metadata: KEY });
    await client.list(CONFIG_MAPS);
    expect(users).toEqual([
      "alice boaters system:authenticated",
      "alice boaters system:authenticated",
    ]);
    await cluster.close();
  });

  it("rejects a malformed request, and names the field", async () => {
    const cluster = await openMemoryCluster({ clock });
    const channel = channelTo({ clientFor: () => cluster.client }, ALICE);
    const { get, create, patch } = ObjectService.methods;
    const resource = ResourceName.create(CONFIG_MAPS);
    const key = ObjectName.create(KEY);
    const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
    const refusals = [
      [channel.unary(get, GetObjectRequest.create({ key })), "resource: Required value"],
      [channel.unary(get, GetObjectRequest.create({ resource })), "key.name: Required value"],
      [
        channel.unary(create, create.request.create({ resource, object: bytes("{broken") })),
        "Cannot read object: it is not JSON",
      ],
      [
        channel.unary(create, create.request.create({ resource, object: bytes("[]") })),
        "object: Invalid value: expected an object",
      ],
      [
        channel.unary(create, create.request.create({ resource, object: bytes('{"metadata":1}') })),
        "object.metadata: Invalid value: expected an object",
      ],
      [
        channel.unary(
          create,
          create.request.create({ resource, object: bytes('{"metadata":{"name":{}}}') }),
        ),
        "object.metadata.name: Invalid value: expected a string",
      ],
      [
        channel.unary(patch, patch.request.create({ resource, key, patch: bytes("{}") })),
        "kind: Invalid value: 0",
      ],
    ] as const;
    for (const [call, text] of refusals) {
      const error: unknown = await call.catch((reason: unknown) => reason);
      expect(error).toBeInstanceOf(RpcError);
      expect(String(error)).toContain(text);
    }
    await cluster.close();
  });

  it("limits the number of concurrent calls", async () => {
    const cluster = await openMemoryCluster({ clock });
    let release: () => void = () => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    const slow: ObjectClient = Object.create(cluster.client, {
      get: {
        value: async () => {
          await released;
          return { metadata: {} };
        },
      },
    });
    const client = clientTo({ clientFor: () => slow }, ALICE);
    const calls = Array.from({ length: 400 }, () => client.get(CONFIG_MAPS, KEY));
    await expect(client.get(CONFIG_MAPS, KEY)).rejects.toMatchObject({
      reason: "TooManyRequests",
      code: 429,
      details: { retryAfterSeconds: 1 },
    });
    release();
    await Promise.all(calls);
    await client.get(CONFIG_MAPS, KEY);
    await cluster.close();
  });

  it("answers an unexpected error of the back end with InternalError", async () => {
    const client = clientTo(
      {
        clientFor: () => {
          throw new TypeError("a bug");
        },
      },
      ALICE,
    );
    await expect(client.get(CONFIG_MAPS, KEY)).rejects.toMatchObject({
      reason: "InternalError",
      message: "Internal error occurred: a bug",
    });
  });
});

describe("a call with many writes", () => {
  const LARGE_BYTES = 500_000;
  const { write, get } = ObjectService.methods;
  const target = { resource: ResourceName.create(CONFIG_MAPS), key: ObjectName.create(KEY) };
  const json = (value: object): Uint8Array => encodeUtf8(JSON.stringify(value));
  const PATCH = {
    kind: "patch",
    value: PatchObjectRequest.create({ ...target, kind: PatchKind.MERGE, patch: json({}) }),
  } as const;
  const UPDATE = {
    kind: "update",
    value: UpdateObjectRequest.create({
      resource: target.resource,
      object: json({ metadata: KEY }),
    }),
  } as const;
  const DELETE = { kind: "delete", value: DeleteObjectRequest.create(target) } as const;
  const batchOf = (one: ObjectWrite["write"], length: number): WriteObjectsRequest =>
    WriteObjectsRequest.create({
      writes: Array.from({ length }, () => ObjectWrite.create({ write: one })),
    });

  /**
   * Creates a service with one stored object. Writes are only counted, and each write takes one
   * event loop turn.
   */
  async function setup(storedBytes: number | undefined) {
    const cluster = await openMemoryCluster({ clock });
    onTestFinished(() => cluster.close());
    const counts = { started: 0, running: 0, mostRunning: 0 };
    const value = async (): Promise<KubeObject> => {
      counts.started++;
      counts.mostRunning = Math.max(counts.mostRunning, ++counts.running);
      await nextTurn();
      counts.running--;
      return { metadata: KEY };
    };
    const client: ObjectClient = Object.create(cluster.client, {
      get: { value: () => Promise.resolve({ metadata: KEY }) },
      patch: { value },
      update: { value },
      delete: { value },
    });
    const options: ObjectServiceOptions = {
      clientFor: () => client,
      storedBytesOf: (_resource, { name }) => (name === KEY.name ? storedBytes : 0),
    };
    return { counts, channel: channelTo(options, ALICE) };
  }

  it.each([
    { what: "patches of a small object", one: PATCH, bytes: 4_000, together: 256 },
    { what: "patches of a large object", one: PATCH, bytes: LARGE_BYTES, together: 2 },
    { what: "small updates of a large object", one: UPDATE, bytes: LARGE_BYTES, together: 2 },
    { what: "deletions of a large object", one: DELETE, bytes: LARGE_BYTES, together: 2 },
    { what: "deletions of an uncached object", one: DELETE, bytes: undefined, together: 16 },
  ])(
    "runs $together of 256 $what concurrently, and answers every write",
    async ({ one, bytes, together }) => {
      const { counts, channel } = await setup(bytes);
      const answered = new Set<number>();
      for await (const { answers } of channel.serverStream(write, batchOf(one, 256)))
        for (const { index, status } of answers) if (status.length === 0) answered.add(index);
      expect(answered.size).toBe(256);
      expect(counts.mostRunning).toBe(together);
    },
  );

  it("pauses the writes of clients that do not read, and keeps serving other clients", async () => {
    const { counts, channel } = await setup(LARGE_BYTES);
    const ended = new AbortController();
    setMaxListeners(0, ended.signal);
    const calls = 401; // More than may be in flight.
    for (let call = 0; call < calls; call++) {
      const stream = channel.serverStream(write, batchOf(PATCH, 8), { signal: ended.signal });
      await stream[Symbol.asyncIterator]().next();
    }
    await channel.unary(get, GetObjectRequest.create(target));
    ended.abort();
    for (let turn = 0; turn < 8; turn++) await nextTurn();
    expect(counts).toMatchObject({ started: 2 * calls, running: 0 });
  });
});
