/**
 * Isolates host processes from the user who started the cluster. If the agent is root, host
 * processes run as a separate user. If the agent may mount, the starting user's files are hidden
 * from them.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ProcessUser } from "../model/container-state.ts";
import {
  needsRoot,
  POD_USER,
  podGroups,
  podUser,
  type PodUserContext,
  chownVolumes,
  writePasswd,
} from "./pod-user.ts";
import { type HostSecrets, visibleInHome } from "./view/host-secrets.ts";
import type { HiddenFiles } from "./view/own-files.ts";

export interface PodGuardOptions {
  readonly secrets: HostSecrets;
  /** The agent's data folder. */
  readonly agentDir: string;
  /** Whether the agent can change the user of a process. */
  readonly canChangeUser: boolean;
  readonly canMount: boolean;
}

export class PodGuard {
  readonly #options: PodGuardOptions;

  constructor(options: PodGuardOptions) {
    this.#options = options;
  }

  /**
   * Returns the user for a starting container, and lets this user write to the container's volumes.
   * Returns undefined if the container requests a user, or if it needs root and is allowed to run
   * as root.
   */
  admit(config: ContainerConfig, podGroup: number | undefined): ProcessUser | undefined {
    const { agentDir, canChangeUser } = this.#options;
    const place: PodUserContext = { agentDir, home: this.#hiddenFiles(config).home?.path };
    if (!canChangeUser || config.user?.uid !== undefined) return undefined;
    if (config.user?.nonRoot !== true && needsRoot(config, place)) return undefined;
    chownVolumes(config.mounts, place);
    const groups = [...podGroups(podGroup), ...(config.user?.groups ?? [])];
    return podUser(groups, config.user?.gid);
  }

  /** Returns what a container sees in place of the machine's files. */
  hiddenFilesFor(config: ContainerConfig, user: ProcessUser | undefined): HiddenFiles {
    const hidden = this.#hiddenFiles(config);
    if (user?.uid !== POD_USER) return hidden;
    const passwd = writePasswd(join(this.#options.agentDir, "runtime", "passwd"));
    return { ...hidden, passwd };
  }

  #hiddenFiles(config: ContainerConfig): HiddenFiles {
    const { secrets, agentDir, canMount } = this.#options;
    if (!canMount) return { files: [] };
    const mounted = new Set(config.mounts.map(({ hostPath }) => hostPath));
    const files = secrets.files.filter((path) => existsSync(path) && !mounted.has(path));
    const { home: path } = secrets;
    if (path === undefined || !existsSync(path)) return { files };
    const visible = visibleInHome(path, config, agentDir);
    if (visible === undefined) return { files };
    const isThere = (file: string): boolean =>
      !file.startsWith(`${path}/`) || visible.some((one) => file.startsWith(`${path}/${one}/`));
    return { files: files.filter(isThere), home: { path, visible } };
  }
}
