/** Keeps an environment such as staging from taking what belongs to production. */
import { isApiError, type KubeObject } from "@sagong/api";
import { CommandError, type Session } from "@sagong/client/session";
import { ImportError } from "@sagong/compose";
import { type DeployedProjectFlags, loadDeployedProject, namespaceOf } from "./deployed-project.ts";
import { currentRelease, type Release } from "./release.ts";
import { normalizeObjects } from "./release-content.ts";
import { listReleases } from "./release-store.ts";
import { findConflicts, findSharedSecrets } from "./compare-environments.ts";

/** Rejects with `CommandError` after a conflict. Resolves with the warnings for the plan. */
export async function checkEnvironment(
  session: Session,
  { project, content: { objects } }: Release,
  { environment, file = [] }: DeployedProjectFlags,
): Promise<readonly string[]> {
  if (environment === undefined) return [];
  const production = await readProduction(
    { ...session, namespace: namespaceOf({}, project) },
    file,
  );
  if (!production)
    return [
      `${environment} may have production's domains, ports or secrets: neither production's release nor its files can be read`,
    ];
  const conflicts = findConflicts(objects, production);
  if (conflicts.length > 0) {
    const heading = `${environment} would take over parts of production. Change them in compose.${environment}.yaml:`;
    throw new CommandError([heading, ...conflicts].join("\n  "));
  }
  const shared = findSharedSecrets(objects, production);
  return shared.length === 0
    ? []
    : [`${environment} has production's values of ${shared.join(", ")}`];
}

/** Production's live release, or else what its files would release. */
async function readProduction(
  session: Session,
  files: readonly string[],
): Promise<readonly KubeObject[] | undefined> {
  const releases = await listReleases(session).catch((error: unknown) => {
    if (isApiError(error, "Forbidden")) return []; // A user may have rights for the environment only.
    throw error;
  });
  const live = currentRelease(releases);
  if (live) return live.content.objects;
  try {
    // Further files and the shell's variables were given for the environment.
    const io = { ...session.io, env: {} };
    const { manifests } = await loadDeployedProject({ file: files.slice(0, 1) }, io);
    return normalizeObjects(
      manifests.map(({ object }) => object),
      session.namespace,
    );
  } catch (error) {
    if (error instanceof ImportError || error instanceof CommandError) return undefined;
    throw error;
  }
}
