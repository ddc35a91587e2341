/** Deletes the volumes of a project, for `sagong dev down`. */
import { join, resolve } from "node:path";
import { errorText } from "@sagong/base";
import { REMOVE_TREE_SHELL } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { ContainerCluster } from "@sagong/orchestrator/in-container";
import { type CommandContext, removeFolder } from "@sagong/orchestrator/parts";
import { loadProject, type ProjectSelection, VOLUMES } from "../../project/load-project.ts";
import { type ProjectRecord, readProject, writeProject } from "../../project/project-records.ts";
import { anonymousVolumesRoot } from "../anonymous-volumes.ts";
import type { ProjectLocation } from "../projects/project-process.ts";
import { knownFolder, reasonToKeep, setMembership } from "../projects/project-volumes.ts";

const NOT_DECLARED =
  "no active service has it as its own. To delete it, give it to a service again, and repeat this command";

/** Deletes the named volumes. Reports each one that is kept, and says why. */
export async function removeVolumes(
  choice: ProjectSelection,
  namespace: string,
  context: CommandContext,
): Promise<void> {
  const { progress, io } = context;
  const { dataDir } = choice;
  let record = readProject(dataDir, namespace);
  const volumes = Object.entries(record.volumes);
  if (volumes.length === 0) return;
  const declared = await declaredVolumeFolders(choice, record, io).catch((error: unknown) => {
    throw new CommandError(
      `no volume was deleted, because the files of ${record.name} cannot be read: ${errorText(error)}`,
    );
  });
  for (const [volume, folder] of volumes) {
    const reason = declared.has(folder) ? reasonToKeep(choice, record, folder) : NOT_DECLARED;
    if (reason !== undefined) {
      progress.say(`The volume ${volume} stays, because ${reason}.`);
      continue;
    }
    await removeVolumeFolder(dataDir, join(dataDir, VOLUMES, folder), context);
    record = { ...record, inherited: setMembership(record.inherited, volume, false) };
    writeProject(dataDir, record);
    progress.say(`Deleted the volume ${volume}.`);
  }
}

export async function removeAnonymousVolumes(
  place: ProjectLocation,
  context: CommandContext,
): Promise<void> {
  const record = readProject(place.dataDir, place.namespace);
  if (!record.hasAnonymousVolumes) return;
  await removeVolumeFolder(place.dataDir, anonymousVolumesRoot(place), context);
  writeProject(place.dataDir, { ...record, hasAnonymousVolumes: false });
  context.progress.say("Deleted the anonymous volumes.");
}

async function removeVolumeFolder(
  dataDir: string,
  path: string,
  context: CommandContext,
): Promise<void> {
  const inContainer = ContainerCluster.find(dataDir, context);
  if (!inContainer) return removeFolder(path);
  const script = `${REMOVE_TREE_SHELL}remove_tree "$0"`;
  await inContainer.engine.run(["exec", inContainer.name, "sh", "-c", script, path], context.io);
}

/** The folders of the volumes that the current files declare, except external volumes. */
async function declaredVolumeFolders(
  choice: ProjectSelection,
  record: ProjectRecord,
  io: Io,
): Promise<ReadonlySet<string | undefined>> {
  const read = async (from: ProjectSelection) => {
    const folders = new Set<string | undefined>();
    const volumeName = (name: string, isShared: boolean): string => {
      folders.add(knownFolder(record, { name, isShared }));
      return name;
    };
    const { folder } = await loadProject({ ...from, volumeName }, io);
    return { folder, folders };
  };
  if (choice.projectName === undefined) return (await read(choice)).folders;
  // `-p` finds a project from any folder. The current folder may have no files, or another
  // project's files.
  const home = resolve(choice.dataDir, record.folder);
  const here = await read(choice).catch((error: unknown) => {
    if (choice.isCompose || resolve(".") === home) throw error;
    return undefined;
  });
  if (here?.folder === home) return here.folders;
  return (await read({ ...choice, paths: [home], isCompose: false })).folders;
}
