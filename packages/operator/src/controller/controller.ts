/** Defines a controller: a function that makes the cluster as an object wants it. */
import type { KubeObject } from "@sagong/api";
import type { Kind } from "../kind/kind.js";
import { runControllers, type RunOptions } from "../run/run-controllers.js";
import { type KnownKind, type KnownKinds, type OtherKind, resourceOf } from "./owned-kinds.js";
import type { Wanted } from "./owned-objects.js";

/** For example `30s`, `5m` or `1h30m`. */
export type Duration = `${number}${"ms" | "s" | "m" | "h"}${string}`;

/** An object as the API server returns it. */
export type Owned<T extends KubeObject> = T & {
  /** Whether it works: for a Deployment, whether all pods of its last version are available. */
  readonly isReady: boolean;
};

/** Type of `own()`. */
export interface Own {
  <Name extends KnownKind>(
    object: Wanted<KnownKinds[Name]> & { readonly kind: Name },
  ): Promise<Owned<KnownKinds[Name]>>;
  <const T extends Partial<KubeObject>>(
    object: T["kind"] extends KnownKind ? never : T,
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
   * Creates the object, or changes it if it is different. Its name, namespace and owner are given. An object that a
   * later run does not own any more is deleted.
   */
  readonly own: Own;
  /** Reads an object of a kind in `reads` or `owns`. Resolves with undefined if it does not exist. */
  readonly read: Read;
  /**
   * Sets a condition in the status, such as `condition("Ready", false, "0 of 2 pods")`. Default of the reason: `Ready`
   * or `NotReady`.
   */
  readonly condition: (
    type: string,
    status: boolean | "Unknown",
    message?: string,
    reason?: string,
  ) => void;
  /** Records an event, which `kubectl describe` shows. Default type: `Normal`. */
  readonly event: (reason: string, message: string, type?: "Normal" | "Warning") => void;
  /** The current time in milliseconds, as `Date.now()` returns it. A simulation has a time of its own. */
  readonly now: () => number;
  /** Aborted when the controller stops or another replica becomes the leader. */
  readonly signal: AbortSignal;
}

/** Result of `reconcile`. */
export interface Outcome<Status> {
  /** Runs again after this time, even if nothing changes. */
  readonly againAfter?: Duration | undefined;
  /**
   * Whether `own()` got everything that should exist, so that other objects of this owner can be deleted. Default: true,
   * but false with `againAfter`.
   */
  readonly complete?: boolean | undefined;
  /** Fields of the status. They replace the previous ones. Conditions are kept. */
  readonly status?: Omit<Status, "conditions" | "observedGeneration"> | undefined;
}

type StatusOf<T> = T extends { readonly status?: infer Status } ? NonNullable<Status> : object;

/** A change that `validate` judges. */
export interface ValidatedChange<T extends KubeObject> {
  /** The object as it is stored. Undefined for a new one. */
  readonly before: T | undefined;
  /** Name of the user. */
  readonly user: string;
}

/** Options of `controller()`. */
export interface ControllerOptions<T extends KubeObject> {
  /** Kinds of the objects that `own()` gets. A change of such an object runs `reconcile` of its owner. */
  readonly owns?: readonly (KnownKind | OtherKind)[] | undefined;
  /** Kinds of the objects that `read()` reads. */
  readonly reads?: readonly (KnownKind | OtherKind)[] | undefined;
  /** Makes the cluster as the object wants it. It must give the same result however often it runs. */
  reconcile(object: T, tools: Tools): Promise<Outcome<StatusOf<T>> | void>;
  /** Runs before a deleted object goes. Only needed for things outside of the cluster, because owned objects go by themselves. */
  cleanup?(object: T, tools: Omit<Tools, "own">): Promise<void>;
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
  /** Name in leases, labels and metrics. Default: that of the kind's definition, such as `sites.example.com`. */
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

/** Defines a controller for the objects of a kind. Throws `TypeError` if `owns` or `reads` name an unknown kind. */
export function controller<T extends KubeObject>(
  kind: Kind<T>,
  options: ControllerOptions<T>,
): Controller<T> {
  for (const one of [...(options.owns ?? []), ...(options.reads ?? [])]) resourceOf(one);
  const { name = `${kind.plural}.${kind.group}` } = options;
  const defined: Controller<T> = {
    name,
    kind,
    options,
    run: (how) => runControllers([defined], how),
  };
  return defined;
}
