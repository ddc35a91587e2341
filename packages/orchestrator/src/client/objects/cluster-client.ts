/**
 * A Kubernetes client for programs. Each kind has a property with typed objects, and manifests use
 * kubectl's formats. The client uses the standard Kubernetes API, so it works with any API server.
 */
import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  ENDPOINT_SLICES,
  EVENTS,
  type KubeObject,
  LEASES,
  NAMESPACES,
  NODES,
  PODS,
  REPLICA_SETS,
  type Resource,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
} from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type {
  ConfigMap,
  Event,
  Namespace,
  Node,
  Pod,
  Secret,
  Service,
  ServiceAccount,
} from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { checkString, type Clock } from "@sagong/base";
import type {
  RecentChanges,
  ToldChange as ObjectChange,
  UndoSincePlan,
} from "@sagong/client/objects";
import { type Kubeconfig, RestConnection, RestObjectClient } from "@sagong/client/rest";
import { ClusterObjects } from "../../cluster-objects.ts";
import {
  type ApplyOptions,
  type HistoryOptions,
  checkOptionNames,
  type LogOptions,
  type ManifestSource,
  type ReadyOptions,
  type RecentChangesOptions,
  type UndoOptions,
  type UndoSinceOptions,
  type UrlOptions,
} from "../../object-options.ts";
import { type ResourceClient, TypedResourceClient } from "./resource-client.ts";

/** A kind for which the client has no property, for example a custom resource. */
export interface ResourceType<T extends KubeObject = KubeObject> {
  /** For example `apps/v1` or `example.com/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** Name in URLs, for example `statefulsets`. */
  readonly plural: string;
  /** Whether its objects belong to namespaces. Default: true. */
  readonly namespaced?: boolean | undefined;
  /** Exists only for the compiler: the type of the objects. */
  readonly __object?: T;
}

/** A client of a Kubernetes API server, Sagong's or any other. */
export interface ClusterClient extends AsyncDisposable {
  /** Default namespace of all calls. */
  readonly namespace: string;
  readonly configMaps: ResourceClient<ConfigMap>;
  readonly deployments: ResourceClient<Deployment>;
  readonly endpointSlices: ResourceClient<EndpointSlice>;
  readonly events: ResourceClient<Event>;
  readonly leases: ResourceClient<Lease>;
  readonly namespaces: ResourceClient<Namespace>;
  readonly nodes: ResourceClient<Node>;
  readonly pods: ResourceClient<Pod>;
  readonly replicaSets: ResourceClient<ReplicaSet>;
  readonly secrets: ResourceClient<Secret>;
  readonly serviceAccounts: ResourceClient<ServiceAccount>;
  readonly services: ResourceClient<Service>;
  /**
   * Client for any other kind: `resource<Widget>({ apiVersion: "example.com/v1", … })`, or a kind of `sagong/operator`.
   */
  resource<T extends KubeObject>(type: ResourceType<T>): ResourceClient<T>;
  /** Creates or updates the objects in the manifests, like `kubectl apply`. Manifests are YAML, JSON or objects. */
  apply(
    manifests: ManifestSource | readonly ManifestSource[],
    options?: ApplyOptions,
  ): Promise<readonly KubeObject[]>;
  /**
   * Returns a read-only client for the cluster's past state. `when` is an age such as `10m`, an RFC
   * 3339 time, or a store revision. This method, `history()` and `undo()` work only with Sagong's
   * API server.
   */
  at(when: string): Promise<ClusterClient>;
  /** Past changes of `deployment/web`, oldest first. The object may already be deleted. */
  history(target: string, options?: HistoryOptions): Promise<readonly ObjectChange[]>;
  /**
   * Restores an object's earlier state by writing it as a new change. Recreates a deleted object.
   */
  undo(target: string, options?: UndoOptions): Promise<KubeObject>;
  /** Lists the changes of people and programs in the namespace, latest first. */
  recentChanges(options?: RecentChangesOptions): Promise<RecentChanges>;
  /**
   * Takes back all changes since `when` as one change, and returns its plan. Rejects if somebody
   * else has changed the same fields later, except with `force` or `dryRun`.
   */
  undoSince(when: string, options?: UndoSinceOptions): Promise<UndoSincePlan>;
  /** Waits until `deployment/web`, `pod/a` … is ready. The error says what is missing. */
  ready(target: string, options?: ReadyOptions): Promise<KubeObject>;
  /** Returns a pod's log. For a target such as `deployment/web`, uses the first pod. */
  logs(target: string, options?: LogOptions): Promise<string>;
  /**
   * Returns a URL (`http://…`) for a pod, a service, or one pod of a workload such as
   * `deployment/web`. Waits until the target is ready.
   */
  url(target: string, options?: UrlOptions): Promise<string>;
  /** Cancels calls in progress, and closes the connections. */
  close(): Promise<void>;
}

export interface ClusterClientDependencies {
  readonly clock: Clock;
  /** Receives the warnings in the server's responses. */
  readonly warn: (message: string) => void;
}

export function createClusterClient(
  config: Kubeconfig,
  { clock, warn }: ClusterClientDependencies,
): ClusterClient {
  const { namespace } = config;
  const connection = new RestConnection(config);
  const client = new RestObjectClient(connection, { onWarning: warn });
  const objects = new ClusterObjects(connection, { clock, warn });
  const of = <T extends KubeObject>(resource: Resource<T>): ResourceClient<T> =>
    new TypedResourceClient(resource, { client, clock, namespace });
  const inNamespace = <Options extends { readonly namespace?: string | undefined }>(
    options?: Options,
  ) => ({
    ...options,
    namespace: options?.namespace ?? namespace,
  });
  const close = (): Promise<void> => {
    objects.close();
    return client.close();
  };
  return {
    namespace,
    configMaps: of(CONFIG_MAPS),
    deployments: of(DEPLOYMENTS),
    endpointSlices: of(ENDPOINT_SLICES),
    events: of(EVENTS),
    leases: of(LEASES),
    namespaces: of(NAMESPACES),
    nodes: of(NODES),
    pods: of(PODS),
    replicaSets: of(REPLICA_SETS),
    secrets: of(SECRETS),
    serviceAccounts: of(SERVICE_ACCOUNTS),
    services: of(SERVICES),
    resource: ({ apiVersion, kind, plural, namespaced = true }) => {
      const [version = "", group = ""] = apiVersion.split("/").toReversed();
      return of({ group, version, resource: plural, kind, namespaced });
    },
    apply: async (manifests, options) =>
      objects.apply(manifests, inNamespace(checkOptionNames("apply", options))),
    at: async (when) => {
      const server = `${config.server.replace(/\/$/, "")}${await objects.pathPrefixAt(when)}`;
      return createClusterClient({ ...config, server }, { clock, warn });
    },
    history: async (target, options) =>
      objects.history(target, inNamespace(checkOptionNames("history", options))),
    undo: async (target, options) =>
      objects.undo(target, inNamespace(checkOptionNames("undo", options))),
    recentChanges: async (options) =>
      objects.recentChanges(inNamespace(checkOptionNames("recentChanges", options))),
    undoSince: async (when, options) =>
      objects.undoSince(
        checkString("undoSince(): when", when),
        inNamespace(checkOptionNames("undoSince", options)),
      ),
    ready: async (target, options) =>
      objects.ready(target, inNamespace(checkOptionNames("ready", options))),
    logs: async (target, options) =>
      objects.logs(target, inNamespace(checkOptionNames("logs", options))),
    url: async (target, options) =>
      objects.url(target, inNamespace(checkOptionNames("url", options))),
    close,
    [Symbol.asyncDispose]: close,
  };
}
