/** Converts Compose files and Marathon apps to Kubernetes manifests. */
export { type Build, isRemoteContext, type ServiceBuild } from "./build.js";
export { COMPOSE_NAMES, NoComposeFileError } from "./compose/choose-files.js";
export type { ClaimMount, LiveSettings, ProductionSettings } from "./compose/compose-context.js";
export { parseDotenv } from "./compose/dotenv.js";
export { shellWords } from "./compose/shell-words.js";
export { identifyProject } from "./identify-project.js";
export {
  type ImportedProject,
  type ImportOptions,
  type ImportResult,
  importFiles,
} from "./import-files.js";
export type { ManifestFile } from "./manifests/workloads-to-manifests.js";
export { parseSourceDocuments } from "./parse-source-documents.js";
export { ImportError } from "./source/import-error.js";
export { dnsLabel } from "./source/object-names.js";
export { type Remark, Remarks } from "./source/remarks.js";
export { isSecretValue } from "./source/secret-values.js";
export type { SourceFiles } from "./source/source-files.js";
export type { WatchRule, Workload } from "./workload.js";
