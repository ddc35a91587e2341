export { entry, INITIAL, logStorageSuite } from "./log-storage-suite.js";
export { logFilesSuite } from "./log-files-suite.js";
export { simulate } from "./simulation.js";
