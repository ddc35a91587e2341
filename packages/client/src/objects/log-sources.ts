/**
 * Finds the containers whose logs are requested. The user can name a pod, a workload or a selector.
 */
import { PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { DEFAULT_CONTAINER, defaultContainer } from "./default-container.ts";
import { keyIn, type ServerResource, formatObjectName } from "./discovery.ts";
import { ObjectError } from "./object-error.ts";
import { objectPods } from "./object-pods.ts";
import type { ObjectSession } from "./object-session.ts";

export interface LogSelection {
  /** A pod, an object with pods, or a label selector. */
  readonly of: { readonly resource: ServerResource; readonly name: string } | string;
  /** Default: the container in the pod's annotation, else its first one. */
  readonly container?: string | undefined;
  readonly allContainers?: boolean;
  readonly allPods?: boolean;
  /** Called with a message if there were several pods or containers to choose from. */
  readonly note: (text: string) => void;
}

export interface LogSource {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}

/** Throws `ObjectError` if nothing is found. */
export async function findLogSources(
  session: ObjectSession,
  choice: LogSelection,
): Promise<readonly LogSource[]> {
  const pods = await findPods(session, choice);
  return pods.flatMap((pod) => containersOf(session, pod, choice));
}

async function findPods(
  session: ObjectSession,
  choice: LogSelection,
): Promise<readonly Stored<Pod>[]> {
  const { calls, namespace } = session;
  const { of, note } = choice;
  if (typeof of === "string") {
    const { items } = await calls.list(PODS, { namespace, labelSelector: of });
    if (items.length === 0) note(`No resources found in ${namespace} namespace.`);
    return items as readonly Stored<Pod>[]; // The resource determines the type.
  }
  const { resource, name } = of;
  const object = await calls.get(resource, keyIn(namespace, { resource, name }));
  // The cast is safe, because the condition checks that the object is a pod.
  if (resource.group === "" && resource.resource === "pods") return [object as Stored<Pod>];
  const pods = await objectPods(session, object);
  if (!pods) {
    throw new ObjectError(
      `cannot get the logs from ${formatObjectName(resource, name)}: it selects no pods`,
    );
  }
  if (choice.allPods) return pods;
  const [first] = pods;
  if (!first) {
    throw new ObjectError(`${formatObjectName(resource, name)} has no pods`);
  }
  if (pods.length > 1) {
    note(`Found ${pods.length} pods, using pod/${first.metadata.name}`);
  }
  return [first];
}

function containersOf(
  { namespace }: ObjectSession,
  pod: Stored<Pod>,
  choice: LogSelection,
): readonly LogSource[] {
  const { metadata, spec } = pod;
  const place = { namespace: metadata.namespace ?? namespace, pod: metadata.name };
  const containers = (spec?.containers ?? []).map(({ name }) => name);
  const inits = (spec?.initContainers ?? []).map(({ name }) => name);
  const ephemeral = (spec?.ephemeralContainers ?? []).map(({ name }) => name);
  const known = [...inits, ...containers, ...ephemeral];
  if (choice.allContainers) return known.map((container) => ({ ...place, container }));
  if (choice.container !== undefined) {
    if (known.includes(choice.container)) return [{ ...place, container: choice.container }];
    throw new ObjectError(`container ${choice.container} is not valid for pod ${place.pod}`);
  }
  const annotated = metadata.annotations?.[DEFAULT_CONTAINER];
  const container = defaultContainer(pod);
  if (container === undefined) throw new ObjectError(`pod ${place.pod} has no containers`);
  if (known.length > 1 && container !== annotated) {
    const others = [
      ...containers,
      ...ephemeral.map((name) => `${name} (ephem)`),
      ...inits.map((name) => `${name} (init)`),
    ];
    choice.note(`Defaulted container "${container}" out of: ${others.join(", ")}`);
  }
  return [{ ...place, container }];
}
