/**
 * The program of a write worker. It runs the main thread's handlers with a registry and a store
 * client of its own. It caches only the objects that admission reads, such as namespaces.
 * `write-workers.ts` has the invariants.
 */
import { randomUUID } from "node:crypto";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import { isApiError, notServedError, ResourceCatalogue, servedKinds } from "@sagong/api";
import { UnionAuthorizer } from "@sagong/api/access";
import { createLogger, errorText, seededRandom } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { createAdmission } from "../../admission/create-admission.js";
import { DYNAMIC_PLUGINS } from "../../admission/plugin-table.js";
import { WarningsAndAnnotations } from "../../admission/warnings-and-audit-annotations.js";
import { TimeSliceScheduler } from "../../limits/turns.js";
import { Registry } from "../../registry/registry.js";
import { WriteAbandonedError } from "../../registry/write-queues.js";
import { handleCreate, handlePatch, handleUpdate } from "../handle-write.js";
import { connectStorage } from "../connect-storage.js";
import { requestRoute } from "../request-route.js";
import type { WriteCall } from "../resource-request.js";
import { bufferedRequest, InnerResponse } from "../transaction/inner-exchange.js";
import type {
  MessageFromWorker,
  MessageToWorker,
  StoreCertificate,
  WorkerSettings,
  WriteJob,
  WriteReply,
} from "./worker-messages.js";

/** The main thread watches timeouts and connections. A write that has begun always goes on. */
const origin = {
  isSecure: true,
  peer: "",
  peerIdentity: undefined,
  signal: new AbortController().signal,
};
/** With this signal, a write neither waits for its turn nor retries (W4). */
const signal = AbortSignal.abort();
/** The stored version of each request, by the request's notes. */
const versions = new WeakMap<object, number>();
const replies: WriteReply[] = [];

// An unhandled rejection ends the worker, for example if a cache cannot catch up.
if (parentPort) void serve(parentPort, workerData);

async function serve(port: MessagePort, settings: WorkerSettings): Promise<void> {
  const clock = realClock();
  const logger = createLogger("info", (record) => send({ type: "log", record }));
  let certificate: StoreCertificate | undefined;
  const { cert, key } = settings.storeTls ?? {};
  const first = cert && key ? { ...settings.storeTls, cert, key } : undefined;
  const storeTls = first ? { ...first, current: () => certificate ?? first } : settings.storeTls;
  const { schema, storage } = connectStorage({ ...settings, storeTls }, { clock });
  const disabled = [...(settings.admission?.disabled ?? []), ...DYNAMIC_PLUGINS];
  const registry = new Registry({
    admission: createAdmission({ ...settings.admission, enabled: [], disabled }, { logger }),
    // These writes ask for no further rights. An empty union grants none.
    authorizer: new UnionAuthorizer([]),
    catalogue: new ResourceCatalogue(servedKinds(settings.runtimeConfig, settings.emulatedVersion)),
    schema,
    storage,
    clock,
    logger,
    random: seededRandom(randomSeed()),
    newUid: randomUUID,
    pause: new TimeSliceScheduler(clock).pause,
    recordAuthor: (_kind, version, { notes }) => void (notes && versions.set(notes, version)),
  });
  const server = { registry, schema, clock };
  let caughtUp = Promise.resolve();
  port.on("message", (message: MessageToWorker) => {
    certificate = message.certificate ?? certificate;
    caughtUp = caughtUp.then(async () => {
      await registry.waitForCaches(message.written);
      for (const [id, job] of message.jobs) void handleJob(id, job, server);
    });
  });
  await storage.currentVersion(); // A worker that cannot reach the store gets no jobs.
  send({ type: "ready" });
}

async function handleJob(id: number, job: WriteJob, server: WriteCall["server"]): Promise<void> {
  const request = bufferedRequest(job, Buffer.from(job.content, "latin1"), origin);
  const response = new InnerResponse();
  const notes = new WarningsAndAnnotations();
  let failure: WriteReply["failure"];
  let isContended = false;
  try {
    const { url, info, resource, verb } = requestRoute(request, server.registry);
    if (!info || !resource) throw notServedError();
    const call = { request, response, url, info, resource, server, notes, signal, user: job.user };
    if (verb === "create") await handleCreate(call);
    else if (verb === "update") await handleUpdate(call);
    else await handlePatch(call);
  } catch (error) {
    isContended = error instanceof WriteAbandonedError;
    if (isApiError(error)) failure = error.toStatus();
    else failure = error instanceof Error ? error : new Error(errorText(error));
  }
  const { statusCode: code, headers } = response;
  const content = response.bytes.toString("latin1");
  replies.push({ id, code, headers, content, failure, isContended, version: versions.get(notes) });
  if (replies.length === 1)
    setImmediate(() => send({ type: "replies", replies: replies.splice(0) }));
}

function send(message: MessageFromWorker): void {
  parentPort?.postMessage(message, []);
}
