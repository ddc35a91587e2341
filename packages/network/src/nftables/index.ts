/** Updates the kernel's packet filter. */
export { Nftables } from "./nftables.js";
export { closeDetour } from "./port-detour.js";
export { runTool } from "./run-tool.js";
