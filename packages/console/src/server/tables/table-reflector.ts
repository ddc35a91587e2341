/**
 * Follows all objects of a type as table rows, which every API server makes for every type. Lists
 * them in pages, and then watches them:
 *
 *   listing ──last page──▶ watching ──410 Expired──▶ listing
 *                             ▲───a regular end: continue from the last version
 *
 * An error ends the reflector. Its pages then ask for a new one.
 */
import { isApiError } from "@sagong/api";
import { type Clock, sleep } from "@sagong/base";
import type { ApiCalls, ServerResource, Table } from "@sagong/client/objects";
import type { ColumnName, Health } from "../../protocol/table.ts";
import { readRow } from "../../table/read-row.ts";
import type { ViewedRow } from "../../table/table-view.ts";

export interface TableReflectorOptions {
  readonly resource: ServerResource;
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** Whether the objects show a past state, which never changes. */
  readonly isPast: boolean;
}

/** Gets each change. `key` is undefined if only the columns or the state have changed. */
export type RowListener = (key: string | undefined, now: ViewedRow | undefined) => void;

/** Index of the column with the namespace, after the name. */
const NAMESPACE_PLACE = 1;
const NAMESPACE: ColumnName = { name: "Namespace", isExtra: false };
/** Pause between two watches, in case the server ends them at once. */
const PAUSE_MS = 500;

export class TableReflector {
  readonly #options: TableReflectorOptions;
  readonly #calls: ApiCalls;
  readonly #clock: Clock;
  readonly #closing = new AbortController();
  readonly #listeners = new Set<RowListener>();
  #rows = new Map<string, ViewedRow>();
  /** The own states of the rows that show the verdict of `why` instead. */
  readonly #overruled = new Map<string, Health | undefined>();
  #columns: readonly ColumnName[] = [];
  readonly #loaded = Promise.withResolvers<void>();
  #isLoading = true;
  #failure: unknown;
  #version: string | undefined;

  constructor(
    options: TableReflectorOptions,
    { calls, clock }: { readonly calls: ApiCalls; readonly clock: Clock },
  ) {
    this.#options = options;
    this.#calls = calls;
    this.#clock = clock;
    void this.#run();
  }

