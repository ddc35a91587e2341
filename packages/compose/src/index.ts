/** Converts Compose files and Marathon apps to Kubernetes manifests. */
export { type Build, isRemoteContext, type ServiceBuild } from "./build.ts";
export { COMPOSE_NAMES, NoComposeFileError } from "./compose/choose-files.ts";
export type { ClaimMount, LiveSettings, ProductionSettings } from "./compose/compose-context.ts";
export { parseDotenv } from "./compose/dotenv.ts";
export { anonymousPaths } from "./compose/kept-volumes.ts";
export { shellWords } from "./compose/shell-words.ts";
export { identifyProject } from "./identify-project.ts";
export {
  type ImportedProject,
  type ImportOptions,
  type ImportResult,
  importFiles,
} from "./import-files.ts";
export type { ManifestFile } from "./manifests/workloads-to-manifests.ts";
export { parseSourceDocuments } from "./parse-source-documents.ts";
export { ImportError } from "./source/import-error.ts";
export { dnsLabel } from "./source/object-names.ts";
export { type Remark, Remarks } from "./source/remarks.ts";
export type { SourceFiles } from "./source/source-files.ts";
export type { WatchRule, Workload } from "./workload.ts";
