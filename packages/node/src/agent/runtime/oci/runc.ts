/**
 * This machine's OCI runtime: the program that creates containers and starts commands in them. It
 * is either `runc` (used by Docker and containerd) or `crun` (used by Podman). Both take the same
 * commands.
 */
import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { basename, join } from "node:path";
import { errorText } from "@sagong/base";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { usesCgroupV2 } from "../cgroups/find-cgroups.ts";
import { RuntimeError } from "../runtime.ts";
import type { RuntimeSpec } from "./spec/runtime-spec.ts";

/**
 * Environment for the tools themselves. A container's processes get their environment from the
 * container's configuration.
 */
export const TOOL_ENVIRONMENT: Readonly<Record<string, string>> = { PATH: toolFolders().join(":") };

/** Returns the absolute path of a program. Undefined if it is not installed. */
export function findTool(name: string): string | undefined {
  return findExecutable(name, toolFolders());
}

/**
 * Returns the absolute path of runc or crun. Undefined if neither is installed. With control groups
 * of version 1, crun cannot use groups below the agent's own, so containers would have no limits.
 */
export function findRunc(): string | undefined {
  return findTool("runc") ?? (usesCgroupV2() ? findTool("crun") : undefined);
}

export interface NewContainer {
  readonly id: string;
  /** Folder with config.json. */
  readonly folder: string;
  readonly tty: boolean;
  /** Prefix of the command that creates the container. It sets up the mounts. */
  readonly entrance: readonly string[];
}

export interface RuncVersion {
  readonly name: string;
  readonly version: string;
}

export class Runc {
  readonly #stateDir: string;
  readonly #program: string;

  /** `stateDir` contains runc's state. It should be emptied by a restart of the machine. */
  constructor(stateDir: string, program: string = findRunc() ?? "runc") {
    this.#stateDir = stateDir;
    this.#program = program;
  }

  /**
   * Returns a command that creates and starts a container, and then exits. The command writes the
   * container's process id to the file `pid` in the folder. It sends the terminal to the socket
   * `console` in the same folder.
   */
  runCommand({ id, folder, tty, entrance }: NewContainer): readonly string[] {
    const terminal = tty ? ["--console-socket", "console"] : [];
    const pidFile = join(folder, "pid");
    const words = ["run", "--detach", "--pid-file", pidFile, ...terminal, "--bundle", folder, id];
    return [...entrance, ...this.command, ...words];
  }

  /** The program and the arguments that every command begins with. */
  get command(): readonly string[] {
    return [this.#program, `--root=${this.#stateDir}`];
  }

  /** Returns the program's name and version, as in `runc://1.1.5`. */
  async version(): Promise<RuncVersion> {
    const name = basename(this.#program);
    return { name, version: parseVersion(await runTool(this.#program, ["--version"])) };
  }

  /** Returns the configuration in the form that this program and version expects. */
  async adaptSpec(spec: RuntimeSpec): Promise<RuntimeSpec> {
    const { uidMappings, gidMappings: _gidMappings, ...linux } = spec.linux;
    if (uidMappings === undefined) return spec;
    return readsIdMappings(await this.version()) ? { ...spec, linux } : spec;
  }

  /** Starts a container that was only created. */
  async start(id: string): Promise<void> {
    try {
      await this.#run("start", id);
    } catch (error) {
      throw startError(errorText(error));
    }
  }

  /** Kills the container's processes and deletes runc's state of it. Idempotent. */
  async delete(id: string): Promise<void> {
    if (existsSync(join(this.#stateDir, id))) await this.#run("delete", "--force", id);
  }

  /** Removes the state folder if no container is left. */
  close(): void {
    if (existsSync(this.#stateDir) && readdirSync(this.#stateDir).length === 0) {
      rmdirSync(this.#stateDir);
    }
  }

  /**
   * Returns a command that runs a process in a container and writes its process id to `pidFile`.
   * `processFile` contains its `ProcessSpec`.
   */
  execCommand(
    id: string,
    { processFile, pidFile }: { readonly processFile: string; readonly pidFile: string },
  ): readonly string[] {
    return [...this.command, "exec", "--process", processFile, "--pid-file", pidFile, id];
  }

  async #run(...words: readonly string[]): Promise<void> {
    await runTool(this.#program, [`--root=${this.#stateDir}`, ...words]);
  }
}

/** The version in the output of `runc --version` or `crun --version`. */
export function parseVersion(output: string): string {
  return /^\S+ version v?(\S+)/.exec(output)?.[1] ?? "unknown";
}

/**
 * Whether the program reads the id mappings from the user namespace that the container joins. Such
 * a runc writes a warning to the container's log if the configuration also lists the mappings.
 * Older versions need the mappings in the configuration.
 */
export function readsIdMappings({ name, version }: RuncVersion): boolean {
  const [major = 0, minor = 0] = version.split(".").map((part) => Number.parseInt(part, 10));
  return name === "runc" && (major > 1 || (major === 1 && minor >= 2));
}

/** The error of a container that cannot be started. `said` is the runtime's output. */
export function startError(said: string): RuntimeError {
  return new RuntimeError("RunContainerError", extractErrorMessage(said));
}

/**
 * Extracts runc's message from a log line, without the nested error prefixes. If the program is
 * missing, returns runc's text even under crun, because people search for that text.
 */
export function extractErrorMessage(said: string): string {
  // Warnings may come before the error.
  const from = Math.max(0, said.indexOf("level=error"));
  const [, quoted] = /msg="((?:[^"\\]|\\.)*)"/.exec(said.slice(from)) ?? [];
  const text = quoted === undefined ? said : unescapeText(quoted);
  return text
    .trim()
    .replace(
      /^(?:runc (?:create|run) failed: |exec failed: |unable to start container process: )+/,
      "",
    )
    .replace(
      /^.*executable file [`'](.*)[`'] not found in \$PATH.*$/s,
      'exec: "$1": executable file not found in $$PATH',
    );
}

function unescapeText(text: string): string {
  return text.replaceAll(/\\(.)/g, (_all, char: string) => (char === "n" ? "\n" : char));
}
