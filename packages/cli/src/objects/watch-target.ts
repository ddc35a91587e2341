/** `sagong get --watch`: prints the existing objects, then every change, until Ctrl-C. */
import { isApiError, type KubeObject } from "@sagong/api";
import { delay, backoffMs } from "@sagong/base";
import type { ListCall, RawEvent, ServerResource, Table } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import type { Target } from "../session/resource-arguments.ts";
import type { ObjectFormat, OutputFormat } from "./output/output-format.ts";
import { printObjects } from "./output/print-objects.ts";
import { StreamedTable, tableLines, type TableView } from "./output/print-table.ts";

export interface WatchView {
  readonly selection: ListCall;
  readonly format: OutputFormat;
  readonly includeInitial: boolean;
  readonly showManagedFields: boolean;
  readonly view: Omit<TableView, "wide">;
}

/** Pause between two watches, in case the server ends them immediately. */
const PAUSE_MS = 200;

/** Rejects when interrupted or when the server refuses the watch. A watch that simply ends is resumed. */
export async function watchTarget(
  session: Session,
  target: Target,
  options: WatchView,
): Promise<void> {
  const { resource, name } = target;
  // `get` fails for a missing object, whereas a list would only be empty.
  if (name !== undefined) {
    await session.calls.get(resource, { namespace: options.selection.namespace, name });
  }
  const fieldSelector =
    name === undefined ? options.selection.fieldSelector : `metadata.name=${name}`;
  const { format } = options;
  const selection = { ...options.selection, fieldSelector };
  await (format.kind === "table"
    ? watchTables(session, resource, { ...options, selection, wide: format.wide })
    : watchObjects(session, resource, { ...options, selection, format }));
}

async function watchTables(
  session: Session,
  resource: ServerResource,
  options: WatchView & { readonly wide: boolean },
): Promise<void> {
  const { calls, io } = session;
  const printer = new StreamedTable();
  let columns: Table["columnDefinitions"] = [];
  let headers = options.view.headers;
  const show = (table: Table): void => {
    // Only the first table of a stream contains the column definitions.
    if (table.columnDefinitions?.length > 0) columns = table.columnDefinitions;
    const rows = table.rows ?? [];
    if (rows.length === 0) return;
    io.out(
      printer.addAll(tableLines(columns, rows, { ...options.view, headers, wide: options.wide })),
    );
    headers = false;
  };
  const list = async (since: string | undefined): Promise<string | undefined> => {
    let version: string | undefined;
    for await (const table of calls.tables(resource, options.selection)) {
      columns = table.columnDefinitions;
      version = table.metadata?.resourceVersion ?? version;
      const rows = table.rows.filter(({ object }) => isNewer(object, since));
      if (since !== undefined || options.includeInitial) show({ ...table, rows });
    }
    return version;
  };
  await listAndWatch<Table>(session, {
    list,
    open: (resourceVersion) =>
      calls.watchTables(resource, { ...options.selection, resourceVersion }),
    versionOf: versionOfTable,
    show,
  });
}

async function watchObjects(
  session: Session,
  resource: ServerResource,
  options: WatchView & { readonly format: ObjectFormat },
): Promise<void> {
  const { calls, io } = session;
  const { format, showManagedFields } = options;
  let isFirst = true;
  const show = (object: KubeObject): void => {
    if (!isFirst && format.kind === "yaml") io.out("---\n");
    const noHeaders = !isFirst || !options.view.headers;
    isFirst = false;
    const printing = { format, isSingle: true, showManagedFields, noHeaders };
    printObjects(io, [{ resource, object }], { ...printing, revealsSecrets: true });
    if (format.kind === "jsonpath") io.out("\n");
  };
  const list = async (since: string | undefined): Promise<string | undefined> => {
    const { items, metadata } = await calls.list(resource, options.selection);
    if (since !== undefined || options.includeInitial) {
      for (const object of items.filter((one) => isNewer(one, since))) show(object);
    }
    return metadata.resourceVersion;
  };
  await listAndWatch<KubeObject>(session, {
    list,
    open: (resourceVersion) => calls.watch(resource, { ...options.selection, resourceVersion }),
    versionOf: (object) => object.metadata.resourceVersion,
    show,
  });
}

interface ListWatchSource<T> {
  /**
   * Prints the objects that changed after `since`, or all objects if `since` is undefined. Resolves
   * with the list's version.
   */
  readonly list: (since: string | undefined) => Promise<string | undefined>;
  readonly open: (version: string | undefined) => AsyncIterable<RawEvent<T>>;
  readonly versionOf: (object: T) => string | undefined;
  readonly show: (object: T) => void;
}

/** Maximum number of consecutive connection errors. The pauses double, so a server may be unreachable for 12 s. */
const MAX_FAILURES = 5;

/**
 * Watches forever. After an interruption, the next watch continues after the last event. If the
 * server no longer has that version, a new list shows the missed changes. Missed deletions are not
 * reported.
 */
async function listAndWatch<T>(
  { clock, signal }: Session,
  stream: ListWatchSource<T>,
): Promise<never> {
  let version = await stream.list(undefined);
  let failures = 0;
  for (;;) {
    try {
      for await (const { type, object } of stream.open(version)) {
        failures = 0;
        version = stream.versionOf(object) ?? version;
        if (type !== "BOOKMARK") stream.show(object);
      }
    } catch (error) {
      signal.throwIfAborted();
      if (isApiError(error, "Expired", "Gone")) version = await stream.list(version);
      else if (isApiError(error) || ++failures > MAX_FAILURES) throw error;
    }
    await delay(clock, backoffMs({ firstMs: PAUSE_MS }, failures + 1), signal);
  }
}

/** Versions are increasing integers (KEP-5504). */
function isNewer(object: KubeObject | undefined, since: string | undefined): boolean {
  const version = object?.metadata.resourceVersion;
  if (since === undefined || version === undefined) return true;
  return BigInt(version) > BigInt(since);
}

function versionOfTable({ metadata, rows }: Table): string | undefined {
  return rows?.at(-1)?.object?.metadata.resourceVersion ?? metadata?.resourceVersion;
}
