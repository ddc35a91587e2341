/** Builds the project of this folder, shows the plan, asks, and releases. */
import { isApiError, NODES } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import { errorText, escapeLine } from "@sagong/base";
import { EXIT_FAILURE, EXIT_INTERRUPTED, EXIT_OK, type Io } from "@sagong/base/terminal";
import { CommandError, withSignal } from "@sagong/client/session";
import { defaultStoreFolder } from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import type { DevProject } from "../../project/load-project.js";
import { TIMEOUT_MS } from "../../project/project-apps.js";
import { acmeChoiceOf, type AcmeFlags, checkAcmeChoice } from "../acme-settings.js";
import { hasImage } from "../images/has-image.js";
import { keepImages } from "../images/keep-images.js";
import { planReceivers } from "../images/plan-receivers.js";
import { listNodes } from "../images/send-images.js";
import { checkTarget, type Target } from "../servers/open-target.js";
import { describeFirstRestores, planFirstRestores, restoreFirst } from "./restore-first.js";
import { planAcme } from "./acme-plan.js";
import { checkEnvironment } from "./check-environment.js";
import { checkUnsetVariables } from "./check-unset-variables.js";
import { webhookWarnings } from "./check-webhook.js";
import {
  loadDeployedProject,
  namespaceOf,
  type ReleaseFlags,
  selectProject,
  withTarget,
} from "./deployed-project.js";
import { findAuthor } from "../../project/find-author.js";
import { isolateProject } from "./isolate-project.js";
import { imageVolumeWarnings } from "./image-volume-warnings.js";
import { confirm, offerRelease, type ReleaseOffer } from "./offer-release.js";
import { currentRelease, nextNumber, type Release } from "./release.js";
import { configVersions, normalizeObjects, withInstalledHooks } from "./release-content.js";
import { listReleases } from "./release-store.js";
import { renderChart } from "./render-chart.js";
import { reportAddresses } from "./report-addresses.js";
import { type BuiltImages, resolveImages } from "./resolve-images.js";
import { withBuiltImages } from "./with-built-images.js";
import { withSentImages } from "./with-sent-images.js";

export interface DeployFlags extends ReleaseFlags, AcmeFlags {
  readonly pull?: boolean;
  readonly archive?: string;
  readonly serverNode?: string;
  readonly upgradeServers?: boolean;
  readonly secure?: boolean;
  readonly replace?: string;
  /** False starts a first release empty, even if there are backups. */
  readonly restore?: boolean;
}

interface Deployment {
  readonly project: DevProject;
  readonly built: BuiltImages;
  readonly flags: DeployFlags;
}

/** Resolves with the exit code. `servers` are installed or added first. */
export async function deployProject(
  servers: readonly string[],
  flags: DeployFlags,
  context: CommandContext,
): Promise<number> {
  const { io } = context;
  checkAcmeChoice(acmeChoiceOf(flags));
  // A mistake in the project shows before a server is touched.
  const first = await loadDeployedProject(flags, 1, io);
  const { yes = false, archive, serverNode, upgradeServers } = flags;
  const namespace = namespaceOf(flags, first.name);
  const choice = {
    folder: first.folder,
    servers,
    flags,
    namespace,
    yes,
    mayInstall: true,
    archive,
    serverNode,
    upgradeServers,
    secure: flags.secure,
    replace: flags.replace,
    environment: flags.environment,
  };
  checkTarget(choice, io);
  const { dataDir } = selectProject(flags, 1);
  return withBuiltImages(first.workloads, { ...context, dataDir }, (built) =>
    withTarget(choice, io, async (target) => {
      const project = await fitToCluster(first, target, flags, io);
      return deploy(target, { project, built, flags }, context);
    }),
  );
}

async function fitToCluster(
  project: DevProject,
  target: Target,
  flags: DeployFlags,
  io: Io,
): Promise<DevProject> {
  if (project.isChart) return renderChart(project, target, flags, io);
  const count = project.workloads.length === 0 ? 1 : await countServers(target);
  return count === 1 ? project : loadDeployedProject(flags, count, io);
}

async function countServers({ servers, session }: Target): Promise<number> {
  if (servers.length > 0) return servers.length;
  try {
    return Math.max(
      1,
      (await session.calls.list(NODES, { labelSelector: REAL_NODES })).items.length,
    );
  } catch (error) {
    if (isApiError(error, "Forbidden")) return 1; // A member of a team may not list nodes.
    throw error;
  }
}