  /** Whether the table spans several namespaces, and so needs a namespace column. */
  get #hasNamespaces(): boolean {
    const { resource, namespace } = this.#options;
    return resource.namespaced && namespace === undefined;
  }

  get rows(): ReadonlyMap<string, ViewedRow> {
    return this.#rows;
  }

  /** The array is replaced whenever the columns change. */
  get columns(): readonly ColumnName[] {
    return this.#columns;
  }

  get isLoading(): boolean {
    return this.#isLoading;
  }

  /** The error that has ended the reflector. Undefined while it runs. */
  get failure(): unknown {
    return this.#failure;
  }

  /** Resolves when all objects are there, or if they cannot be read. */
  waitUntilLoaded(): Promise<void> {
    return this.#loaded.promise;
  }

  /** Returns a function that removes the listener. */
  onChange(listener: RowListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Replaces the states of rows by those that `why` has found. The keys are `namespace/name`. */
  setVerdicts(verdicts: ReadonlyMap<string, Health>): void {
    for (const key of new Set([...this.#overruled.keys(), ...verdicts.keys()])) {
      const row = this.#rows.get(key);
      if (!row) continue;
      const own = this.#overruled.has(key) ? this.#overruled.get(key) : row.health;
      const health = own === "failing" ? own : (verdicts.get(key) ?? own);
      if (health === own) this.#overruled.delete(key);
      else this.#overruled.set(key, own);
      if (health !== row.health) this.#setRow(key, { ...row, health });
    }
  }

  close(): void {
    this.#closing.abort(new Error("the list is read again"));
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    const { signal } = this.#closing;
    for (;;) {
      try {
        signal.throwIfAborted();
        if (this.#version === undefined) await this.#list();
        if (this.#options.isPast) return;
        await this.#watch();
      } catch (error) {
        if (this.#options.isPast || !isApiError(error, "Expired", "Gone"))
          return this.#settle(error);
        this.#version = undefined;
      }
      await sleep(this.#clock, PAUSE_MS, signal);
    }
  }

  async #list(): Promise<void> {
    const { resource, namespace } = this.#options;
    const { signal } = this.#closing;
    const fresh = new Map<string, ViewedRow>();
    let version: string | undefined;
    const call = { namespace, signal, includeObject: includeObjectOption(resource) };
    for await (const table of this.#calls.tables(resource, call)) {
      this.#readColumns(table);
      for (const row of this.#readRows(table)) {
        fresh.set(keyOf(row), row);
        this.#applyRowChange(keyOf(row), row);
      }
      version = table.metadata?.resourceVersion;
    }
    for (const key of this.#rows.keys()) if (!fresh.has(key)) this.#applyRowChange(key, undefined);
    this.#version = version;
    this.#settle(undefined);
  }

  async #watch(): Promise<void> {
    const { resource, namespace } = this.#options;
    const call = {
      namespace,
      signal: this.#closing.signal,
      resourceVersion: this.#version,
      includeObject: includeObjectOption(resource),
    };
    for await (const { type, object } of this.#calls.watchTables(resource, call)) {
      this.#version = versionOf(object) ?? this.#version;
      if (type === "BOOKMARK") continue;
      for (const row of this.#readRows(object)) {
        this.#applyRowChange(keyOf(row), type === "DELETED" ? undefined : row);
      }
    }
  }

  #readColumns({ columnDefinitions }: Table): void {
    const columns = columnDefinitions.map(({ name, priority = 0 }) => ({
      name,
      isExtra: priority > 0,
    }));
    if (this.#hasNamespaces) columns.splice(NAMESPACE_PLACE, 0, NAMESPACE);
    if (JSON.stringify(columns) !== JSON.stringify(this.#columns)) this.#columns = columns;
  }

  #readRows({ rows }: Table): readonly ViewedRow[] {
    const nowMs = this.#clock.wallMs();
    const names = this.#columns.map(({ name }) => name);
    return rows.map((row) => {
      const cells = [...row.cells];
      if (this.#hasNamespaces) cells.splice(NAMESPACE_PLACE, 0, row.object?.metadata.namespace);
      return readRow({ cells, object: row.object }, names, nowMs);
    });
  }

  /** A verdict ends when the row's own state changes. */
  #applyRowChange(key: string, now: ViewedRow | undefined): void {
    if (now && this.#overruled.has(key) && this.#overruled.get(key) === now.health) {
      return this.#setRow(key, { ...now, health: this.#rows.get(key)?.health });
    }
    this.#overruled.delete(key);
    this.#setRow(key, now);
  }

  #setRow(key: string, now: ViewedRow | undefined): void {
    if (now) this.#rows.set(key, now);
    else this.#rows.delete(key);
    for (const listener of this.#listeners) listener(key, now);
  }

  #settle(failure: unknown): void {
    this.#isLoading = false;
    this.#failure = failure;
    this.#loaded.resolve();
    for (const listener of this.#listeners) listener(undefined, undefined);
  }
}

/**
 * Requests the whole object for nodes, because only the whole object shows whether a node is under
 * pressure. Other types get the default, which is only the metadata.
 */
function includeObjectOption({ group, resource }: ServerResource): "Object" | undefined {
  return group === "" && resource === "nodes" ? "Object" : undefined;
}

/** Some servers name the version only in the object. */
function versionOf({ metadata, rows }: Table): string | undefined {
  return metadata?.resourceVersion ?? rows[0]?.object?.metadata.resourceVersion;
}

function keyOf({ namespace = "", name }: ViewedRow): string {
  return `${namespace}/${name}`;
}
