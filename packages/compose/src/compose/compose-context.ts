import type { ObjectNames } from "../source/object-names.js";
import type { Remarks } from "../source/remarks.js";
import type { SourceFiles } from "../source/source-files.js";
import type { ComposeProject } from "./load-project.js";

/** Settings for a project whose containers use the same files as their author. */
export interface LiveSettings {
  /** Folder of this machine for named volumes. */
  readonly volumesFolder: string;
}

/** The common data for reading all services. */
export interface ComposeContext {
  readonly project: ComposeProject;
  readonly files: SourceFiles;
  readonly remarks: Remarks;
  readonly live?: LiveSettings | undefined;
  readonly configMaps: ObjectNames;
  readonly secrets: ObjectNames;
  readonly claims: ObjectNames;
}
