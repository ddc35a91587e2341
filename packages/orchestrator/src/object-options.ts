// Options for operations on a cluster's objects.
import { checkOptions, checkSelectors, checkString, type OptionNames } from "@sagong/base";
import type { UndoSinceOptions as PlanOptions } from "@sagong/client/objects";

/** YAML or JSON text with one or more objects, or an object. */
export type ManifestSource = string | object;

/** The namespace of the objects. */
export interface PlaceOptions {
  /** Namespace of objects that do not name one. Default: `default`. */
  readonly namespace?: string;
}

/** Options of `apply()`. */
export interface ApplyOptions extends PlaceOptions {
  /**
   * Whether to write all objects in one all-or-nothing transaction. Works only with Sagong's API
   * server.
   */
  readonly atomic?: boolean | undefined;
}

/** Options of `history()`. */
export interface HistoryOptions extends PlaceOptions {
  /** Maximum number of changes, latest first. Default: 500. */
  readonly limit?: number | undefined;
}

/**
 * Options of `undo()`. Without `to` or `at`, it restores the state before the last change. Status
 * changes do not count.
 */
export interface UndoOptions extends PlaceOptions {
  /** The revision whose state to restore. */
  readonly to?: number | undefined;
  /** The point in time to restore: an age such as `10m`, a timestamp, or a revision. */
  readonly at?: string | undefined;
  /** Only checks the change, without writing it. */
  readonly dryRun?: boolean | undefined;
}

/** Options of `recentChanges()`. The namespace `""` means the whole cluster. */
export interface RecentChangesOptions extends PlaceOptions {
  /** An age such as `10m`, a timestamp, or a revision. Default: the beginning of the history. */
  readonly since?: string | undefined;
  /** Lists only the changes of this user. */
  readonly by?: string | undefined;
  /** Maximum number of changes. Default: 100. */
  readonly limit?: number | undefined;
}

/** Options of `undoSince()`. The namespace `""` means the whole cluster. */
export interface UndoSinceOptions extends Omit<PlanOptions, "since"> {
  /** Only plans and checks the undo, without writing it. */
  readonly dryRun?: boolean | undefined;
}

/**
 * Default timeout for `ready()`. Shorter than the 5 s limit in test runners, so that the user sees
 * our error instead of the runner's timeout.
 */
export const READY_TIMEOUT_MS = 4_000;

/** Options of `ready()`. */
export interface ReadyOptions extends PlaceOptions {
  /** Timeout. Default: 4,000. For `ready()` and `url()` of a `Cluster` outside vitest and Jest: 60,000. */
  readonly timeoutMs?: number;
}

/** Options of `logs()`. */
export interface LogOptions extends PlaceOptions {
  /** Container name. Default: the pod's first container. */
  readonly container?: string;
}

/** Options of `url()`. */
export interface UrlOptions extends ReadyOptions {
  /** Port name or number. Default: the first port. */
  readonly port?: string | number;
}

interface Operations {
  readonly apply: ApplyOptions;
  readonly history: HistoryOptions;
  readonly recentChanges: RecentChangesOptions;
  readonly undo: UndoOptions;
  readonly undoSince: UndoSinceOptions;
  readonly ready: ReadyOptions;
  readonly logs: LogOptions;
  readonly url: UrlOptions;
}

const NAMES: { readonly [Name in keyof Operations]: OptionNames<Operations[Name]> } = {
  apply: { namespace: true, atomic: true },
  history: { namespace: true, limit: true },
  recentChanges: { namespace: true, since: true, by: true, limit: true },
  undo: { namespace: true, to: true, at: true, dryRun: true },
  undoSince: {
    namespace: true,
    by: true,
    except: true,
    force: true,
    deleteData: true,
    dryRun: true,
  },
  ready: { namespace: true, timeoutMs: true },
  logs: { namespace: true, container: true },
  url: { namespace: true, timeoutMs: true, port: true },
};

/** Returns the options of an operation. Throws `TypeError` if one is misspelt, or is a selector without a value. */
export function checkOptionNames<Name extends keyof Operations>(
  operation: Name,
  options: Operations[Name] | undefined,
): Operations[Name] | undefined {
  if (!options) return undefined;
  checkOptions(`${operation}()`, options, NAMES[operation]);
  checkSelectors(`${operation}()`, options);
  // `null` would mean the whole cluster.
  if (options.namespace !== undefined) checkString(`${operation}(): namespace`, options.namespace);
  return options;
}
