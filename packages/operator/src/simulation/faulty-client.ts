/**
 * A client that loses requests and responses, adds delays, and shows stale state. After its process
 * crashes, no call returns, so no code after an `await` runs.
 */
import {
  ApiError,
  EVENTS,
  ifFound,
  keyText,
  type KubeObject,
  type ObjectKey,
  type Resource,
  type Stored,
  type WatchEvent,
} from "@sagong/api";
import { type Clock, delay } from "@sagong/base";
import {
  type AnyOptions,
  ClientWrapper,
  type Forward,
  type ObjectClient,
  type ObjectRequest,
  type WatchOptions,
} from "@sagong/client";
import type { Faults } from "./faults.ts";

export interface RecordedWrite {
  readonly verb: string;
  readonly resource: Resource;
  readonly key: ObjectKey;
  /** Configuration of a server-side apply. */
  readonly applied?: unknown;
  readonly before: KubeObject | undefined;
  readonly after: KubeObject | undefined;
}

export interface FaultyClientOptions {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly faults: Faults;
  /** Aborted when the process crashes. */
  readonly crashed: AbortSignal;
  /** Called after each write that has changed something. */
  readonly onWrite: (write: RecordedWrite) => void;
}

const ANSWER_MS = 300;
/** Maximum delay for watch events. The operator sees stale state during this time. */
const STALE_MS = 4_000;

export class FaultyClient extends ClientWrapper {
  readonly #options: FaultyClientOptions;

  constructor(options: FaultyClientOptions) {
    super(options.client);
    this.#options = options;
  }

  override async *watch<T extends KubeObject>(
    resource: Resource<T>,
    options?: WatchOptions,
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    const { client, clock, faults, crashed } = this.#options;
    const signal = AbortSignal.any([crashed, ...(options?.signal ? [options.signal] : [])]);
    for await (const event of client.watch(resource, { ...options, signal })) {
      const lateMs = event.type === "BOOKMARK" ? 0 : faults.delayMs(STALE_MS);
      if (lateMs > 0) await delay(clock, lateMs);
      if (crashed.aborted) return neverSettles();
      yield event;
    }
    if (crashed.aborted) await neverSettles();
  }

  override close(): Promise<void> {
    return Promise.resolve();
  }

  protected override intercept<T, O extends AnyOptions>(
    { verb, resource, namespace, name, subresource, object, patch }: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    const send = (client: ObjectClient): Promise<T> => forward(client, options);
    if (verb === "list") return this.#call(`list ${resource.resource}`, send);
    const key = { namespace, name: name ?? object?.metadata.name ?? "" };
    if (verb === "get") return this.#call(`get ${nameOf(resource, key)}`, send);
    if (verb === "patch") {
      const applied = options.type === "apply" ? patch : undefined;
      return this.#write("change", { resource, key, applied }, send);
    }
    const action = verb === "create" && subresource ? `create ${subresource} of` : verb;
    return this.#write(action, { resource, key }, send);
  }

  /** Sends a write. Another program may change the object at the same moment. */
  async #write<T>(
    verb: string,
    target: Pick<RecordedWrite, "resource" | "key" | "applied">,
    send: (client: ObjectClient) => Promise<T>,
  ): Promise<T> {
    const { client, faults, onWrite } = this.#options;
    const { resource, key } = target;
    const text = `${verb} ${nameOf(resource, key)}`;
    // Events are only informational.
    if (resource.resource === EVENTS.resource) return this.#call(text, send);
    return this.#call(text, async () => {
      if (key.name !== "" && faults.shouldInject("conflict")) {
        faults.log(`another program changes ${nameOf(resource, key)}`);
        const annotations = { [TOUCHED]: String(faults.delayMs(1_000_000)) };
        const touch = { metadata: { annotations } };
        await ifFound(client.patch(resource, key, touch, { type: "merge" }));
      }
      const before = key.name === "" ? undefined : await ifFound(client.get(resource, key));
      const answer = await send(client);
      // Only a create has no name, and it answers with the object.
      const after =
        key.name === "" ? (answer as KubeObject) : await ifFound(client.get(resource, key));
      if (before?.metadata.resourceVersion !== after?.metadata.resourceVersion) {
        faults.log(text);
        onWrite({ verb, ...target, before, after });
      }
      return answer;
    });
  }

  async #call<T>(text: string, send: (client: ObjectClient) => Promise<T>): Promise<T> {
    const { client, clock, faults, crashed } = this.#options;
    const pause = async (): Promise<void> => {
      const lateMs = faults.delayMs(ANSWER_MS);
      if (lateMs > 0) await delay(clock, lateMs);
      if (crashed.aborted) await neverSettles();
    };
    await pause();
    if (faults.shouldInject("loss")) {
      faults.log(`the request is lost: ${text}`);
      throw unreachableError();
    }
    const answer = await send(client);
    await pause();
    if (faults.shouldInject("loss")) {
      faults.log(`the answer is lost: ${text}`);
      throw unreachableError();
    }
    return answer;
  }
}

/** Annotation that the other program changes. */
const TOUCHED = "sagong.dev/touched";

function nameOf({ resource }: Resource, key: ObjectKey): string {
  return `${resource} ${keyText(key)}`;
}

function unreachableError(): ApiError {
  return new ApiError("ServiceUnavailable", "the API server cannot be reached");
}

function neverSettles(): Promise<never> {
  return new Promise(() => {});
}
