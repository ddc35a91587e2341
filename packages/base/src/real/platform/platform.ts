/**
 * The operating system of this process. Only this file asks Node for it. The other files of this
 * folder hide how the systems differ in folders, syncs, processes and signals.
 */
export const PLATFORM: NodeJS.Platform = process.platform;
export const IS_LINUX: boolean = PLATFORM === "linux";
export const IS_MACOS: boolean = PLATFORM === "darwin";
export const IS_WINDOWS: boolean = PLATFORM === "win32";
