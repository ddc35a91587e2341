// Shared helpers for tests of files and networks.
export { RandomPicker } from "./dice.ts";
export { supportsDirectIo } from "./direct-disk.ts";
export { freePort, freePorts } from "../free-ports.ts";
export { markdownTable, type TableRow } from "./markdown-table.ts";
export { canCreateNetworkNamespaces, NetworkNamespace } from "./network-namespace.ts";
export { patternBytes } from "./pattern-bytes.ts";
export { type CommandResult, typeCommand } from "./type-command.ts";
export { withCompileCache } from "./with-compile-cache.ts";
