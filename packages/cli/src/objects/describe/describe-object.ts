/** Describes one object: reads the related objects, and calls the describer of its kind. */
import {
  ENDPOINT_SLICES,
  hideSecretValues,
  ifFound,
  type KubeObject,
  LEASES,
  PODS,
  qualifiedResource,
  REPLICA_SETS,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import { selectorText } from "@sagong/api/selectors";
import { styleOf } from "@sagong/base/terminal";
import {
  type ListCall,
  objectEvents,
  type ServerResource,
  withoutManagedFields,
} from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { describeEndpoints, describeEndpointSlice, describeService } from "./describe-network.ts";
import { describeNode } from "./describe-node.ts";
import { describePod } from "./describe-pod.ts";
import {
  describeAnything,
  describeConfigMap,
  describeNamespace,
  describeSecret,
  describeServiceAccount,
} from "./describe-small.ts";
import { DescribeText } from "./describe-text.ts";
import { describeDeployment, describeReplicaSet } from "./describe-workloads.ts";
import type { Describer, RelatedObjects } from "./describer.ts";

interface DescriberEntry {
  readonly describe: Describer<KubeObject>;
  /** Reads the related objects. */
  readonly related?: (session: Session, object: Stored) => Promise<RelatedObjects>;
}

function describerEntry<T extends KubeObject>(
  describe: Describer<T>,
  related?: (session: Session, object: Stored<T>) => Promise<RelatedObjects>,
): DescriberEntry {
  // Entries are looked up by the object's resource, so the types match.
  return { describe, ...(related ? { related } : {}) } as DescriberEntry;
}

const ENTRIES: Readonly<Record<string, DescriberEntry>> = {
  pods: describerEntry(describePod),
  "deployments.apps": describerEntry<Deployment>(describeDeployment, async (session, owner) => ({
    replicaSets: await listItems(session, REPLICA_SETS, podListCallOf(owner)),
  })),
  "replicasets.apps": describerEntry<ReplicaSet>(describeReplicaSet, async (session, owner) => ({
    pods: await listItems(session, PODS, podListCallOf(owner)),
  })),
  services: describerEntry(describeService, async (session, { metadata }) => {
    const labelSelector = `kubernetes.io/service-name=${metadata.name}`;
    const call = { namespace: metadata.namespace, labelSelector };
    return { endpointSlices: await listItems(session, ENDPOINT_SLICES, call) };
  }),
  endpoints: describerEntry(describeEndpoints),
  "endpointslices.discovery.k8s.io": describerEntry(describeEndpointSlice),
  nodes: describerEntry(describeNode, async (session, { metadata }) => {
    const { name } = metadata;
    const call = { fieldSelector: `spec.nodeName=${name}` };
    return { pods: await listItems(session, PODS, call), lease: await leaseOf(session, name) };
  }),
  namespaces: describerEntry(describeNamespace),
  configmaps: describerEntry(describeConfigMap),
  secrets: describerEntry(describeSecret),
  serviceaccounts: describerEntry(describeServiceAccount),
};

export async function describeObject(
  session: Session,
  { resource, object }: { readonly resource: ServerResource; readonly object: Stored },
  options: { readonly showEvents: boolean },
): Promise<string> {
  const found = ENTRIES[qualifiedResource(resource)] ?? describerEntry(describeAnything);
  const text = new DescribeText(styleOf(session.io));
  // A secret's describer needs the lengths of its values, and only prints those.
  const { metadata } = hideSecretValues(object);
  found.describe(
    text,
    { ...object, metadata },
    {
      events: options.showEvents ? await objectEvents(session, object) : undefined,
      nowMs: session.clock.wallMs(),
      related: (await found.related?.(session, object)) ?? {},
    },
  );
  return text.toString();
}

/** The data that `describeObject` prints, for `-o json`. */
export async function describeAsData(
  session: Session,
  { resource, object }: { readonly resource: ServerResource; readonly object: Stored },
  options: { readonly showEvents: boolean },
): Promise<object> {
  return {
    object: withoutManagedFields(hideSecretValues(object)),
    events: options.showEvents ? await objectEvents(session, object) : undefined,
    related: (await ENTRIES[qualifiedResource(resource)]?.related?.(session, object)) ?? {},
  };
}

async function listItems<T extends KubeObject>(
  { calls }: Session,
  resource: Resource<T>,
  call: ListCall,
): Promise<readonly Stored<T>[]> {
  return (await calls.list(resource, call)).items as readonly Stored<T>[]; // The resource determines the type.
}

function podListCallOf({ metadata, spec }: Deployment | ReplicaSet): ListCall {
  return { namespace: metadata.namespace, labelSelector: selectorText(spec?.selector ?? {}) };
}

/**
 * Reads a node's lease. Undefined if the node has never connected. The lease fields then stay
 * unset.
 */
async function leaseOf({ calls }: Session, name: string): Promise<Lease | undefined> {
  const key = { namespace: "kube-node-lease", name };
  return (await ifFound(calls.get(LEASES, key))) as Lease | undefined; // The resource determines the type.
}
