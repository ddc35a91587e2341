/** Updates the kernel's packet filter. */
export { Nftables } from "./nftables.js";
export { runTool } from "./run-tool.js";
