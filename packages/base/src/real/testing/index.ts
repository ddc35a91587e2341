// Shared helpers for tests of files and networks.
export { Dice } from "./dice.js";
export { hasDirectDisk } from "./direct-disk.js";
export { freePort, freePorts } from "./free-ports.js";
export { markdownTable, type TableRow } from "./markdown-table.js";
export { canMakeNetworks, NetworkNamespace } from "./network-namespace.js";
export { patternBytes } from "./pattern-bytes.js";
