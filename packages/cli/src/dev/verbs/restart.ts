/** `sagong dev restart`: replaces the containers of services by new ones with the same settings. */
import { type KubeObject, PODS } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { serviceState, serviceStateText } from "@sagong/api/types";
import { followObjects, keyIn, LAST_APPLIED, startDeadline } from "@sagong/client/objects";
import { createProgram } from "../../command-line.js";
import { CommandError } from "../../objects/session/errors.js";
import type { Session } from "../../objects/session/session.js";
import { EXIT_OK, type Io } from "../../terminal.js";
import { recreate } from "../deploy.js";
import { RESTARTED_AT } from "../development-object.js";
import type { App } from "../project-apps.js";
import {
  addProjectFlags,
  projectChoice,
  type ProjectFlags,
  parseAndRun,
  TIMEOUT_MS,
} from "./project-flags.js";
import { chooseApps, listPods, throwNotRunning, withRunningProject } from "./running-project.js";

export function restartVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong dev restart", io)
    .description(
      "Replace the containers of services by new ones with the same settings. Returns when they have started.",
    )
    .argument("[services...]", "default: all");
  return parseAndRun({ program: addProjectFlags(program), args, io }, async (context) => {
    const choice = projectChoice(program.opts<ProjectFlags>());
    const exitCode = await withRunningProject(choice, context, async ({ session, apps: all }) => {
      const apps = chooseApps(all, program.args);
      const old = new Set((await listPods(session)).map(({ metadata }) => metadata.uid));
      // A migration must not run against its database's old container.
      for (const app of apps.toSorted((a, b) => Number(runsOnce(a)) - Number(runsOnce(b))))
        await restart(session, app);
      await waitForStarts(session, apps, (pod) => !old.has(pod.metadata.uid));
      return EXIT_OK;
    });
    return exitCode ?? throwNotRunning(io);
  });
}

function runsOnce({ resource }: App): boolean {
  return ["jobs", "pods"].includes(resource.resource);
}

async function restart(session: Session, app: App): Promise<void> {
  const { resource, name, namespace, service } = app;
  if (runsOnce(app)) {
    const applied = app.object.metadata.annotations?.[LAST_APPLIED];
    if (applied === undefined)
      throw new CommandError(`${service} has no annotation ${LAST_APPLIED}`);
    const object = JSON.parse(applied) as KubeObject; // `deploy()` has applied this object.
    await recreate(session, { resource, name, namespace, object, source: service, place: "" });
    return;
  }
  // A deleted pod would be replaced while it still runs, and the two pods would use the same files.
  const annotations = { [RESTARTED_AT]: new Date(session.clock.wallMs()).toISOString() };
  const patch = { spec: { template: { metadata: { annotations } } } };
  await session.calls.patch(resource, keyIn(namespace, app), { type: "merge", patch });
}

async function waitForStarts(
  session: Session,
  apps: readonly App[],
  isNew: (pod: Pod) => boolean,
): Promise<void> {
  const open = new Set(apps);
  const limit = startDeadline(session.clock, { ms: TIMEOUT_MS, signal: session.signal });
  try {
    for await (const found of followObjects(session, PODS, { signal: limit.signal })) {
      const all = [...found.values()] as readonly Pod[]; // The resource determines the type.
      const staying = all.filter((pod) => isNew(pod) || !apps.some((app) => app.hasPod(pod)));
      for (const app of open) {
        const states = staying.filter(app.hasPod).map((pod) => serviceState(pod, staying));
        const blocked = states.find(({ kind }) => kind === "blocked");
        if (blocked) throw new CommandError(`${app.service} is ${serviceStateText(blocked)}`);
        const started = states.filter((one) =>
          one.kind === "starting" ? one.isRunning : one.kind !== "waiting",
        );
        if (started.length < ((app.object as Deployment).spec?.replicas ?? 1)) continue; // Other kinds have the same field, or none.
        open.delete(app);
        session.io.err(`${app.service} has restarted\n`);
      }
      if (open.size === 0) return;
    }
  } catch (error) {
    if (!limit.hasPassed()) throw error;
    const names = [...open].map(({ service }) => service).join(", ");
    throw new CommandError(`${names} has not started within ${TIMEOUT_MS / 1_000} s`);
  } finally {
    limit.cancel();
  }
}
