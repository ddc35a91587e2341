/**
 * A transaction stores its writes together or not at all. The writes go through a separate
 * registry.
 */
import type { KindDefinition } from "@sagong/api/kinds";
import { SERVER_CONTEXT, type WriteContext } from "../admission/write-context.ts";
import type { Storage } from "../storage/storage.ts";
import { TransactionStorage } from "../storage/transaction-storage.ts";
import { PendingLists } from "./pending-lists.ts";
import type { Registry, RegistryDependencies } from "./registry.ts";

type RecordAuthor = NonNullable<RegistryDependencies["recordAuthor"]>;
type NoteOf = NonNullable<RegistryDependencies["noteOf"]>;

export interface TransactionDependencies {
  readonly storage: Storage;
  /** Opens a registry on the given storage. This registry sees writes that are not stored yet. */
  readonly open: (
    dependencies: Pick<RegistryDependencies, "recordAuthor" | "pending" | "storage">,
  ) => Registry;
  readonly recordAuthor: RecordAuthor;
  readonly noteOf: NoteOf;
}

export class Transaction {
  /** Changed objects have `PENDING_VERSION` until the transaction is finished. */
  readonly registry: Registry;
  readonly #storage: TransactionStorage;
  readonly #recordAuthor: RecordAuthor;
  readonly #noteOf: NoteOf;
  readonly #written = new Map<KindDefinition, WriteContext>();

  constructor({ storage, open, recordAuthor, noteOf }: TransactionDependencies) {
    this.#storage = new TransactionStorage(storage);
    this.#recordAuthor = recordAuthor;
    this.#noteOf = noteOf;
    this.registry = open({
      storage: this.#storage,
      pending: new PendingLists(this.#storage),
      recordAuthor: (kind, _version, context) => {
        if (!this.#written.has(kind)) this.#written.set(kind, context);
      },
    });
  }

  /** Number of conditions and changes for the store. */
  get operations(): number {
    return this.#storage.operations;
  }

  /**
   * Stores the writes and resolves with their shared version. Resolves with undefined if an object
   * that the transaction depends on has changed.
   */
  async finish(): Promise<number | undefined> {
    // The first author of a version counts, so the server's own additions come last.
    const rankOf = ({ user }: WriteContext): number => Number(user === SERVER_CONTEXT.user);
    const written = [...this.#written].toSorted(([, a], [, b]) => rankOf(a) - rankOf(b));
    const author = written[0]?.[1];
    const note = author && this.#noteOf([...this.#written.keys()], author);
    const version = await this.#storage.finish(note);
    // If the transaction changed nothing, the version belongs to another client's write.
    if (version === undefined || !this.#storage.hasChanges) return version;
    for (const [kind, context] of written) this.#recordAuthor(kind, version, context);
    return version;
  }

  close(): Promise<void> {
    return this.registry.close();
  }
}
