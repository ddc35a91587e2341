// Shared helpers for tests of files and networks.
export { RandomPicker } from "./dice.js";
export { supportsDirectIo } from "./direct-disk.js";
export { freePort, freePorts } from "./free-ports.js";
export { markdownTable, type TableRow } from "./markdown-table.js";
export { canCreateNetworkNamespaces, NetworkNamespace } from "./network-namespace.js";
export { patternBytes } from "./pattern-bytes.js";
export { type CommandResult, typeCommand } from "./type-command.js";
