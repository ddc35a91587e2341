/** Builds the project of this folder, shows the plan, asks, and releases. */
import { isDeepStrictEqual } from "node:util";
import { isApiError, NODES, type Stored } from "@sagong/api";
import { REAL_NODES } from "@sagong/api/extensions";
import type { Node } from "@sagong/api/gen/core-v1";
import { errorText, escapeLine } from "@sagong/base";
import { EXIT_FAILURE, EXIT_INTERRUPTED, EXIT_OK } from "@sagong/base/terminal";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import { defaultStoreFolder } from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { isolateProject, podRangesOf, SERVER_POD_RANGES } from "../../project/isolate-project.ts";
import type { DevProject } from "../../project/load-project.ts";
import { TIMEOUT_MS } from "../../project/project-apps.ts";
import { acmeChoiceOf, type AcmeFlags, checkAcmeChoice } from "../acme-settings.ts";
import { hasImage } from "../images/has-image.ts";
import { keepImages } from "../images/keep-images.ts";
import { planReceivers } from "../images/plan-receivers.ts";
import { listNodes } from "../images/send-images.ts";
import { checkTarget, type Target } from "../servers/open-target.ts";
import { describeFirstRestores, planFirstRestores, restoreFirst } from "./restore-first.ts";
import { planAcme } from "./acme-plan.ts";
import { carriedMounts, type Carry, carryVolumes, planCarries } from "./carry-volumes.ts";
import { checkEnvironment } from "./check-environment.ts";
import { checkFirstTarget, checkOrigin, findOrigin } from "./check-origin.ts";
import { checkUnsetVariables } from "./check-unset-variables.ts";
import { webhookWarnings } from "./check-webhook.ts";
import {
  loadDeployedProject,
  namespaceOf,
  type ReleaseFlags,
  selectProject,
  withTarget,
} from "./deployed-project.ts";
import { findAuthor } from "../../project/find-author.ts";
import { checkFrozen, keepsVolumes, planVolumes } from "./keep-volumes.ts";
import { confirm, offerRelease, type ReleaseOffer } from "./offer-release.ts";
import { claimMountsOf } from "./plan-warnings.ts";
import { currentRelease, nextNumber, type Release, type ReleaseContent } from "./release.ts";
import { configVersions, normalizeObjects, withInstalledHooks } from "./release-content.ts";
import { listReleases, type StoredRelease, updateRelease } from "./release-store.ts";
import { renderChart } from "./render-chart.ts";
import { reportAddresses } from "./report-addresses.ts";
import { type BuiltImages, type ResolvedImages, resolveImages } from "./resolve-images.ts";
import { withBuiltImages } from "./with-built-images.ts";
import { withSentImages } from "./with-sent-images.ts";

export interface DeployFlags extends ReleaseFlags, AcmeFlags {
  readonly pull?: boolean;
  /** Whether this folder takes over the releases of another repository or folder. */
  readonly adopt?: boolean;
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
  const first = await loadDeployedProject(flags, io);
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
  const { dataDir } = selectProject(flags);
  return withBuiltImages(first.workloads, { ...context, dataDir }, (built) =>
    withTarget(choice, io, async (target) => {
      const project = first.isChart ? await renderChart(first, target, flags, io) : first;
      return deploy(target, { project, built, flags }, context);
    }),
  );
}

