/**
 * Uses the store and the API server's object service with only grpc-js, proto-loader and Sagong's
 * .proto files. Start a cluster with `sagong start`, and run this in the same folder:
 *
 *   node examples/grpc/grpc.mjs [--store HOST:PORT] [--objects HOST:PORT] [--pki FOLDER]
 *
 * For a cluster with `--port-offset`, add the offset to the ports 2379 and 6444.
 *
 * In a project that has Sagong installed, copy this file and install its two libraries:
 *
 *   npm install @grpc/grpc-js @grpc/proto-loader
 */
import { on } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { credentials, loadPackageDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";

const { values: flags } = parseArgs({
  options: {
    store: { type: "string", default: "127.0.0.1:2379" },
    objects: { type: "string", default: "localhost:6444" },
    pki: { type: "string", default: ".sagong/pki" },
    help: { type: "boolean" },
  },
});
if (flags.help) {
  console.log(
    `grpc.mjs [--store ${flags.store}] [--objects ${flags.objects}] [--pki ${flags.pki}]`,
  );
  process.exit(0);
}

const objectProto = createRequire(import.meta.url).resolve("sagong/proto/sagong/object.proto");
const definitions = loadSync(["etcdserverpb/rpc.proto", "sagong/object.proto"], {
  includeDirs: [join(objectProto, "../..")],
  longs: String,
  enums: String,
  defaults: true,
});
/** @type {any} The services are only known at run time. */
const { etcdserverpb, sagong } = loadPackageDefinition(definitions);

await useStore();
await schedulePod();

/** Puts a key, changes it in a transaction, and watches both changes. */
async function useStore() {
  const kv = new etcdserverpb.KV(flags.store, credentials.createInsecure());
  const watcher = new etcdserverpb.Watch(flags.store, credentials.createInsecure());
  const key = Buffer.from("examples/grpc/greeting");
  const { header } = await call(kv, "put", { key, value: Buffer.from("hello") });
  console.log("put: hello");

  // A watch that starts at a revision misses nothing, however late it reaches the store.
  const watch = watcher.watch();
  watch.write({ createRequest: { key, startRevision: header.revision } });
  for await (const event of readEvents(watch)) {
    console.log(`watch: ${event.type} ${event.kv.value}`);
    // The transaction writes only while the key has the revision of the put, so it succeeds once.
    const { succeeded } = await call(kv, "txn", {
      compare: [{ key, target: "MOD", result: "EQUAL", modRevision: header.revision }],
      success: [{ requestPut: { key, value: Buffer.from("world") } }],
    });
    console.log(`transaction: ${succeeded ? "stored" : "refused"}`);
    if (!succeeded) break;
  }

  await call(kv, "deleteRange", { key });
  kv.close();
  watcher.close();
}

/** Does a scheduler's job for one pod: watches pods, and binds the one without a node. */
async function schedulePod() {
  const [ca, privateKey, certificate] = ["ca.crt", "admin.key", "admin.crt"].map((file) =>
    readFileSync(join(flags.pki, file)),
  );
  const objects = new sagong.ObjectService(
    flags.objects,
    credentials.createSsl(ca, privateKey, certificate),
  );
  const resource = { version: "v1", resource: "pods", kind: "Pod", namespaced: true };
  const namespace = "default";
  // The cluster's scheduler ignores a pod that names another scheduler.
  const spec = { schedulerName: "example", containers: [{ name: "main", image: "nginx" }] };
  const object = encodeJson({ metadata: { namespace, generateName: "grpc-example-" }, spec });
  const created = await call(objects, "create", { resource, object });
  const key = { namespace, name: JSON.parse(created.object).metadata.name };

  // A watch without a version begins with the pods that exist.
  const watch = objects.watch({ resource, namespace, fieldSelector: `metadata.name=${key.name}` });
  for await (const event of readEvents(watch)) {
    const { nodeName } = JSON.parse(event.object).spec;
    console.log(`pods: ${event.type} on ${nodeName ?? "no node"}`);
    if (nodeName) break;
    // No such node exists, so no image is pulled.
    const body = encodeJson({ metadata: key, target: { kind: "Node", name: "example-node" } });
    await call(objects, "createSubresource", { resource, key, subresource: "binding", body });
  }

  await call(objects, "delete", { resource, key, gracePeriodSeconds: 0 });
  objects.close();
}

/**
 * @param {any} client
 * @param {string} method
 * @param {object} request
 */
function call(client, method, request) {
  return promisify(client[method]).call(client, request);
}

/**
 * Both services send events in batches. Leaving the loop cancels the watch.
 * @param {import("@grpc/grpc-js").ClientReadableStream<unknown>} stream
 */
async function* readEvents(stream) {
  try {
    for await (const [batch] of on(stream, "data", { close: ["end"] })) yield* batch.events;
  } finally {
    stream.on("error", () => {}); // grpc-js reports our own cancellation as an error.
    stream.cancel();
  }
}

/** @param {object} value */
function encodeJson(value) {
  return Buffer.from(JSON.stringify(value));
}
