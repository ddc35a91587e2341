/** Stops an app, and removes its containers and volumes. */
import { ifFound } from "@sagong/api";
import { dataKindOf } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { ContainerCluster } from "@sagong/orchestrator/in-container";
import type { CommandContext } from "@sagong/orchestrator/parts";
import type { ProjectSelection } from "../../project/load-project.ts";
import { OWN_LABEL } from "../../project/project-apps.ts";
import { readProject } from "../../project/project-records.ts";
import { endProjectProcess } from "../projects/project-process.ts";
import { withProjectSession } from "../projects/project-session.ts";
import {
  prepareClusterOpener,
  isClusterRunning,
  leaveCluster,
} from "../projects/shared-cluster.ts";
import { removeApp } from "../remove-app.ts";
import { removeAnonymousVolumes, removeVolumes } from "./remove-volumes.ts";

export async function down(
  choice: ProjectSelection,
  { volumes, namespace }: { readonly volumes: boolean; readonly namespace: string },
  context: CommandContext,
): Promise<void> {
  const { io, clock, progress } = context;
  const { dataDir } = choice;
  const place = { dataDir, namespace };
  await endProjectProcess(place, { clock, signal: io.signal });
  const { name, runs, label, isCompose, hasAnonymousVolumes } = readProject(dataDir, namespace);
  // A stopped cluster would bring the app back at its next start, so start the cluster to remove
  // the app.
  const hasVolumesInCluster = !isCompose || ContainerCluster.find(dataDir, context) !== undefined;
  const needsCluster =
    runs !== undefined || ((volumes || hasAnonymousVolumes) && hasVolumesInCluster);
  if (!needsCluster && !(await isClusterRunning(dataDir, context))) {
    if (volumes) await removeVolumes(choice, namespace, context);
    else progress.say(`${name} does not run.`);
    await removeAnonymousVolumes(place, context);
    return;
  }
  const open = await prepareClusterOpener(
    { dataDir, isDetached: false },
    { workloads: [] },
    context,
  );
  const cluster = await open();
  try {
    await withProjectSession(place, io, async (session) => {
      const signal = AbortSignal.any([session.signal, io.signal]);
      await progress.step(`Stopping ${name}`, () =>
        removeApp({ ...session, signal }, place, { waits: true }),
      );
      if (volumes) await removeData(session, label);
    });
    await removeAnonymousVolumes(place, context);
    if (volumes) await removeVolumes(choice, namespace, context);
  } finally {
    await leaveCluster(cluster, place, context);
  }
}

async function removeData({ calls, resources }: Session, label: string): Promise<void> {
  for (const resource of resources.listableResources().filter(dataKindOf)) {
    const { items } = await calls.list(resource, { labelSelector: `${OWN_LABEL}=${label}` });
    for (const { metadata } of items) await ifFound(calls.delete(resource, metadata, {}));
  }
}
