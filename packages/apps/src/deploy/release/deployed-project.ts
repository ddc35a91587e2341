/** The project and the cluster of `deploy`, `releases` and `rollback`. */
import { basename } from "node:path";
import { errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { dnsLabel, type ProductionSettings } from "@sagong/compose";
import { defaultDataDir } from "../../project/find-app.ts";
import {
  type DevProject,
  identifyComposeProject,
  loadProject,
  projectFolder,
  type ProjectSelection,
} from "../../project/load-project.ts";
import { openTarget, type Target, type TargetChoice } from "../servers/open-target.ts";

export interface DeployedProjectFlags {
  readonly file?: readonly string[];
  readonly projectName?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly environment?: string;
  readonly namespace?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly via?: string;
}

export interface ReleaseFlags extends DeployedProjectFlags {
  readonly yes?: boolean;
  readonly timeout?: number;
}

/** The settings for a project whose cluster has not been read. */
const DRAFT: ProductionSettings = { servers: 1, released: "unknown" };

export function selectProject(
  flags: DeployedProjectFlags,
  production: ProductionSettings = DRAFT,
): ProjectSelection {
  const { file: paths = [], projectName, envFile: envFiles, profile: profiles = [] } = flags;
  return {
    paths,
    projectName,
    envFiles,
    profiles,
    dataDir: defaultDataDir("."),
    production,
    environment: flags.environment,
  };
}

export function loadDeployedProject(
  flags: DeployedProjectFlags,
  io: Io,
  production?: ProductionSettings,
): Promise<DevProject> {
  const choice = selectProject(flags, production);
  // A chart has the name of its folder, and its templates may use the namespace.
  const namespace = namespaceOf(flags, flags.projectName ?? basename(projectFolder(choice)));
  return loadProject(choice, { ...io, env: { ...io.env, HELM_NAMESPACE: namespace } });
}

export function namespaceOf(flags: DeployedProjectFlags, project: string): string {
  const { namespace, environment } = flags;
  // Advice names both: the namespace of a volume, and the environment for its servers.
  if (
    namespace !== undefined &&
    environment !== undefined &&
    !namespace.endsWith(`-${environment}`)
  )
    throw new CommandError("expected either --namespace or --environment, which has its own");
  return namespace ?? `${dnsLabel(project)}${environment === undefined ? "" : `-${environment}`}`;
}

/**
 * Opens the project's cluster for `work`. Ctrl-C does not end the session of `work`, because a
 * release must still be taken back.
 */
export async function withTarget<T>(
  choice: TargetChoice,
  io: Io,
  work: (target: Target) => Promise<T>,
): Promise<T> {
  const opening = new AbortController();
  const abort = (): void => opening.abort(io.signal.reason);
  io.signal.throwIfAborted();
  io.signal.addEventListener("abort", abort);
  const target = await openTarget(choice, { ...io, signal: opening.signal }).finally(() =>
    io.signal.removeEventListener("abort", abort),
  );
  try {
    return await work(target);
  } catch (error) {
    throw await target.explain(error);
  } finally {
    await target.close();
  }
}

/**
 * Chooses the cluster of a project that was deployed before. A broken file must not prevent a
 * rollback, so the project is not read if the flags name it.
 */
export async function knownTarget(flags: DeployedProjectFlags, io: Io): Promise<TargetChoice> {
  const name = flags.namespace ?? flags.projectName;
  const project =
    name === undefined
      ? await identify(flags, io)
      : { name, folder: projectFolder(selectProject(flags)) };
  const namespace = namespaceOf(flags, project.name);
  const { environment } = flags;
  return {
    folder: project.folder,
    servers: [],
    flags,
    namespace,
    environment,
    yes: false,
    mayInstall: false,
  };
}

async function identify(
  flags: DeployedProjectFlags,
  io: Io,
): Promise<Pick<DevProject, "name" | "folder">> {
  try {
    return (
      identifyComposeProject(selectProject(flags), io) ?? (await loadDeployedProject(flags, io))
    );
  } catch (error) {
    throw new CommandError(
      `${errorText(error)}\nTo go on without the project's files, add --project-name NAME`,
    );
  }
}
