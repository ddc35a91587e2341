/** The functions that are passed to `reconcile` and `cleanup` during one run for one object. */
import { ifFound, keyOf, keyText, type KubeObject, type Resource, type Stored } from "@sagong/api";
import type { ObjectReference } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { EventRecorder } from "@sagong/client/controller";
import { readinessOf } from "@sagong/client/objects";
import type { ListOptions, Owned, ToolsWithList } from "./controller.ts";
import { checkSelectorOption, labelSelection } from "./label-selection.ts";
import type { ReportedCondition } from "./next-status.ts";
import { type KnownKind, type OtherKind, resourceOf } from "./owned-kinds.ts";
import type { OwnedObjects, Wanted } from "./owned-objects.ts";
import type { WatchedObjects } from "./watched-objects.ts";

export interface RunToolsOptions {
  readonly object: Stored;
  readonly about: ObjectReference;
  readonly client: ObjectClient;
  readonly recorder: EventRecorder;
  readonly owned: OwnedObjects;
  readonly watched: WatchedObjects;
  /** Resources that `read()` may read. */
  readonly readable: readonly Resource[];
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export class RunTools implements ToolsWithList {
  readonly signal: AbortSignal;
  readonly #options: RunToolsOptions;
  readonly #conditions = new Map<string, ReportedCondition>();
  readonly #owned = new Map<string, number>();

  constructor(options: RunToolsOptions) {
    this.#options = options;
    this.signal = options.signal;
  }

  get conditions(): readonly ReportedCondition[] {
    return [...this.#conditions.values()];
  }

  /** Maps the UID of each object that this run owns to the version that the run saw. */
  get owned(): ReadonlyMap<string, number> {
    return this.#owned;
  }

  // The functions are fields, because authors destructure them: `{ own, condition }`.

  readonly own = async (wanted: Wanted<KubeObject>): Promise<Owned<never>> => {
    this.signal.throwIfAborted();
    const { resource, object } = await this.#options.owned.apply(wanted, this.#options.object);
    const { uid = "", resourceVersion } = object.metadata;
    this.#owned.set(uid, Number(resourceVersion));
    const isReady = readinessOf(resource, object).state === "ready";
    // Not enumerable, so that a copy of the object can be sent to the server.
    return Object.defineProperty({ ...object }, "isReady", { value: isReady }) as Owned<never>; // The result has the type of the wanted object.
  };

  readonly read = async (
    kind: KnownKind | OtherKind,
    name: string,
    namespace: string | undefined = this.#options.object.metadata.namespace,
  ): Promise<never> => {
    const { readable, client, watched, object } = this.#options;
    const asked = resourceOf(kind);
    const resource = readable.find(
      (one) => one.group === asked.group && one.resource === asked.resource,
    );
    if (!resource) {
      throw new Error(
        `read(): the controller does not read ${asked.kind}: add "${asked.kind}" to reads`,
      );
    }
    const key = { name, namespace: resource.namespaced ? namespace : undefined };
    watched.recordRead(keyText(keyOf(object)), resource, key);
    return (await ifFound(client.get(resource, key, { signal: this.signal }))) as never; // The type of the kind.
  };

  readonly list = async (
    kind: KnownKind | OtherKind,
    options: ListOptions = {},
  ): Promise<never> => {
    checkSelectorOption("list()", options);
    const { labelSelector, namespace, allNamespaces = false } = options;
    const { watched, object } = this.#options;
    const resource = resourceOf(kind);
    const asked = namespace ?? (allNamespaces ? undefined : object.metadata.namespace);
    const { matches } = labelSelection("list()", labelSelector);
    const selection = { namespace: resource.namespaced ? asked : undefined, matches };
    return watched.list(keyText(keyOf(object)), resource, selection) as never; // The type of the kind.
  };

  readonly now = (): number => this.#options.clock.wallMs();

  readonly condition = (
    type: string,
    status: boolean | "Unknown",
    message: string = "",
    reason: string = status === true ? type : status === false ? `Not${type}` : "Unknown",
  ): void => {
    const text = status === true ? "True" : status === false ? "False" : status;
    this.#conditions.set(type, { type, status: text, reason, message });
  };

  readonly event = (
    reason: string,
    message: string,
    type: "Normal" | "Warning" = "Normal",
  ): void => {
    const { about, recorder } = this.#options;
    recorder.record({ about, type, reason, message });
  };
}
