/** The settings and the shared state of one conversion of a Compose project. */
import type { Fields } from "../source/fields.ts";
import type { ObjectNames } from "../source/object-names.ts";
import type { Remarks } from "../source/remarks.ts";
import type { SourceFiles } from "../source/source-files.ts";
import type { Needs } from "./depends-on.ts";
import type { ComposeProject } from "./load-project.ts";

/** Settings for a project whose containers use the developer's own files and folders. */
export interface LiveSettings {
  /** Folder of this machine for named volumes. */
  readonly volumesFolder: string;
  /**
   * Chooses the folder name for a volume, so that projects have separate volumes. A volume with an
   * explicit `name` is shared by all projects. Not called for external volumes. Default: returns
   * the `name` argument.
   */
  readonly volumeName?: ((name: string, isShared: boolean) => string) | undefined;
  /** Finds the folder of another project's volume by the name that Docker gives it: `shop_data`. */
  readonly findVolume?: ((name: string) => string | undefined) | undefined;
  /** This machine's CPU architecture, as Kubernetes names it. */
  readonly architecture?: string | undefined;
}

/** Settings for a project that runs on servers. */
export interface ProductionSettings {
  /** The number of nodes that can run pods. */
  readonly servers: number;
  /** The mounts of earlier releases. While they are unknown, any writable folder may be a claim. */
  readonly released?: readonly ClaimMount[] | "unknown";
  /** The workloads of the current release. */
  readonly running?: readonly string[];
  /** The anonymous volumes that get a claim, by workload. They include each `VOLUME` of its image. */
  readonly keptPaths?: ReadonlyMap<string, readonly string[]>;
}

export interface ClaimMount {
  readonly workload: string | undefined;
  readonly path: string;
  readonly claim: string;
}

/** Data that the conversions of all services share. */
export interface ComposeContext {
  readonly project: ComposeProject;
  readonly files: SourceFiles;
  readonly remarks: Remarks;
  readonly live?: LiveSettings | undefined;
  readonly production?: ProductionSettings | undefined;
  readonly imageVolumes?: ((image: string) => readonly string[] | Error) | undefined;
  readonly configMaps: ObjectNames;
  readonly secrets: ObjectNames;
  readonly claims: ObjectNames;
}

export interface NamedService {
  readonly name: string;
  readonly label: string;
  readonly service: Fields;
  readonly needs: Needs;
  /** Names of all services in the cluster. */
  readonly labels: ReadonlyMap<string, string>;
}
