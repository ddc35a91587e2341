/** Commands that always run pods. Pods need a shell, signals and process groups. */
const WITH_PODS: ReadonlySet<string> = new Set(["dev", "init", "join", "node"]);

/** Returns an error message if the command cannot work on this operating system. */
export function unsupportedPlatformError(
  command: string,
  platform: NodeJS.Platform,
): string | undefined {
  if (platform !== "win32") return undefined;
  const advice = "install Linux with `wsl --install`, and run this command there";
  if (command === "envtest") return `its programs need a POSIX shell; ${advice}`;
  return WITH_PODS.has(command) ? `pods cannot run on Windows; ${advice}` : undefined;
}
