import { existsSync } from "node:fs";

/** The install command of each package manager. The first manager that exists is used. */
const MANAGERS: Readonly<Record<string, string>> = {
  "/usr/bin/apt-get": "apt-get install",
  "/usr/bin/dnf": "dnf install",
  "/sbin/apk": "apk add",
  "/usr/bin/pacman": "pacman -S",
  "/usr/bin/zypper": "zypper install",
};

/**
 * Returns the command that installs packages on this Linux, such as `apt-get install runc`.
 * Undefined if the package manager is not known.
 */
export function installCommand(
  packages: string,
  exists: (path: string) => boolean = existsSync,
): string | undefined {
  const manager = Object.keys(MANAGERS).find(exists);
  const sudo = process.getuid?.() === 0 ? "" : "sudo ";
  return manager && `${sudo}${MANAGERS[manager]} ${packages}`;
}
