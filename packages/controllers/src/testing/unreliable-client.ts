/** A client that can delay watch events, lose responses and refuse writes. */
import {
  ApiError,
  type KubeObject,
  type Resource,
  type Stored,
  type WatchEvent,
} from "@sagong/api";
import type { ObjectClient, WatchOptions } from "@sagong/client";

export interface UnreliableClient extends ObjectClient {
  /** Stops the watch events of this resource until `release`. */
  hold(resource: Resource): void;
  release(): void;
  /** Executes the next write of this kind, but loses its response. */
  loseAnswer(verb: Verb, resource: Resource): void;
  /** Refuses the next write of this kind with the given error. */
  refuse(verb: Verb, resource: Resource, error: ApiError): void;
  /** Called before each patch is sent. */
  onPatch: (() => void) | undefined;
}

type Verb = "create" | "patch" | "delete";

export function createUnreliableClient(client: ObjectClient): UnreliableClient {
  const held = new Set<string>();
  const waiting = new Set<() => void>();
  const losing = new Set<string>();
  const refusing = new Map<string, ApiError>();
  const write = async <T>(
    verb: Verb,
    { resource }: Resource,
    begin: () => Promise<T>,
  ): Promise<T> => {
    const refusal = refusing.get(`${verb} ${resource}`);
    refusing.delete(`${verb} ${resource}`);
    if (refusal) throw refusal;
    const value = await begin();
    if (losing.delete(`${verb} ${resource}`)) throw new ApiError("Timeout", "no answer");
    return value;
  };
  async function* watch<T extends KubeObject>(
    resource: Resource<T>,
    options?: WatchOptions,
  ): AsyncGenerator<WatchEvent<Stored<T>>> {
    for await (const event of client.watch(resource, options)) {
      while (held.has(resource.resource) && !options?.signal?.aborted) {
        await new Promise<void>((resolve) => {
          waiting.add(resolve);
          options?.signal?.addEventListener("abort", () => resolve());
        });
      }
      yield event;
    }
  }
  const link: UnreliableClient = {
    onPatch: undefined,
    hold: ({ resource }) => void held.add(resource),
    release: () => {
      held.clear();
      for (const wake of waiting) wake();
      waiting.clear();
    },
    loseAnswer: (verb, { resource }) => void losing.add(`${verb} ${resource}`),
    refuse: (verb, { resource }, error) => void refusing.set(`${verb} ${resource}`, error),
    get: (resource, key, options) => client.get(resource, key, options),
    list: (resource, options) => client.list(resource, options),
    watch,
    create: (resource, object, options) =>
      write("create", resource, () => client.create(resource, object, options)),
    update: (resource, object, options) => client.update(resource, object, options),
    patch: (resource, key, patch, options) => {
      link.onPatch?.();
      return write("patch", resource, () => client.patch(resource, key, patch, options));
    },
    delete: (resource, key, options) =>
      write("delete", resource, () => client.delete(resource, key, options)),
    createSubresource: (resource, key, subresource, body, options) =>
      client.createSubresource(resource, key, subresource, body, options),
    resources: (options) => client.resources(options),
    otherResources: (options) => client.otherResources(options),
    close: () => client.close(),
  };
  return link;
}