/** Empty for a member of a team, who may not list nodes. */
async function listRealNodes({ calls }: Session): Promise<readonly Stored<Node>[]> {
  try {
    return (await calls.list(NODES, { labelSelector: REAL_NODES })).items;
  } catch (error) {
    if (isApiError(error, "Forbidden")) return [];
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
  const { release, releases, remarks, carries } = await draftRelease(
    { session: interruptible, servers },
    deployment,
    context,
  );
  const { objects } = release.content;
  const before = currentRelease(releases)?.content.objects ?? [];
  const acme = await planAcme(interruptible, { choice: acmeChoiceOf(flags), objects, before });
  for (const warning of await webhookWarnings(interruptible, objects)) session.calls.warn(warning);
  for (const warning of acme.warnings) session.calls.warn(warning);
  const isFirst = servers.length > 0 && !currentRelease(releases);
  const carried = carries.flatMap((one) => carriedMounts(one, objects));
  const restores = (
    flags.restore === false ? [] : await planFirstRestores(interruptible, objects, isFirst)
  ).filter(({ claimName }) => !carried.some(({ claim }) => claim === claimName));
  const moves = carried.map(
    ({ workload, path, claim }) =>
      `${workload} stops while its files in ${path} move into the volume ${claim}`,
  );
  const outcome = await offerRelease(session, {
    release,
    releases,
    servers,
    remarks,
    otherChanges: [...acme.changes, ...moves, ...describeFirstRestores(restores)],
    yes,
    timeoutMs,
    say: progress.say,
    interrupt: io.signal,
    amend: async (leased) => {
      for (const carry of carries) await carryVolumes(carry, objects, leased);
    },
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
  if (outcome === "unchanged") await recordAnonymousPaths(interruptible, release, releases);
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

/** `x-ephemeral` may change no object, and thus make no release. The other commands must still know it. */
async function recordAnonymousPaths(
  session: Session,
  { content: { anonymousPaths = {} } }: Release,
  releases: readonly StoredRelease[],
): Promise<void> {
  const current = currentRelease(releases);
  if (!current || isDeepStrictEqual(current.content.anonymousPaths ?? {}, anonymousPaths)) return;
  await updateRelease(session, current, { content: { ...current.content, anonymousPaths } });
}

async function draftRelease(
  target: Pick<Target, "session" | "servers">,
  deployment: Deployment,
  context: CommandContext,
): Promise<
  Pick<ReleaseOffer, "release" | "releases" | "remarks"> & { readonly carries: readonly Carry[] }
> {
  const { session, servers } = target;
  const { project: draft, flags } = deployment;
  const { io, clock } = context;
  const [releases, author, origin] = await Promise.all([
    listReleases(session),
    findAuthor(draft.folder, io),
    findOrigin(draft.folder, io),
  ]);
  const [current, number] = [currentRelease(releases), nextNumber(releases)];
  const owner = (current ?? releases.at(-1))?.project ?? draft.name;
  if (owner !== draft.name)
    throw new CommandError(
      `namespace ${session.namespace} holds the project ${owner}, not ${draft.name}: choose another namespace with -n, or add --project-name ${owner}`,
    );
  if (releases.length === 0 && servers.length === 0) checkFirstTarget(flags, session);
  if (!flags.adopt) await checkOrigin(releases, { origin, project: draft }, session);
  const { images, remarks } = await findImages(target, deployment, current?.content, context);
  const { unkeptPaths } = planVolumes(draft.workloads, images, current?.content);
  const carries = await planCarries(session, unkeptPaths);
  const volumes = planVolumes(
    draft.workloads,
    images,
    current?.content,
    carries.map((one) => one.workload),
  );
  const isCompose = draft.workloads.length > 0;
  const nodes = isCompose && servers.length === 0 ? await listRealNodes(session) : [];
  const loaded = !isCompose
    ? draft
    : await loadDeployedProject(flags, io, {
        servers: servers.length || nodes.length || 1,
        released: releases.flatMap(({ content }) => content.objects.flatMap(claimMountsOf)),
        running: Object.keys(current?.content.services ?? {}),
        keptPaths: volumes.keptPaths,
      });
  const live = current?.content.objects;
  const podRanges = servers.length > 0 ? SERVER_POD_RANGES : podRangesOf(nodes);
  const project = isolateProject(loaded, { live, podRanges });
  const objects = describeObjects(project, session.namespace, current?.content);
  checkUnsetVariables(project.warnings, { objects, live: live ?? [] });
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
    ...author,
    startedAt: new Date(clock.wallMs()).toISOString(),
    previous: current?.number,
    content: {
      objects,
      images,
      versions: configVersions(objects, number, current?.content),
      services,
      origin,
      hasSecretVariables: true,
      anonymousPaths: volumes.anonymousPaths,
      notes: projectRemarks.filter(({ isLoss }) => !isLoss).map(({ text }) => text),
    },
  };
  if (current) checkFrozen(volumes, release, current);
  const shared = await checkEnvironment(session, release, flags);
  const unkept = volumes.frozen.values().map((text) => `with its next copy, ${text}`);
  const warnings = [
    ...projectRemarks.filter(({ text }) => !current?.content.notes?.includes(text)),
    ...[...unkept, ...remarks, ...shared].map((text) => ({ text, isLoss: true })),
  ];
  return { release, releases, remarks: warnings, carries };
}

function describeObjects(
  { manifests }: DevProject,
  namespace: string,
  live: ReleaseContent | undefined,
): ReleaseContent["objects"] {
  const objects = manifests.map(({ object }) => object);
  return withInstalledHooks(normalizeObjects(objects, namespace), live?.objects ?? []);
}

function findImages(
  { session, servers }: Pick<Target, "session" | "servers">,
  { project, built, flags }: Deployment,
  live: ReleaseContent | undefined,
  context: CommandContext,
): Promise<ResolvedImages> {
  const isInCluster = (reference: string): Promise<boolean> =>
    hasImage(session, reference, defaultStoreFolder(context.io.env));
  const findPlatform = async (): Promise<string> =>
    planReceivers(await listNodes(session)).receivers[0].platform;
  const choice = {
    objects: describeObjects(project, session.namespace, live),
    built,
    withVolumes: project.workloads.filter(keepsVolumes).flatMap((one) => one.container.image ?? []),
    before: live?.images ?? {},
    pull: flags.pull ?? false,
    isInCluster,
    // The nodes of other clusters often have their own logins, and may be unable to receive images.
    ...(servers.length > 0 && { findPlatform }),
  };
  return resolveImages(choice, context);
}
