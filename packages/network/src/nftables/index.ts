/** Updates the kernel's packet filter. */
export { Nftables } from "./nftables.ts";
export { closeDetour } from "./port-detour.ts";
export { runTool } from "./run-tool.ts";
