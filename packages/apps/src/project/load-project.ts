/**
 * Finds out how a folder describes its app: as a compose project, a kustomization, a Helm chart or
 * plain manifests. All of them become manifests.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, extname, join, resolve } from "node:path";
import { architectureName } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { type Manifest, ObjectError, parseManifests, readManifest } from "@sagong/client/objects";
import { CommandError, readManifests, runForOutput, throwAll } from "@sagong/client/session";
import {
  COMPOSE_NAMES,
  dnsLabel,
  identifyProject,
  type ImportedProject,
  importFiles,
  type ImportOptions,
  type LiveSettings,
  NoComposeFileError,
  type Remark,
  type Workload,
} from "@sagong/compose";
import { diskFiles } from "./disk-files.ts";
import { forEnvironment } from "./environment-files.ts";
import { findProjectVolume, listProjects } from "./project-records.ts";

export interface DevProject extends ProjectContent {
  readonly name: string;
  /** An absolute path. */
  readonly folder: string;
}

interface ProjectContent {
  readonly manifests: readonly Manifest[];
  /** Services of a compose project, with their images, ports and watch rules. */
  readonly workloads: readonly Workload[];
  /** Settings that the app runs without. On servers, also the notes on its limits. */
  readonly warnings: readonly Remark[];
  /** Files and folders that describe the app. */
  readonly sources: readonly string[];
  readonly isChart?: boolean;
  /** Whether the user has chosen the project's name. Otherwise it is that of the folder. */
  readonly isNamed?: boolean | undefined;
  /** The value of `x-isolated`. */
  readonly isIsolated?: boolean | undefined;
}

export interface ProjectSelection {
  /** A folder, or files. */
  readonly paths: readonly string[];
  readonly profiles: readonly string[];
  /** Data folder of the cluster. */
  readonly dataDir: string;
  /** Whether `paths` are compose files, whatever their names. */
  readonly isCompose?: boolean | undefined;
  readonly projectName?: string | undefined;
  readonly envFiles?: readonly string[] | undefined;
  /** More flags for `helm template`. */
  readonly helmFlags?: readonly string[] | undefined;
  readonly volumeName?: LiveSettings["volumeName"];
  /** Set if the project runs on servers, and not on this machine. */
  readonly production?: ImportOptions["production"];
  /** Name of a second copy on servers, such as `staging`. */
  readonly environment?: string | undefined;
}

/** Subfolder of the cluster's data folder. It holds the named volumes of compose projects. */
export const VOLUMES = "volumes";

const KUSTOMIZATIONS = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const MANIFESTS = [".yaml", ".yml", ".json"];

/** Throws `ImportError` or `ObjectError`. */
export async function loadProject(choice: ProjectSelection, io: Io): Promise<DevProject> {
  if (choice.isCompose) return loadComposeProject(choice.paths, choice, io);
  const folder = projectFolder(choice);
  // A compose project has its own name and folder.
  return {
    name: choice.projectName ?? basename(folder),
    isNamed: choice.projectName !== undefined,
    folder,
    ...(await loadContent(choice, io)),
  };
}

/** The folder that the user named, or else the folder of the first file. */
export function projectFolder({ paths: [path = "."] }: ProjectSelection): string {
  return resolve(isFolder(path) ? path : join(path, ".."));
}

/** The same choice for a process with another working folder. */
export function withAbsolutePaths(choice: ProjectSelection): ProjectSelection {
  const paths = (choice.paths.length > 0 ? choice.paths : ["."]).map((path) => resolve(path));
  return { ...choice, paths, envFiles: choice.envFiles?.map((path) => resolve(path)) };
}

/** Needs no variables of a Compose project's services. Undefined for another kind of project. */
export function identifyComposeProject(
  choice: ProjectSelection,
  io: Io,
): ImportedProject | undefined {
  const paths = findComposePaths(choice);
  try {
    return (
      paths &&
      identifyProject({ ...choice, paths, files: diskFiles(undefined), environment: io.env })
    );
  } catch (error) {
    if (error instanceof NoComposeFileError) return undefined;
    throw error;
  }
}

/** Undefined if the choice is certainly no Compose project. */
function findComposePaths({ paths }: ProjectSelection): readonly string[] | undefined {
  const [first = "."] = paths;
  if (!isFolder(first))
    return paths.some((file) => /(?:^|[-.])compose\b/.test(basename(file))) ? paths : undefined;
  if (hasAnyFile(first, COMPOSE_NAMES)) return [first];
  if (hasAnyFile(first, [...KUSTOMIZATIONS, "Chart.yaml"])) return undefined;
  // COMPOSE_FILE may name the files, or a parent folder may have them.
  return manifestCandidates(first).some((name) => hasManifest(join(first, name)))
    ? undefined
    : [first];
}

