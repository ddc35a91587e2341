/**
 * The control group that holds all of a pod's processes in a runtime, so that its containers share
 * limits and a CPU weight. With the systemd driver, systemd creates and removes these groups.
 * Otherwise the agent does. The groups are at the top of the hierarchy, as with the kubelet,
 * because the runtime's paths start there.
 */
import { mkdirSync } from "node:fs";
import { join, relative } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { ControlGroup } from "../cgroups/control-group.ts";
import { type CgroupFacts, listCgroupMounts } from "../cgroups/find-cgroups.ts";
import { PodCgroups, readGroup } from "../cgroups/pod-cgroups.ts";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { ResourceLimits } from "../model/resource-limits.ts";

export interface CgroupParentsOptions {
  /** The agent's data folder. */
  readonly rootDir: string;
  readonly driver: "cgroupfs" | "systemd";
  /** Undefined if this system has no control groups. */
  readonly facts: CgroupFacts | undefined;
}

export class CgroupParents {
  readonly #rootDir: string;
  readonly #isSystemd: boolean;
  readonly #mounts: readonly string[];
  readonly #groups: PodCgroups | undefined;

  constructor({ rootDir, driver, facts }: CgroupParentsOptions) {
    this.#rootDir = rootDir;
    this.#isSystemd = driver === "systemd";
    this.#mounts = facts ? listCgroupMounts(facts) : [];
    // The runtime's paths start at the top of the hierarchy, so the agent's own group is ignored.
    const groups = this.#isSystemd ? "" : PodCgroups.open(rootDir, facts && { ...facts, own: "" });
    this.#groups = typeof groups === "string" ? undefined : groups;
  }

  /** Creates the pod's group. Must be called before its sandbox is created. */
  add(config: PodSandboxConfig): void {
    if (!this.#groups) return;
    const folder = this.#folderOf(config.uid);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#groups.addPod(folder, config);
  }

  /** Returns the value of the CRI's `cgroup_parent`. */
  pathOf({ uid }: PodSandboxConfig): string {
    // The name of a slice contains its parent slices, separated by hyphens (systemd.slice(5)).
    if (this.#isSystemd) return `/sagong.slice/sagong-pod${uid.replaceAll("-", "_")}.slice`;
    const group = readGroup(this.#folderOf(uid));
    return group ? this.#pathOf(group) : `/sagong/pod${uid}`;
  }

  /** Throws if the pod uses more memory than the new limit. */
  limit(uid: string, limits: ResourceLimits): void {
    readGroup(this.#folderOf(uid))?.limit(limits);
  }

  updateCpuWeights(pods: readonly PodSandboxConfig[]): void {
    this.#groups?.updateCpuWeights(pods);
  }

  /** Removes an empty group. Runtimes leave such groups behind in each version 1 hierarchy. */
  remove(config: PodSandboxConfig): void {
    if (this.#isSystemd) return;
    this.#prune(this.pathOf(config));
    removeTreeSync(this.#folderOf(config.uid));
  }

  /** Removes all groups without processes. */
  close(): void {
    const top = readGroup(this.#rootDir);
    if (this.#groups && top) this.#prune(this.#pathOf(top));
  }

  #prune(path: string): void {
    for (const mount of this.#mounts) new ControlGroup([join(mount, path)]).prune();
  }

  /** Returns the path in the runtime's form. */
  #pathOf({ folders: [folder = ""] }: ControlGroup): string {
    const mount = this.#mounts.find((one) => folder.startsWith(`${one}/`)) ?? "";
    return `/${relative(mount, folder)}`;
  }

  #folderOf(uid: string): string {
    return join(this.#rootDir, "pods", uid);
  }
}
