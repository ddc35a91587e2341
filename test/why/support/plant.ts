import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { FailureCluster } from "./failure-cluster.ts";
import type { Failure } from "./failure.ts";
import type { Site } from "./site.ts";
import { prints } from "./symptoms.ts";

const STATEFUL_SETS = { apiVersion: "apps/v1", kind: "StatefulSet", plural: "statefulsets" };

/** Plants the failure, and waits until a user would see it. */
export async function plantFailure(cluster: FailureCluster, failure: Failure): Promise<void> {
  await plantAt(await cluster.openSite(failure.name, false), failure);
}

export async function plantAt(site: Site, failure: Failure): Promise<void> {
  await failure.plant(site);
  await site.until(
    "the symptom shows",
    async () => (await failure.symptom(site)) && (!failure.isGreen || site.isGreen({ podsMin: 1 })),
  );
  // A busy controller creates pods some seconds before it writes the first status.
  await site.until("the workloads have a status", () => haveStatuses(site));
}

/** Plants the same objects without the mistake, and waits until they work. */
export async function plantHealthyTwin(cluster: FailureCluster, failure: Failure): Promise<void> {
  const site = await cluster.openSite(failure.name, true);
  await failure.plant(site);
  await site.until(
    "everything works",
    async () => (await isWorking(site)) && !(await failure.symptom(site)),
  );
}

async function haveStatuses({ client, namespace }: Site): Promise<boolean> {
  const workloads = [
    ...(await client.deployments.list({ namespace })),
    ...(await client.replicaSets.list({ namespace })),
    ...(await client.resource<StatefulSet>(STATEFUL_SETS).list({ namespace })),
  ];
  return workloads.every(
    ({ metadata, status }) => status?.observedGeneration === metadata.generation,
  );
}

async function isWorking(site: Site): Promise<boolean> {
  const { namespace, client } = site;
  const deployments = await client.deployments.list({ namespace });
  const isRolledOut = deployments.every(
    ({ metadata, status }) =>
      status?.observedGeneration === metadata.generation &&
      status?.replicas === status?.updatedReplicas &&
      !status?.unavailableReplicas,
  );
  const sets = await site.kind("apps/v1", "StatefulSet").list({ namespace });
  const jobs = await site.kind("batch/v1", "Job").list({ namespace });
  const hasCaller = deployments.some(({ metadata }) => metadata.name === "front");
  return (
    isRolledOut &&
    jobs.every((job) => JSON.stringify(job).includes("completionTime")) &&
    (await site.isGreen({ podsMin: sets.length })) &&
    (!hasCaller || prints("front", /^ok$/)(site))
  );
}
