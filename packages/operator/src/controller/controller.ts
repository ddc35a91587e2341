/** The types of a controller: its options, the tools that it gets, and its outcome. */
import type { KubeObject } from "@sagong/api";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import type { LogLevel } from "@sagong/base";
import type { Kind } from "../kind/kind.ts";
import type { KnownKind, KnownKinds, OtherKind } from "./owned-kinds.ts";
import type { Wanted } from "./owned-objects.ts";
import type { ObjectOfKind, Watch } from "./watch.ts";

/** For example `30s`, `5m` or `1h30m`. */
export type Duration = `${number}${"ms" | "s" | "m" | "h"}${string}`;

/** An object as the API server returns it. */
export type Owned<T extends KubeObject> = T & {
  /**
   * Whether the object is ready. For a Deployment: whether all pods of its latest version are
   * available.
   */
  readonly isReady: boolean;
};

/** Type of `own()`. */
export interface Own {
  <Name extends KnownKind>(
    object: Wanted<KnownKinds[Name]> & { readonly kind: Name },
  ): Promise<Owned<KnownKinds[Name]>>;
  // The compiler reports the error of the last signature, so this one checks known kinds, too.
  <const T extends Partial<KubeObject>>(
    object: T["kind"] extends KnownKind ? Wanted<KnownKinds[T["kind"]]> : T,
  ): Promise<Owned<T & KubeObject>>;
}

/** Type of `read()`. */
export interface Read {
  <Name extends KnownKind>(
    kind: Name,
    name: string,
    namespace?: string,
  ): Promise<KnownKinds[Name] | undefined>;
  <T extends KubeObject>(
    kind: OtherKind<T>,
    name: string,
    namespace?: string,
  ): Promise<T | undefined>;
}

/** Functions that `reconcile` and `cleanup` get besides the object. */
export interface Tools {
  /**
   * Creates the object, or updates it if it differs. Sets the name, namespace and owner
   * automatically. The object is deleted when a later run no longer passes it to `own()`.
   */
  readonly own: Own;
  /**
   * Reads an object of a kind in `reads`, `owns` or `watches` from the API server. Resolves with
   * undefined if it does not exist.
   */
  readonly read: Read;
  /**
   * Sets a condition in the status, such as `condition("Ready", false, "0 of 2 pods")`. The reason
   * defaults to `Ready` or `NotReady`.
   */
  readonly condition: (
    type: string,
    status: boolean | "Unknown",
    message?: string,
    reason?: string,
  ) => void;
  /** Records an event, which `kubectl describe` shows. Default type: `Normal`. */
  readonly event: (reason: string, message: string, type?: "Normal" | "Warning") => void;
  /**
   * The current time in milliseconds, like `Date.now()`. In a simulation, returns the virtual time.
   */
  readonly now: () => number;
  /** Aborted when the controller stops or another replica becomes the leader. */
  readonly signal: AbortSignal;
}

/** Options of `list()`. */
export interface ListOptions {
  /** For example `app=web,tier!=cache` or `{ matchLabels: { app: "web" } }`. Default: all objects. */
  readonly labelSelector?: string | LabelSelector | undefined;
  /** Default: the namespace of the reconciled object, or all namespaces if it has none. */
  readonly namespace?: string | undefined;
  /** Lists the objects of all namespaces, unless `namespace` is set. */
  readonly allNamespaces?: boolean | undefined;
}

/** All functions that `controller()` passes to `reconcile`. */
export interface ToolsWithList extends Tools {
  /**
   * Lists objects of a kind in `watches`, sorted by namespace and name. They come from a cache, which
   * may be a moment behind the API server. Do not change them. `reconcile` runs again when the
   * result changes.
   */
  readonly list: <K extends KnownKind | OtherKind>(
    kind: K,
    options?: ListOptions,
  ) => Promise<readonly ObjectOfKind<K>[]>;
}

/** Result of `reconcile`. */
export interface Outcome<Status> {
  /** Runs again after this time, even if nothing changes. */
  readonly againAfter?: Duration | undefined;
  /**
   * Whether this run passed all desired objects to `own()`. If true, the owner's other objects are
   * deleted. Default: true, or false if `againAfter` is set.
   */
  readonly complete?: boolean | undefined;
  /** Status fields that replace the previous ones. Conditions are kept. */
  readonly status?: Omit<Status, "conditions" | "observedGeneration"> | undefined;
}

