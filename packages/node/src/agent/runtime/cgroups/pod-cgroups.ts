/**
 * The control groups of an agent's pods, in the kubelet's structure
 * (cm/qos_container_manager_linux.go):
 *
 *   sagong-<folder>/                     all pods of this agent
 *     pod<uid>/<container>               Guaranteed
 *     burstable/pod<uid>/<container>     CPU weight: the sum of its pods' requests
 *     besteffort/pod<uid>/<container>    lowest CPU weight
 *
 * The path of a group is saved next to the record of its container or pod. The next agent may be
 * started in another group, and would search in another place.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@sagong/base";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { ResourceLimits } from "../model/resource-limits.ts";
import { ControlGroup } from "./control-group.ts";
import { type CgroupFacts, makeTopGroup, ownCgroupFolders } from "./find-cgroups.ts";

/** File that lists a group's paths, one per line. The container wrapper also reads this file. */
const GROUPS_FILE = "groups";

/** All pods together have 16 times the CPU weight of a default group. */
const ALL_PODS: ResourceLimits = { cpuShares: 16 * 1_024 };

interface ContainerCgroupOptions {
  readonly podFolder: string;
  readonly id: string;
  readonly limits: ResourceLimits | undefined;
}

const CLASS_FOLDERS: Readonly<Record<string, string>> = {
  Burstable: "burstable",
  BestEffort: "besteffort",
};

export class PodCgroups {
  readonly #top: ControlGroup;
  readonly #classes = new Map<string, ControlGroup>();

  private constructor(top: ControlGroup) {
    this.#top = top;
  }

  /** Returns the groups, or the reason why this machine does not support them. */
  static open(rootDir: string, facts: CgroupFacts | undefined): PodCgroups | string {
    const before = readGroup(rootDir); // Pods may still run in the group of a previous agent.
    if (before?.folders.every((folder) => existsSync(folder))) return new PodCgroups(before);
    const name = `sagong-${createHash("sha256").update(rootDir).digest("hex").slice(0, 12)}`;
    const found = makeTopGroup(facts, name);
    if ("error" in found) return found.error;
    found.group.limit(ALL_PODS);
    writeGroup(rootDir, found.group);
    return new PodCgroups(found.group);
  }

  /**
   * Creates the group for the pod whose record is in `folder`. A previous agent may have removed
   * the group when it closed.
   */
  addPod(folder: string, { uid, qosClass = "", limits = {} }: PodSandboxConfig): void {
    if (readGroup(folder)?.folders.every((one) => existsSync(one))) return;
    const group = this.#qosClassGroup(qosClass).child(`pod${uid}`);
    group.allowSubgroups();
    group.setInitialLimits(limits);
    writeGroup(folder, group);
  }

  /**
   * Sets the Burstable class's CPU weight to the sum of its pods' weights. BestEffort keeps the
   * minimum weight.
   */
  updateCpuWeights(pods: readonly PodSandboxConfig[]): void {
    const own = pods.filter(({ qosClass }) => qosClass === "Burstable");
    const cpuShares = own.reduce((sum, { limits }) => sum + (limits?.cpuShares ?? 0), 0);
    if (own.length > 0) this.#qosClassGroup("Burstable").setInitialLimits({ cpuShares });
  }

  /** Returns the group of a QoS class. Guaranteed pods are directly in the top group. */
  #qosClassGroup(qosClass: string): ControlGroup {
    const name = CLASS_FOLDERS[qosClass];
    if (name === undefined) return this.#top;
    const known = this.#classes.get(name);
    if (known) return known;
    const group = this.#top.child(name);
    group.allowSubgroups();
    group.setInitialLimits({});
    this.#classes.set(name, group);
    return group;
  }

  /** Ends the remaining processes of pods whose records were removed. */
  async killOrphanedPods(uids: ReadonlySet<string>, clock: Clock): Promise<void> {
    const pods = qosAndPodGroups(this.#top).filter(({ name }) => name.startsWith("pod"));
    const others = pods.filter(({ name }) => !uids.has(name.slice(3)));
    await Promise.all(others.map((group) => group.end(clock)));
  }

  /**
   * Removes all groups without processes, because this folder may never be used again. `running`
   * lists the started containers, because a new container's process may not have entered its group
   * yet.
   */
  close(running?: ReadonlySet<string>): void {
    this.#top.prune(running);
  }
}

/** Removes groups that runc has created for a pod, or for all pods, in other hierarchies. */
export function removeRuncGroups(folder: string, facts: CgroupFacts | undefined): void {
  const [own] = readGroup(folder)?.folders ?? [];
  if (own === undefined) return;
  const name = own.slice(own.lastIndexOf("/sagong-") + 1);
  new ControlGroup(ownCgroupFolders(facts).map((place) => join(place, name))).prune();
}

/** Creates the group of a container whose record is in `folder`, if its pod has a group. */
export function addContainerGroup(
  folder: string,
  { podFolder, id, limits = {} }: ContainerCgroupOptions,
): void {
  const group = readGroup(podFolder)?.child(id);
  if (!group) return;
  group.setInitialLimits(limits);
  group.setOomGroup(true);
  writeGroup(folder, group);
}

/**
 * Returns the QoS class groups and pod groups, which lie between the top group and the container
 * groups.
 */
function qosAndPodGroups(top: ControlGroup): readonly ControlGroup[] {
  const below = top.children();
  const classes = below.filter(({ name }) => !name.startsWith("pod"));
  return [...below, ...classes.flatMap((group) => group.children())];
}

/** Returns the group whose paths are saved in `folder`. Undefined if there is none. */
export function readGroup(folder: string): ControlGroup | undefined {
  const path = join(folder, GROUPS_FILE);
  if (!existsSync(path)) return undefined;
  return new ControlGroup(readFileSync(path, "utf8").split("\n").filter(Boolean));
}

function writeGroup(folder: string, { folders }: ControlGroup): void {
  writeFileSync(join(folder, GROUPS_FILE), `${folders.join("\n")}\n`, { mode: 0o600 });
}
