/**
 * An informer for programs. The caller receives it already synchronized, and its errors are
 * reported.
 */
import type { KubeObject, Resource } from "@sagong/api";
import { type Clock, createLogger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { Informer } from "@sagong/client/informer";

/** Selects objects by namespace, labels and fields. A selector that is `undefined` causes a `TypeError`. */
export interface Selection {
  /** Default: the client's namespace. `""`: all namespaces. */
  readonly namespace?: string | undefined;
  /** Label selector in the format of kubectl's `--selector`: `app=web,tier!=cache`. */
  readonly labelSelector?: string | undefined;
  /** Field selector in the format of kubectl's `--field-selector`: `status.phase=Running`. */
  readonly fieldSelector?: string | undefined;
}

/** Options of `informer()`. */
export interface InformerOptions extends Selection {
  /** Called before a retry, for example after a lost connection or during a server restart. */
  readonly onRetry?: ((message: string) => void) | undefined;
}

/** Handles a change. `now` is undefined if the object was deleted; `before` is undefined if it is new. */
export type ObjectHandler<T> = (now: T | undefined, before: T | undefined) => void;

/**
 * A local copy of the selected objects. A watch keeps it up to date, and continues after lost
 * connections. Reads do not contact the server.
 */
export interface LiveObjects<T extends KubeObject> extends AsyncDisposable {
  /** All objects in their current state. */
  list(): readonly T[];
  /** One object by its name, or by `namespace/name` if its kind has namespaces. */
  get(key: string): T | undefined;
  /** Calls `handler` for each existing object, and then for every change. */
  onChange(handler: ObjectHandler<T>): void;
  close(): Promise<void>;
}

export interface LiveDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
}

/** Resolves when all objects are loaded. Rejects if the objects cannot be listed. */
export async function startInformer<T extends KubeObject>(
  resource: Resource<T>,
  { onRetry, ...filter }: InformerOptions,
  { client, clock }: LiveDependencies,
): Promise<LiveObjects<T>> {
  // The informer retries forever, so permanent errors must be found first.
  await client.list(resource, { ...filter, limit: 1 });
  const logger = createLogger("warn", ({ message, fields }) =>
    onRetry?.(`${message}: ${String(fields["error"] ?? fields["resource"])}`),
  );
  const informer = new Informer({ resource, ...filter }, { client, clock, logger }).start();
  await informer.synced();
  return new InformerView(informer);
}

class InformerView<T extends KubeObject> implements LiveObjects<T> {
  readonly #informer: Informer<T>;

  constructor(informer: Informer<T>) {
    this.#informer = informer;
  }

  list(): readonly T[] {
    return this.#informer.list();
  }

  get(key: string): T | undefined {
    return this.#informer.get(key);
  }

  onChange(handler: ObjectHandler<T>): void {
    this.#informer.onChange((now, before) => {
      try {
        handler(now, before);
      } catch (error) {
        // An error in the program's handler ends the program, as in any other event handler.
        queueMicrotask(() => {
          throw error;
        });
      }
    });
  }

  close(): Promise<void> {
    return this.#informer.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
