/**
 * The projects that `sagong dev` has run in a cluster. Each project has a record in the data
 * folder, which assigns the project's namespace and volumes. A record stays when the project stops,
 * so that the next start finds the same data.
 */
import { createHash } from "node:crypto";
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import type { ServiceState } from "@sagong/addons/annotations";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, hasCode } from "@sagong/base";
import { replaceFile } from "@sagong/base/real";
import { CommandError } from "@sagong/client/session";
import { dnsLabel } from "@sagong/compose";

export interface ProjectIdentity {
  readonly name: string;
  /** An absolute path. */
  readonly folder: string;
}

export interface ProjectRecord {
  readonly namespace: string;
  readonly name: string;
  /**
   * Relative to the data folder, because the project and its data folder are usually moved
   * together.
   */
  readonly folder: string;
  /**
   * Whether the project is named after its folder. Such a project keeps its identity if the folder
   * is renamed.
   */
  readonly isNamedByFolder: boolean;
  /** Label of the project's objects. */
  readonly label: string;
  /** The folder of each named volume, relative to the folder of all volumes. */
  readonly volumes: Readonly<Record<string, string>>;
  /** The volumes that have a `name` attribute in the compose file. */
  readonly shared?: readonly string[] | undefined;
  /** The volumes whose folder existed before any project recorded it. */
  readonly inherited?: readonly string[] | undefined;
  /** The folders of all volumes that were mounted since the project's start, external ones included. */
  readonly mounted?: readonly string[] | undefined;
  /** Whether the project may have stored anonymous volumes since its last `down`. */
  readonly hasAnonymousVolumes?: boolean | undefined;
  /** The way the project was started, or `stopped` after Ctrl-C. Undefined if it has no objects in the cluster. */
  readonly runs?: "foreground" | "background" | "stopped" | undefined;
  readonly isCompose?: boolean | undefined;
  /** The absolute paths of the project's folder and of the data folder at the last start. */
  readonly paths?: readonly string[] | undefined;
  /** The containers that Ctrl-C has stopped. `ps` shows them without a running cluster. */
  readonly stopped?: readonly StoppedContainer[] | undefined;
  /** The services that were started. */
  readonly services: readonly string[];
}

export interface StoppedContainer {
  readonly service: string;
  /** Has only the pod's name and image. */
  readonly pod: Pod;
  readonly state: ServiceState;
}

/** Namespace of a cluster's first project. */
export const FIRST_NAMESPACE = "default";

/** Subfolder of the cluster's data folder. It holds the records. */
const PROJECTS = "dev-projects";
const ID_LENGTH = 12;
/** Leaves room for a number at the end of a namespace. */
const NAME_LENGTH_MAX = 58;

export function isStarted(
  record: ProjectRecord | undefined,
): record is ProjectRecord & { readonly runs: "foreground" | "background" } {
  return record?.runs !== undefined && record.runs !== "stopped";
}

/** Path of one of a project's files, for example the one with the extension `log`. */
export function projectFile(dataDir: string, namespace: string, extension: string): string {
  return join(dataDir, PROJECTS, `${namespace}.${extension}`);
}

export function listProjects(dataDir: string): readonly ProjectRecord[] {
  const folder = join(dataDir, PROJECTS);
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names
    .filter((name) => name.endsWith(".json"))
    .map((name) => readRecordFile(join(folder, name)));
}

export function readProject(dataDir: string, namespace: string): ProjectRecord {
  return readRecordFile(projectFile(dataDir, namespace, "json"));
}

export function writeProject(dataDir: string, record: ProjectRecord): void {
  replaceFile(projectFile(dataDir, record.namespace, "json"), JSON.stringify(record));
}

/** Undefined if the project has never run in this cluster. */
export function findProject(dataDir: string, project: ProjectIdentity): ProjectRecord | undefined {
  const all = listProjects(dataDir);
  const folderOf = ({ folder }: ProjectRecord): string => resolve(dataDir, folder);
  const here = all.filter((one) => folderOf(one) === project.folder);
  return (
    here.find(({ name }) => name === project.name) ??
    here.find((one) => one.isNamedByFolder && isNamedByFolder(project)) ??
    // The project was moved without its data folder.
    all.find((one) => one.name === project.name && !existsSync(folderOf(one)))
  );
}

/**
 * Returns the project's record. A new project gets the first namespace that no other project uses.
 */
export function getOrCreateProject(dataDir: string, project: ProjectIdentity): ProjectRecord {
  mkdirSync(join(dataDir, PROJECTS), { recursive: true });
  for (let attempt = 0; ; attempt++) {
    const known = findProject(dataDir, project);
    if (known) return known;
    const byFolder = labelOf(project.folder);
    const isTaken = listProjects(dataDir).some(({ label }) => label === byFolder);
    const namespace = namespaceOf(project.name, attempt);
    const record: ProjectRecord = {
      ...projectIdentityFields(dataDir, project),
      namespace,
      label: isTaken ? labelOf(`${project.folder}\n${namespace}`) : byFolder,
      volumes: {},
      services: [],
    };
    if (createFile(projectFile(dataDir, namespace, "json"), JSON.stringify(record))) return record;
  }
}

/** The record fields that identify a project. */
export function projectIdentityFields(
  dataDir: string,
  project: ProjectIdentity,
): Pick<ProjectRecord, "name" | "folder" | "isNamedByFolder"> {
  const folder = relative(dataDir, project.folder);
  return { name: project.name, folder, isNamedByFolder: isNamedByFolder(project) };
}

/** Returns the folder of the volume that Docker would call `<project>_<volume>`. */
export function findProjectVolume(
  dockerName: string,
  projects: readonly Pick<ProjectRecord, "name" | "volumes">[],
): string | undefined {
  for (const { name, volumes } of projects) {
    if (!dockerName.startsWith(`${name}_`)) continue;
    const volume = dnsLabel(dockerName.slice(name.length + 1), "data");
    if (Object.hasOwn(volumes, volume)) return volumes[volume];
  }
  return undefined;
}

/**
 * Creates a complete file in one step. Only the owner can read the file. Returns false if the file
 * exists.
 */
export function createFile(path: string, text: string): boolean {
  const draft = `${path}.${process.pid}`;
  writeFileSync(draft, text, { mode: 0o600 });
  try {
    linkSync(draft, path);
    return true;
  } catch (error) {
    if (hasCode(error, "EEXIST")) return false;
    throw error;
  } finally {
    rmSync(draft);
  }
}

function readRecordFile(path: string): ProjectRecord {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as ProjectRecord; // Sagong has written this JSON.
  } catch (error) {
    throw new CommandError(`cannot read the record of a project in ${path}: ${errorText(error)}`);
  }
}

function namespaceOf(name: string, attempt: number): string {
  if (attempt === 0) return FIRST_NAMESPACE;
  // Kubernetes reserves the prefix `kube-`.
  const label = dnsLabel(name.replace(/^(?=kube[-_])/, "dev-").slice(0, NAME_LENGTH_MAX));
  return attempt === 1 ? label : `${label}-${attempt}`;
}

function labelOf(text: string): string {
  return `sagong-dev-${createHash("sha256").update(text).digest("hex").slice(0, ID_LENGTH)}`;
}

function isNamedByFolder({ name, folder }: ProjectIdentity): boolean {
  const letters = (text: string): string => text.toLowerCase().replaceAll(/[^a-z0-9]/g, "");
  return letters(name) === letters(basename(folder));
}
