/**
 * Priority: sets a new pod's priority from its priority class or the default class. There can be
 * only one default class. May change `spec.priority`, `spec.priorityClassName` and
 * `spec.preemptionPolicy`.
 */
import { PRIORITY_CLASSES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PriorityClass } from "@sagong/api/gen/scheduling-v1";
import { SYSTEM_PRIORITY_CLASSES } from "@sagong/api/kinds";
import { withDefaults } from "@sagong/api/validation";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

export const PRIORITY: AdmissionPlugin = {
  name: "Priority",
  operations: ["create", "update"],
  resources: ["pods", "priorityclasses.scheduling.k8s.io"],
  admit: (request, reader) => {
    if (request.kind.resource === "priorityclasses") return admitClass(request, reader);
    return request.operation === "create" ? admitPod(request, reader) : keepPriority(request);
  },
};

async function admitPod(request: AdmissionRequest, reader: AdmissionReader): Promise<Pod> {
  const pod = request.object as Pod; // The resource determines the type.
  if (!pod.spec) return pod;
  const found = await classOf(request, pod.spec.priorityClassName, reader);
  const { value, preemptionPolicy = "PreemptLowerPriority" } = found ?? { value: 0 };
  const { priority = value, preemptionPolicy: policy = preemptionPolicy } = pod.spec;
  if (priority !== value) {
    const why = `the integer value of priority (${priority}) must not be provided in pod spec; priority admission controller computed ${value} from the given PriorityClass name`;
    throw admissionForbidden(request, why);
  }
  if (policy !== preemptionPolicy) {
    const why = `the string value of PreemptionPolicy (${policy}) must not be provided in pod spec; priority admission controller computed ${preemptionPolicy} from the given PriorityClass name`;
    throw admissionForbidden(request, why);
  }
  const priorityClassName = found?.metadata.name;
  return { ...pod, spec: { ...pod.spec, priority, preemptionPolicy, priorityClassName } };
}

/** Keeps the priority if an update omits it. */
function keepPriority({ object, before }: AdmissionRequest): Pod {
  const pod = object as Pod; // The resource determines the type, also below.
  const { priority, preemptionPolicy } = (before as Pod | undefined)?.spec ?? {};
  if (!pod.spec || (pod.spec.priority ?? priority) === undefined) return pod;
  return { ...pod, spec: withDefaults(pod.spec, { priority, preemptionPolicy }) };
}

/** The pod's class. Undefined if the pod names none and there is no default. */
async function classOf(
  request: AdmissionRequest,
  name: string | undefined,
  reader: AdmissionReader,
): Promise<PriorityClass | undefined> {
  if (!name) return defaultClass(reader);
  const found =
    (await reader.read(PRIORITY_CLASSES, { name })) ??
    // A new server may not have stored the system classes yet.
    SYSTEM_PRIORITY_CLASSES.find(({ metadata }) => metadata.name === name);
  if (!found) throw admissionForbidden(request, `no PriorityClass with name ${name} was found`);
  return found;
}

/**
 * Returns the default class. If concurrent writes created several defaults, the lowest value wins.
 */
async function defaultClass(reader: AdmissionReader): Promise<PriorityClass | undefined> {
  const classes = await reader.list(PRIORITY_CLASSES);
  return classes
    .filter(({ globalDefault }) => globalDefault)
    .toSorted((a, b) => a.value - b.value)
    .at(0);
}

async function admitClass(
  request: AdmissionRequest,
  reader: AdmissionReader,
): Promise<PriorityClass> {
  const priority = request.object as PriorityClass; // The resource determines the type.
  const found = priority.globalDefault ? await defaultClass(reader) : undefined;
  const { name } = found?.metadata ?? {};
  if (!found || (request.operation === "update" && name === priority.metadata.name))
    return priority;
  const why = `PriorityClass ${name} is already marked as default. Only one default can exist`;
  throw admissionForbidden(request, why);
}
