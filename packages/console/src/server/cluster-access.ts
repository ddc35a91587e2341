/** The user's connection to the cluster, together with the cluster's current types. */
import type { ObjectKey } from "@sagong/api";
import type { Clock } from "@sagong/base";
import {
  discover,
  keyIn,
  ObjectError,
  type ObjectSession,
  openPastSession,
  type ServerResource,
  UnknownTypeError,
} from "@sagong/client/objects";
import { isForeignServer } from "@sagong/insight/inquiry";
import { readClusterStatus } from "@sagong/insight/status";
import type { ObjectLocation } from "../protocol/objects.ts";
import { Previews } from "./actions/previews.ts";
import type { PortForwards } from "./forward/port-forwards.ts";
import type { Shells } from "./terminal/shells.ts";
import type { StoreAccess } from "./store/store-access.ts";
import { AnswerCache } from "./lasting-answers.ts";
import { TypeDocuments } from "./schema/type-documents.ts";
import { NameIndex } from "./search/name-index.ts";
import { SharedStatuses } from "./shared-statuses.ts";
import { SourceMonitor } from "./source-monitor.ts";
import { SharedTableReflectors } from "./tables/shared-table-reflectors.ts";

export interface LocatedObject {
  readonly resource: ServerResource;
  readonly key: ObjectKey;
}

/** Number of earlier states whose tables are kept. */
const MAX_PAST = 5;
/** A full check holds all pods in memory. With more, only what looks unhealthy is explained. */
export const MAX_CHECKED_PODS = 2_000;

export interface ClusterAccessOptions {
  /** URL of the API server. Empty without one. */
  readonly server: string;
  readonly clock: Clock;
  readonly store: StoreAccess;
  readonly forwards: PortForwards;
  readonly shells: Shells;
  /** For an earlier state: the access to the present. */
  readonly present?: ClusterAccess;
}

export class ClusterAccess {
  /** URL of the API server. */
  readonly server: string;
  /** Always the present state. */
  readonly store: StoreAccess;
  readonly forwards: PortForwards;
  readonly shells: Shells;
  readonly clock: Clock;
  readonly present: ClusterAccess;
  readonly isPast: boolean;
  readonly lasting: AnswerCache = new AnswerCache();
  readonly names: NameIndex = new NameIndex();
  readonly previews: Previews = new Previews();
  readonly statuses: SharedStatuses;
  readonly monitor: SourceMonitor;
  readonly #place: ClusterAccessOptions;
  #session: ObjectSession | undefined;
  #tables: SharedTableReflectors | undefined;
  #typeDocuments: TypeDocuments | undefined;
  /** Earlier states that were asked for, by their revisions. */
  readonly #past = new Map<number, ClusterAccess>();

  /** Without a session, only the store is available. */
  constructor(session: ObjectSession | undefined, place: ClusterAccessOptions) {
    const { server, clock, store, forwards, shells, present = this } = place;
    this.#place = place;
    this.#session = session;
    this.server = server;
    this.clock = clock;
    this.store = store;
    this.forwards = forwards;
    this.shells = shells;
    this.present = present;
    this.isPast = present !== this;
    const onReturn = (): void => this.#forgetReadings();
    this.monitor = new SourceMonitor({ clock, calls: session?.calls, store, onReturn });
    this.statuses = new SharedStatuses(
      (namespace, checkWanted) =>
        readClusterStatus(this.session, { namespace, maxPods: MAX_CHECKED_PODS, checkWanted }),
      clock,
    );
  }

  get hasSession(): boolean {
    return this.#session !== undefined;
  }

  /** Throws `ObjectError` if the console has only a store. */
  get session(): ObjectSession {
    if (this.#session) return this.#session;
    throw new ObjectError("there is no kubeconfig, so the console shows only the store");
  }

  /** Whether the API server is not Sagong's. */
  isForeign(): Promise<boolean> {
    return this.lasting.get(["isForeign"], () => isForeignServer(this.session.calls));
  }

  get tables(): SharedTableReflectors {
    this.#tables ??= new SharedTableReflectors(this.session, this.isPast);
    return this.#tables;
  }

  get typeDocuments(): TypeDocuments {
    this.#typeDocuments ??= new TypeDocuments(this.session);
    return this.#typeDocuments;
  }

  /**
   * The cluster as it was at a store revision, or as it is now if `revision` is undefined. Rejects
   * with `ObjectError` if the API server is not Sagong's. Rejects with `ApiError` if the revision
   * is older than the history.
   */
  async at(revision: number | undefined): Promise<ClusterAccess> {
    if (revision === undefined) return this;
    const known = this.#past.get(revision);
    if (known) return known;
    const session = await openPastSession(this.session, String(revision));
    const past = new ClusterAccess(session, { ...this.#place, present: this });
    this.#past.set(revision, past);
    const [oldest] = this.#past;
    if (oldest && this.#past.size > MAX_PAST) {
      this.#past.delete(oldest[0]);
      oldest[1].close();
    }
    return past;
  }

  /** Drops the watches and answers that an outage may have left hanging or outdated. */
  #forgetReadings(): void {
    this.statuses.forget();
    this.close();
    this.#past.clear();
  }

  close(): void {
    this.#tables?.close();
    this.names.close();
    for (const past of this.#past.values()) past.close();
  }

  /** Reads the types again: custom ones come and go. */
  async refresh(): Promise<ObjectSession> {
    const { session } = this;
    this.#session = { ...session, resources: await discover(session.calls) };
    return this.#session;
  }

  /** Finds the type of an object, and its key. Rejects with `ObjectError` if there is no such type. */
  async locate({ type, namespace, name }: ObjectLocation): Promise<LocatedObject> {
    if (typeof type !== "string" || typeof name !== "string") {
      throw new ObjectError("expected the type and the name of an object");
    }
    const resource = await this.resource(type);
    return { resource, key: keyIn(namespace, { resource, name }) };
  }

  /** Finds a type such as `pods` or `deployments.apps`. Rejects with `ObjectError` if there is none. */
  async resource(type: string): Promise<ServerResource> {
    try {
      return this.session.resources.find(type);
    } catch (error) {
      if (!(error instanceof UnknownTypeError)) throw error;
      return (await this.refresh()).resources.find(type);
    }
  }
}
