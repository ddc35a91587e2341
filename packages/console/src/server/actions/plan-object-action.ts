/** Plans an action on objects, with the same requests as kubectl. */
import { JOBS, type KubeObject } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import { changedFields } from "@sagong/api/patch";
import {
  DataLossFinder,
  formatObjectName,
  jobOfCronJob,
  ObjectError,
  type ObjectSession,
  restartPatch,
} from "@sagong/client/objects";
import { chainChanges, copyCluster, predictChange, scale } from "@sagong/insight/fork";
import { actionsOfType } from "../../actions/offered-actions.ts";
import type { ObjectAction, ObjectsIntent } from "../../protocol/actions.ts";
import type { LocatedObject } from "../cluster-access.ts";
import {
  contentOf,
  FIELD_MANAGER,
  orFault,
  type Plan,
  type PlannedStep,
  type Planning,
  stepOf,
} from "./plan.ts";

type ActionIntent = ObjectsIntent & { readonly kind: Exclude<ObjectAction, "drain"> };
type Found = LocatedObject & { readonly current: KubeObject };

/** A job's name becomes the value of a label. */
const MAX_JOB_NAME_LENGTH = 63;
/** The simulation creates each pod in the console's memory. */
const MAX_SIMULATED_REPLICAS = 1_000;

export async function planObjectAction(intent: ActionIntent, planning: Planning): Promise<Plan> {
  const { kind, places, replicas = NaN } = intent;
  if (!Array.isArray(intent.places)) throw new ObjectError("places is no list, expected objects");
  if (kind === "scale" && !(Number.isInteger(replicas) && replicas >= 0))
    throw new ObjectError(`replicas is ${replicas}, expected a whole number of 0 or more`);
  const { session } = planning;
  const data = new DataLossFinder(session);
  const steps: PlannedStep[] = [];
  for (const place of places) {
    if (!actionsOfType(place.type).includes(kind === "force" ? "delete" : kind))
      throw new ObjectError(`${place.type} have no action ${kind}`);
    const { resource, key } = await planning.locate(place);
    const subject = { about: formatObjectName(resource, key.name), namespace: key.namespace };
    const plan = async (): Promise<PlannedStep> => {
      const current = await session.calls.get(resource, key);
      return planStep(intent, { resource, key, current }, { ...planning, data });
    };
    steps.push(await orFault(subject, plan));
  }
  if (kind !== "scale" || replicas * places.length > MAX_SIMULATED_REPLICAS) return { steps };
  const targets = steps.flatMap(({ target }) => target ?? []);
  const namespaces = new Set(targets.flatMap(({ key }) => key.namespace ?? []));
  const change = chainChanges(targets.map(({ resource, key }) => scale(resource, key, replicas)));
  return {
    steps,
    predict: async () => predictChange(await copyCluster(session, [...namespaces]), change),
  };
}

async function planStep(
  { kind, replicas }: ActionIntent,
  found: Found,
  { session, atMs, data }: Planning & { readonly data: DataLossFinder },
): Promise<PlannedStep> {
  const { resource, key, current } = found;
  const { spec } = current as Deployment; // Other objects lack these fields.
  const isDeployment = resource.kind === "Deployment";
  const planPatch = async (patch: object, subresource?: string): Promise<PlannedStep> => {
    const options = { type: "merge", patch, subresource, fieldManager: FIELD_MANAGER } as const;
    const write = ({ calls }: ObjectSession): Promise<KubeObject> =>
      calls.patch(resource, key, options);
    const patched = await write(session);
    const object = subresource ? { ...current, spec: { ...spec, replicas } } : patched;
    const step = stepOf(found, changedFields(current, object), write);
    return { ...step, loss: await data.find({ ...step, action: "revert", resource, object }) };
  };
  switch (kind) {
    case "restart":
      if (spec?.paused) throw new ObjectError("its rollouts are suspended: resume it first");
      return planPatch(restartPatch(new Date(atMs).toISOString()));
    case "scale":
      return planPatch({ spec: { replicas } }, "scale");
    case "suspend":
      return planPatch({ spec: isDeployment ? { paused: true } : { suspend: true } });
    case "resume":
      return planPatch({ spec: isDeployment ? { paused: null } : { suspend: false } });
    case "cordon":
      return planPatch({ spec: { unschedulable: true } });
    case "uncordon":
      return planPatch({ spec: { unschedulable: null } });
    case "run":
      return planJob(found, { session, atMs });
    case "delete":
    case "force": {
      // Without this policy, the pods of a job would stay.
      const options = { propagationPolicy: "Background" };
      const write = ({ calls }: ObjectSession): Promise<unknown> =>
        calls.delete(resource, key, {
          ...options,
          ...(kind === "force" && { gracePeriodSeconds: 0 }),
        });
      await write(session);
      const step = { ...stepOf(found, [], write), action: "delete" } as const;
      const loss = await data.find({ ...step, resource, object: current });
      return { ...step, loss, basis: contentOf(current) };
    }
  }
}

async function planJob(
  { key: { namespace, name: own }, current }: Found,
  { session, atMs }: Pick<Planning, "session" | "atMs">,
): Promise<PlannedStep> {
  const suffix = `-manual-${atMs.toString(36)}`;
  const name = own.slice(0, MAX_JOB_NAME_LENGTH - suffix.length).replace(/\.$/, "") + suffix;
  const job = jobOfCronJob(current as CronJob, name); // Only cron jobs offer the action.
  const object = { ...job, metadata: { ...job.metadata, namespace } };
  const write = ({ calls }: ObjectSession): Promise<unknown> =>
    calls.create(JOBS, object, { fieldManager: FIELD_MANAGER });
  await write(session);
  return { ...stepOf({ resource: JOBS, key: { namespace, name } }, [], write), basis: object };
}