function loadContent(choice: ProjectSelection, io: Io): Promise<ProjectContent> {
  const [first = "."] = choice.paths;
  const composePaths = findComposePaths(choice);
  try {
    if (composePaths) return Promise.resolve(loadComposeProject(composePaths, choice, io));
  } catch (error) {
    if (!(error instanceof NoComposeFileError && isFolder(first))) throw error;
  }
  if (choice.environment !== undefined)
    throw new CommandError("--environment expects a Compose project: use -f and -n for others");
  if (!isFolder(first)) return loadManifestProject(choice.paths, io);
  if (hasAnyFile(first, KUSTOMIZATIONS))
    return parseRenderedProject(first, runKustomize(first, io));
  if (hasAnyFile(first, ["Chart.yaml"])) return loadChart(first, choice, io);
  if (manifestCandidates(first).length > 0) return loadManifestProject([first], io);
  throw new CommandError(
    `${resolve(first)} has nothing to run: expected ${COMPOSE_NAMES[0]}, ${KUSTOMIZATIONS[0]}, Chart.yaml or Kubernetes manifests`,
  );
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

function hasAnyFile(folder: string, names: readonly string[]): boolean {
  return names.some((name) => existsSync(join(folder, name)));
}

function manifestCandidates(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) => MANIFESTS.includes(extname(name)));
}

/** Distinguishes a manifest from a file such as package.json. Zero bytes occur in UTF-16. */
function hasManifest(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return false;
  return readFileSync(path, "latin1").replaceAll("\0", "").includes("apiVersion");
}

function loadComposeProject(
  paths: readonly string[],
  choice: ProjectSelection,
  io: Io,
): DevProject {
  const { profiles, projectName, envFiles, production, environment } = choice;
  const disk = diskFiles(undefined);
  const sources = new Set<string>();
  const recordSource = (path: string): string => {
    sources.add(resolve(path));
    return path;
  };
  const options: ImportOptions = {
    paths,
    files: {
      ...disk,
      documents: (path) => disk.documents(recordSource(path)),
      kindOf: (path) => {
        const kind = disk.kindOf(path);
        // A missing file, such as an optional env file, changes the project when it is created.
        if (kind === undefined) recordSource(path);
        return kind;
      },
      text: (path) => disk.text(recordSource(path)),
      bytes: (path) => disk.bytes(recordSource(path)),
    },
    environment: io.env,
    profiles,
    projectName,
    envFiles,
    ...(production ? { production } : { live: liveSettings(choice) }),
  };
  const { project, model, files, workloads, remarks } = importFiles(
    environment === undefined ? options : forEnvironment(options, environment),
  );
  for (const { storage } of workloads.flatMap(({ mounts }) => mounts)) {
    // A mounted folder that the node creates changes nothing in the project.
    const { type, path = "" } = (storage.kind === "direct" && storage.volume.hostPath) || {};
    if (type === "DirectoryOrCreate") sources.delete(resolve(path));
  }
  const [source = ""] = project.files;
  const parsed = files.flatMap(({ objects }) =>
    objects.flatMap((object) => readManifest(object, source)),
  );
  return {
    name: project.name,
    folder: resolve(project.folder),
    manifests: manifestsOrThrow(parsed),
    workloads,
    warnings: remarks.filter(({ isLoss, isBuild }) => isLoss || (production && !isBuild)),
    sources: [...sources],
    isNamed: model?.isNamed,
    isIsolated: model?.isIsolated,
  };
}

function liveSettings({ dataDir, volumeName }: ProjectSelection): LiveSettings {
  return {
    volumesFolder: join(dataDir, VOLUMES),
    volumeName,
    findVolume: (name) =>
      // A folder with exactly this name may hold data from the time before projects had separate
      // volumes.
      existsSync(join(dataDir, VOLUMES, dnsLabel(name)))
        ? undefined
        : findProjectVolume(name, listProjects(dataDir)),
    architecture: architectureName(process.arch),
  };
}

async function loadManifestProject(files: readonly string[], io: Io): Promise<ProjectContent> {
  const { manifests, errors } = await readManifests({ filename: files }, io);
  throwAll(errors);
  if (manifests.length === 0) throw new CommandError(`${files.join(", ")} has no manifests`);
  return { manifests, workloads: [], warnings: [], sources: files };
}

async function parseRenderedProject(
  folder: string,
  text: Promise<string>,
): Promise<ProjectContent> {
  const manifests = manifestsOrThrow(parseManifests(await text, folder));
  return { manifests, workloads: [], warnings: [], sources: [folder] };
}

function runKustomize(folder: string, io: Io): Promise<string> {
  const commands = [
    ["kustomize", "build", folder],
    ["kubectl", "kustomize", folder],
  ] as const;
  return runForOutput(commands, "a kustomization needs kustomize or kubectl", io);
}

async function loadChart(
  folder: string,
  { helmFlags = [] }: ProjectSelection,
  io: Io,
): Promise<ProjectContent> {
  const name = basename(resolve(folder)).toLowerCase();
  // Test pods only run on request, with `helm test`.
  const command = ["helm", "template", name, folder, "--skip-tests", "--include-crds"] as const;
  const text = runForOutput([[...command, ...helmFlags]], "a Helm chart needs helm", io);
  return { ...(await parseRenderedProject(folder, text)), isChart: true };
}

function manifestsOrThrow(parsed: readonly (Manifest | ObjectError)[]): readonly Manifest[] {
  throwAll(parsed.filter((one) => one instanceof ObjectError));
  return parsed.flatMap((one) => (one instanceof ObjectError ? [] : [one]));
}
