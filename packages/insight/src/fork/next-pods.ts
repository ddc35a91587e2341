/**
 * Tries the next pod of each workload against changed quotas and admission rules. Such rules leave
 * running pods alone, so the fork's controllers would not notice them.
 */
import { CRON_JOBS, isApiError, keyOf, type KubeObject, PODS, type Resource } from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { parseQuantity } from "@sagong/api/meta";
import { type Answer, problemAnswer } from "../why/answer.ts";
import { subjectOf } from "../why/subjects.ts";
import type { ClusterFork } from "./cluster-fork.ts";
import { copiedItems } from "./copy-cluster.ts";
import type { NarrowCopy } from "./narrow-copy.ts";
import type { WorkloadObject } from "./outcome/workload.ts";
import type { ChangeTarget } from "./predict-change.ts";
import type { ServerAdmission } from "./server-admission.ts";
import { advanceUntilSettled } from "./virtual-time.ts";
import { WORKLOADS } from "./workloads.ts";

export interface PodTrial {
  readonly copy: NarrowCopy;
  readonly fork: ClusterFork;
  readonly admission: ServerAdmission;
}

/** One answer for each workload whose next pod is refused, where `targets` alter the rules. */
export async function tryNextPods(
  trial: PodTrial,
  targets: readonly ChangeTarget[],
): Promise<readonly Answer[]> {
  const { copy, fork, admission } = trial;
  if (!admission.altersRules(targets)) return [];
  const answers: Answer[] = [];
  for (const resource of [...WORKLOADS, CRON_JOBS] as readonly Resource[]) {
    const { items } = await fork.client.list(resource);
    for (const object of [...items, ...copiedItems(copy.aside, resource)]) {
      const pod = nextPodOf(resource, object);
      if (!pod || !admission.altersRules(targets, pod)) continue;
      const refusal = await findRefusal(trial, pod);
      if (refusal === undefined) continue;
      const key = keyOf(object);
      const about = `${resource.kind.toLowerCase()}/${key.name}`;
      const text = `could not create its next pod: ${refusal}`;
      answers.push(problemAnswer(about, text, { subject: subjectOf(resource, key) }));
    }
  }
  return answers;
}

/** The refusals after a change that are neither old nor `told` already. */
export function newRefusals(
  { before, after }: { readonly before: readonly Answer[]; readonly after: readonly Answer[] },
  told: readonly Answer[],
): readonly Answer[] {
  const idOf = ({ about, subject }: Answer): string => `${subject?.namespace} ${about}`;
  // The amounts of a quota change with every pod.
  const refusalOf = (one: Answer): string => `${idOf(one)} ${one.text.split(", requested: ")[0]}`;
  const known = new Set([...before.map(refusalOf), ...told.map(idOf)]);
  return after.filter((one) => !known.has(refusalOf(one)) && !known.has(idOf(one)));
}

async function findRefusal({ fork, admission }: PodTrial, pod: Pod): Promise<string | undefined> {
  try {
    await admission.tryPod(pod, (shaped) =>
      advanceUntilSettled(fork.clock, fork.client.create(PODS, shaped, { dryRun: true })),
    );
    return undefined;
  } catch (error) {
    if (!isApiError(error)) throw error;
    if (!isApiError(error, "Forbidden", "Invalid") || fitsAsReplacement(error.message))
      return undefined;
    return error.message.replace(/^pods "[^"]*" is forbidden: /, "");
  }
}

/** A quota that is merely full admits the pod that replaces another. */
function fitsAsReplacement(message: string): boolean {
  const lists = /exceeded quota: .*, requested: (.*), used: (.*), limited: (.*)/.exec(message);
  if (!lists) return false;
  const [requested = [], used = [], limited = []] = lists
    .slice(1)
    .map((list) => list.split(",").map((pair) => parseQuantity(pair.split("=")[1] ?? "") ?? 0n));
  return limited.every((most, at) =>
    [requested, used].every((amounts) => (amounts[at] ?? 0n) <= most),
  );
}

/** Undefined if the workload wants no more pods, or if another workload stands for it. */
function nextPodOf(resource: Resource, object: KubeObject): Pod | undefined {
  const { namespace, name = "", ownerReferences = [], deletionTimestamp } = object.metadata;
  // The resource determines the type.
  const { spec, status } = object as WorkloadObject;
  const template = spec?.template ?? (object as CronJob).spec?.jobTemplate?.spec?.template;
  const isPart = ownerReferences.some(({ kind }) => ["Deployment", "CronJob"].includes(kind));
  const isOver = spec?.replicas === 0 || (resource.kind === "Job" && !status?.active);
  if (!template?.spec || isPart || isOver || deletionTimestamp) return undefined;
  const claims = ((object as StatefulSet).spec?.volumeClaimTemplates ?? []).map(
    ({ metadata: { name: volume = "" } }) => ({
      name: volume,
      persistentVolumeClaim: { claimName: `${volume}-${name}-0` },
    }),
  );
  const others = template.spec.volumes?.filter((one) => !claims.some((it) => it.name === one.name));
  const { labels, annotations } = template.metadata ?? {};
  return {
    metadata: { namespace, name: `${name.slice(0, 200)}-next`, labels, annotations },
    spec: { ...template.spec, volumes: [...claims, ...(others ?? [])] },
  };
}
