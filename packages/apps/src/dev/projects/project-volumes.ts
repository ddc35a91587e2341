/**
 * Decides which folder a named volume uses, and which project may delete the folder. In earlier
 * releases, all projects used the folder with the volume's plain name, and no owner was recorded.
 * Such an inherited folder stays shared.
 */
import { existsSync } from "node:fs";
import { isAbsolute, join, relative, sep } from "node:path";
import { type DevProject, type ProjectSelection, VOLUMES } from "../../project/load-project.ts";
import { templateOf } from "../../project/pod-template.ts";
import {
  FIRST_NAMESPACE,
  listProjects,
  type ProjectRecord,
} from "../../project/project-records.ts";

export interface NamedVolume {
  readonly name: string;
  /** Whether the compose file gives the volume a `name`. That name is the same for all projects. */
  readonly isShared: boolean;
}

type Place = Pick<ProjectSelection, "dataDir" | "projectName">;

/** Chooses a volume's folder, and returns the record that contains this choice. */
export function assignVolumeFolder(
  place: Place,
  record: ProjectRecord,
  { name, isShared }: NamedVolume,
): { readonly folder: string; readonly record: ProjectRecord } {
  const shared = setMembership(record.shared, name, isShared);
  const known = knownFolder(record, { name, isShared });
  if (known !== undefined) return { folder: known, record: { ...record, shared } };
  const users = otherProjectsUsing(place.dataDir, record, name);
  const exists = existsSync(join(place.dataDir, VOLUMES, name));
  const isOld = exists && users.every((one) => one.inherited?.includes(name));
  const isFree = !exists && users.length === 0 && record.namespace === FIRST_NAMESPACE;
  // Earlier releases had no `-p`, so their data cannot belong to a project that uses this flag.
  const isPlain = isShared || isFree || (isOld && place.projectName === undefined);
  const folder = isPlain ? name : `${record.namespace}_${name}`;
  const inherited = setMembership(record.inherited, name, isOld && isPlain);
  const volumes = { ...record.volumes, [name]: folder };
  return { folder, record: { ...record, volumes, shared, inherited } };
}

/** Undefined if the project has never run with this volume. */
export function knownFolder(
  { volumes }: ProjectRecord,
  { name, isShared }: NamedVolume,
): string | undefined {
  const folder = Object.hasOwn(volumes, name) ? volumes[name] : undefined;
  return isShared && folder !== name ? undefined : folder;
}

/**
 * The folders of all volumes that the project's containers mount, including other projects'
 * volumes.
 */
export function mountedVolumes(dataDir: string, { manifests }: DevProject): readonly string[] {
  return manifests
    .flatMap(({ object }) => templateOf(object)?.spec?.volumes ?? [])
    .flatMap(({ hostPath }) => hostPath?.path ?? [])
    .map((path) => relative(join(dataDir, VOLUMES), path))
    .filter((path) => !isAbsolute(path))
    .flatMap((path) => path.split(sep, 1))
    .filter((folder) => folder !== "" && folder !== "..");
}

/** Returns the reason to keep this volume folder. Undefined if the project may delete it. */
export function reasonToKeep(
  { dataDir, projectName }: Place,
  record: ProjectRecord,
  folder: string,
): string | undefined {
  const others = listProjects(dataDir).filter((one) => one.namespace !== record.namespace);
  const users = otherProjectsUsing(dataDir, record, folder);
  const user =
    others.find(
      (one) => one.runs && (one.mounted ?? Object.values(one.volumes)).includes(folder),
    ) ?? users.find((one) => !one.shared?.includes(folder));
  if (user) return `${user.name} uses it`;
  const hasDataFolder = record.folder === ".." && projectName === undefined;
  if (!record.inherited?.includes(folder) || (hasDataFolder && users.length === 0))
    return undefined;
  const path = join(dataDir, VOLUMES, folder);
  return `an earlier release has created it, perhaps for another project. Its folder is ${path}`;
}

export function setMembership(
  list: readonly string[] | undefined,
  name: string,
  isMember: boolean,
): readonly string[] {
  const others = (list ?? []).filter((one) => one !== name);
  return (isMember ? [...others, name] : others).toSorted();
}

function otherProjectsUsing(
  dataDir: string,
  { namespace }: ProjectRecord,
  folder: string,
): readonly ProjectRecord[] {
  return listProjects(dataDir).filter(
    (one) => one.namespace !== namespace && Object.values(one.volumes).includes(folder),
  );
}