type StatusOf<T> = T extends { readonly status?: infer Status } ? NonNullable<Status> : object;

/** A change that `validate` checks. */
export interface ValidatedChange<T extends KubeObject> {
  /** The object as it is stored. Undefined for a new one. */
  readonly before: T | undefined;
  /** Name of the user. */
  readonly user: string;
}

/** Options of `controller()`. To use `list()` with this type, write `ControllerOptions<Site, ToolsWithList>`. */
export interface ControllerOptions<T extends KubeObject, Given extends Tools = Tools> {
  /**
   * Kinds that may be passed to `own()`. When an owned object changes, `reconcile` runs for its
   * owner.
   */
  readonly owns?: readonly (KnownKind | OtherKind)[] | undefined;
  /** Kinds that may be passed to `read()`. */
  readonly reads?: readonly (KnownKind | OtherKind)[] | undefined;
  /**
   * Kinds that may be passed to `list()` and `read()`, and whose changes are followed. When an object
   * changes, `reconcile` runs for each object whose last run has read or listed it. Use `watch()` to
   * cache fewer objects, or to name further objects to reconcile.
   */
  readonly watches?: readonly (KnownKind | OtherKind | Watch)[] | undefined;
  /**
   * Further rules for the operator's cluster role. The rights for `owns`, `reads` and `watches` are
   * added automatically.
   */
  readonly rights?: readonly PolicyRule[] | undefined;
  /** Brings the cluster to the state that the object describes. Must be idempotent. */
  reconcile(object: T, tools: Given): Promise<Outcome<StatusOf<T>> | void>;
  /**
   * Runs before a deleted object is removed. Only needed for resources outside the cluster, because
   * owned objects are deleted automatically.
   */
  cleanup?(object: T, tools: Omit<Given, "own">): Promise<void>;
  /**
   * Checks a new or changed object before it is stored. Returns the reason for a refusal. Prefer `rules` in the kind,
   * which need no running program.
   */
  validate?(
    object: T,
    change: ValidatedChange<T>,
  ): string | undefined | void | Promise<string | undefined | void>;
  /** Changes a new or changed object before it is checked and stored. */
  mutate?(object: T): T | Promise<T>;
  /** Runs `reconcile` for every object after this time. Default: `10h`. */
  readonly resync?: Duration | undefined;
  /** Maximum number of objects that are processed at the same time. Default: 5. */
  readonly workers?: number | undefined;
  /**
   * Name used in leases, labels and metrics. Default: the name of the kind's CRD, such as
   * `sites.example.com`.
   */
  readonly name?: string | undefined;
}

/** A controller that can run against any Kubernetes cluster. */
export interface Controller<T extends KubeObject = KubeObject> {
  readonly name: string;
  readonly kind: Kind<T>;
  readonly options: ControllerOptions<T>;
  /** Runs until the process gets SIGTERM or SIGINT, or until `signal` is aborted. */
  run(options?: RunOptions): Promise<void>;
}

/** Options of `run()`. */
export interface RunOptions {
  /**
   * Path of a kubeconfig. Default: `$KUBECONFIG`, `./.sagong/kubeconfig`, `~/.kube/config`, the pod's service account.
   */
  readonly kubeconfig?: string | undefined;
  /** Context name. Default: the file's current context. */
  readonly context?: string | undefined;
  /** Namespace of the objects. Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** Whether only one of several replicas works at a time. Default: true in a pod, else false. */
  readonly leaderElection?: boolean | undefined;
  /**
   * Port for `/healthz`, `/readyz` and `/metrics`. Default: 8080 in a pod. Elsewhere, no port is
   * opened.
   */
  readonly port?: number | undefined;
  /**
   * Address on which `port` listens. Default in a pod: `$POD_IP`, or all addresses if that is
   * unset. Default elsewhere: `127.0.0.1`.
   */
  readonly host?: string | undefined;
  /** Minimum level of log messages. Default: `info`. */
  readonly logLevel?: LogLevel | undefined;
  /** Stops the controllers. Default: SIGTERM and SIGINT stop them. */
  readonly signal?: AbortSignal | undefined;
}
