export { entry, INITIAL, logStorageSuite } from "./log-storage-suite.ts";
export { logFilesSuite } from "./log-files-suite.ts";
export { simulate } from "./simulation.ts";