export async function deploy(
  { session, servers }: Pick<Target, "session" | "servers">,
  deployment: Deployment,
  context: CommandContext,
): Promise<number> {
  const { io, progress } = context;
  const { flags } = deployment;
  const { yes = false, timeout: timeoutMs = TIMEOUT_MS } = flags;
  const interruptible = withSignal(session, io.signal);
  const { release, releases, remarks } = await draftRelease(
    { session: interruptible, servers },
    deployment,
    context,
  );
  const { objects } = release.content;
  const before = currentRelease(releases)?.content.objects ?? [];
  const acme = await planAcme(interruptible, { choice: acmeChoiceOf(flags), objects, before });
  for (const warning of await webhookWarnings(interruptible, objects)) session.calls.warn(warning);
  for (const warning of acme.warnings) session.calls.warn(warning);
  const isFirst = servers.length > 0 && flags.restore !== false && !currentRelease(releases);
  const restores = isFirst ? await planFirstRestores(interruptible, objects) : [];
  const outcome = await offerRelease(session, {
    release,
    releases,
    servers,
    remarks,
    otherChanges: [...acme.changes, ...describeFirstRestores(restores)],
    yes,
    timeoutMs,
    say: progress.say,
    interrupt: io.signal,
    prepare: async (leased) => {
      const final = await withSentImages(leased, release);
      const kept = [...releases, final].flatMap(({ content }) => Object.values(content.images));
      await keepImages(
        leased,
        kept.map(({ reference }) => reference),
        { hasServers: servers.length > 0 },
      );
      await acme.apply(leased);
      await restoreFirst(leased, restores, progress.say);
      return final;
    },
  });
  if (outcome === "failed" || outcome === "declined")
    return io.signal.aborted ? EXIT_INTERRUPTED : EXIT_FAILURE;
  // The servers that had the images may be gone.
  if (outcome === "unchanged") await withSentImages(interruptible, release);
  if (outcome === "unchanged" && acme.changes.length > 0) {
    for (const change of acme.changes) io.out(`${escapeLine(change)}\n`);
    if (!yes && !(await confirm(interruptible, progress.say))) return EXIT_FAILURE;
    await acme.apply(interruptible);
  }
  await reportAddresses(interruptible, objects, { before, isEnabled: acme.isEnabled }).catch(
    (error: unknown) => {
      // The release has succeeded, whatever happens to this report.
      if (!io.signal.aborted) session.calls.warn(`cannot show the addresses: ${errorText(error)}`);
    },
  );
  return EXIT_OK;
}

async function draftRelease(
  { session, servers }: Pick<Target, "session" | "servers">,
  { project: loaded, built, flags }: Deployment,
  context: CommandContext,
): Promise<Pick<ReleaseOffer, "release" | "releases" | "remarks">> {
  const { io, clock } = context;
  const [releases, origin] = await Promise.all([
    listReleases(session),
    findAuthor(loaded.folder, io),
  ]);
  const [current, number] = [currentRelease(releases), nextNumber(releases)];
  const live = current?.content.objects;
  const project = isolateProject(loaded, { live, hasServers: servers.length > 0 });
  const owner = (current ?? releases.at(-1))?.project ?? project.name;
  if (owner !== project.name)
    throw new CommandError(
      `namespace ${session.namespace} holds the project ${owner}, not ${project.name}: choose another namespace with -n, or add --project-name ${owner}`,
    );
  const described = normalizeObjects(
    project.manifests.map(({ object }) => object),
    session.namespace,
  );
  const objects = withInstalledHooks(described, current?.content.objects ?? []);
  checkUnsetVariables(project.warnings, { objects, live: current?.content.objects ?? [] });
  const { pull = false } = flags;
  const before = current?.content.images ?? {};
  const isInCluster = (reference: string): Promise<boolean> =>
    hasImage(session, reference, defaultStoreFolder(io.env));
  const findPlatform = async (): Promise<string> =>
    planReceivers(await listNodes(session)).receivers[0].platform;
  // The nodes of other clusters often have their own logins, and may be unable to receive images.
  const choice = {
    objects,
    built,
    before,
    pull,
    isInCluster,
    ...(servers.length > 0 && { findPlatform }),
  };
  const { images, remarks } = await resolveImages(choice, context);
  const services = Object.fromEntries(
    project.workloads.map(({ name, sourceName }) => [name, sourceName]),
  );
  // A colleague has the project in another folder.
  const projectRemarks = project.warnings.map(({ path, text, isLoss }) => ({
    text: `${path}: ${text.replaceAll(`${project.folder}/`, "./")}`,
    isLoss,
  }));
  const release: Release = {
    number,
    project: project.name,
    state: "pending",
    ...origin,
    startedAt: new Date(clock.wallMs()).toISOString(),
    previous: current?.number,
    content: {
      objects,
      images,
      versions: configVersions(objects, number, current?.content),
      services,
      hasSecretVariables: true,
      notes: projectRemarks.filter(({ isLoss }) => !isLoss).map(({ text }) => text),
    },
  };
  const shared = await checkEnvironment(session, release, flags);
  const unkept = await imageVolumeWarnings(project.workloads, built, context);
  const warnings = [
    ...projectRemarks.filter(({ text }) => !current?.content.notes?.includes(text)),
    ...[...unkept, ...remarks, ...shared].map((text) => ({ text, isLoss: true })),
  ];
  return { release, releases, remarks: warnings };
}
