/**
 * Pod sandboxes: the resources that a pod's containers share, mainly the network. Each sandbox has
 * a folder with `sandbox.json`. The next agent uses this file to recover the sandbox.
 */
import { mkdirSync, readdirSync } from "node:fs";
import type { Duplex } from "node:stream";
import { type Clock, KeyMutex } from "@sagong/base";
import { readIdMaps, removeTreeSync } from "@sagong/base/real";
import { readRecordFile, writeRecordFile } from "../../record-file.ts";
import { type PodCgroups, readGroup } from "../cgroups/pod-cgroups.ts";
import type { PodSandbox, PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { PodNetwork, SandboxNetworkRequest } from "../network/pod-network.ts";
import { type PodAdmission, RuntimeError } from "../runtime.ts";
import { writeHostnameFile } from "./hostname-file.ts";
import { networkOwner } from "./network-owner.ts";
import { writeResolvConf } from "./resolv-file.ts";
import { openUserNamespace, removeUserNamespace } from "./user-namespace.ts";

export interface SandboxDependencies {
  readonly clock: Clock;
  readonly network: PodNetwork;
  /** Returns undefined while limits are not enforced. */
  readonly groups: () => PodCgroups | undefined;
  readonly newId: () => string;
}

/** Number of sandboxes that are recovered in parallel, because plug-ins must check each network. */
const RECOVERED_AT_ONCE = 8;

export class PodSandboxes {
  readonly #dir: string;
  readonly #dependencies: SandboxDependencies;
  readonly #all = new Map<string, PodSandbox>();
  /** Containers of a pod may start at the same time, but only one of them may create the user namespace. */
  readonly #userMutex = new KeyMutex();
  /** Called with a pod's addresses before its first container starts. */
  admit: PodAdmission | undefined;

  constructor(dir: string, dependencies: SandboxDependencies) {
    this.#dir = dir;
    this.#dependencies = dependencies;
  }

  /** Recovers the sandboxes of a previous agent. */
  async recover(): Promise<void> {
    const { network } = this.#dependencies;
    await network.open();
    mkdirSync(this.#dir, { recursive: true, mode: 0o700 });
    const ids = readdirSync(this.#dir);
    const work = async (): Promise<void> => {
      for (let id = ids.pop(); id !== undefined; id = ids.pop()) await this.#recover(id);
    };
    await Promise.all(Array.from({ length: RECOVERED_AT_ONCE }, work));
    await network.endOthers(new Set(this.#all.keys()));
  }

  get(id: string): PodSandbox | undefined {
    return this.#all.get(id);
  }

  list(): readonly PodSandbox[] {
    return [...this.#all.values()];
  }

  folder(id: string): string {
    return `${this.#dir}/${id}`;
  }

  /** Starts a sandbox. If the pod's sandbox has lost its network, it gets a new one. */
  async run(config: PodSandboxConfig): Promise<string> {
    const { clock, newId } = this.#dependencies;
    const known = this.list().find((one) => one.config.uid === config.uid && one.isReady === false);
    const id = known?.id ?? newId();
    const folder = this.folder(id);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    try {
      writeResolvConf(folder, config.dns);
      writeHostnameFile(folder, config.hostname);
      const ips = await this.#attach({ id, folder, config });
      const createdAtMs = known?.createdAtMs ?? clock.wallMs();
      this.#save({
        id,
        config,
        createdAtMs,
        ip: ips[0] ?? "",
        ips,
        ...this.#readinessFields(true),
      });
    } catch (error) {
      await removeUserNamespace(id);
      if (!known) removeTreeSync(folder);
      throw error;
    }
    return id;
  }

  update(id: string, change: Pick<PodSandboxConfig, "limits">): void {
    const sandbox = this.#all.get(id);
    if (!sandbox) throw new RuntimeError("NotFound", `No pod sandbox "${id}"`);
    this.#save({ ...sandbox, config: { ...sandbox.config, ...change } });
  }

  /** Called when no process is left in the sandbox. Releases its network until it is started again. */
  async stop(id: string): Promise<void> {
    const sandbox = this.#all.get(id);
    const { network } = this.#dependencies;
    if (!sandbox?.isReady) return;
    await network.detach(this.#place(sandbox), addressesOf(sandbox));
    this.#save({ ...sandbox, isReady: false });
  }

  async remove(id: string): Promise<void> {
    const sandbox = this.#all.get(id);
    if (!sandbox) return;
    await readGroup(this.folder(id))?.end(this.#dependencies.clock);
    await this.#dependencies.network.detach(this.#place(sandbox), addressesOf(sandbox));
    await removeUserNamespace(id);
    removeTreeSync(this.folder(id));
    this.#all.delete(id);
  }

  /** Returns a command that runs `command` in the pod's network. */
  wrapCommand(id: string, command: readonly string[]): readonly string[] {
    const sandbox = this.#all.get(id);
    if (!sandbox) return command;
    return this.#dependencies.network.wrapCommand(this.#ownerNetworkRequest(sandbox), command);
  }

  /** Path of the pod's network namespace. Undefined if it uses the machine's network. */
  networkNamespace(id: string): string | undefined {
    const sandbox = this.#all.get(id);
    return sandbox && this.#dependencies.network.namespace(this.#ownerNetworkRequest(sandbox));
  }

  /** Path of the pod's user namespace. Undefined if it uses the machine's users. */
  async userNamespace({
    id,
    config,
  }: Pick<PodSandbox, "id" | "config">): Promise<string | undefined> {
    const { userNamespace: range } = config;
    return range && this.#userMutex.run(id, () => openUserNamespace(id, range));
  }

  /** Returns undefined if pods share the machine's network. */
  connect(sandbox: PodSandbox, port: number): Promise<Duplex> | undefined {
    const { network } = this.#dependencies;
    return network.connect?.(this.#place(sandbox), addressesOf(sandbox), port);
  }

  /** Releases all sandboxes. Those in `running` still have processes and keep their networks. */
  async close(running: ReadonlySet<string>): Promise<void> {
    const left = this.list().filter(({ id }) => !running.has(id));
    await this.#dependencies.network.close(left.map((one) => this.#place(one)));
    for (const { id } of left) await removeUserNamespace(id);
  }

  async #attach(place: SandboxNetworkRequest): Promise<readonly string[]> {
    const { network } = this.#dependencies;
    const ips = await network.attach({ ...place, userNamespace: await this.userNamespace(place) });
    try {
      if (ips.length > 0) await this.admit?.(place.config, ips);
    } catch (error) {
      await network.detach(place, ips);
      throw error;
    }
    return ips;
  }

  async #recover(id: string): Promise<void> {
    const { network } = this.#dependencies;
    const folder = this.folder(id);
    const sandbox = readRecordFile<PodSandbox>(`${folder}/sandbox.json`);
    if (!sandbox) {
      // The sandbox was never completely created, so it contains no container.
      await network.detach({ id, folder, config: NO_POD }, []);
      await removeUserNamespace(id);
      removeTreeSync(folder);
      return;
    }
    const isReady = await network.resume(this.#place(sandbox), addressesOf(sandbox));
    // Do not take the group from the file. An older agent did not store it, and the previous agent
    // may have run as a different user.
    this.#all.set(id, {
      ...sandbox,
      ...this.#readinessFields(isReady),
      group: this.#groupOf(sandbox),
    });
  }

  #save(given: PodSandbox): void {
    const sandbox = { ...given, group: this.#groupOf(given) };
    writeRecordFile(`${this.folder(sandbox.id)}/sandbox.json`, sandbox);
    this.#all.set(sandbox.id, sandbox);
    this.#dependencies.groups()?.updateCpuWeights(this.list().map(({ config }) => config));
  }

  #place({ id, config }: PodSandbox): SandboxNetworkRequest {
    return { id, folder: this.folder(id), config };
  }

  /** Returns the pod whose network the containers use. */
  #ownerNetworkRequest(sandbox: PodSandbox): SandboxNetworkRequest {
    return this.#place(networkOwner(sandbox, this.#all.values()));
  }

  #readinessFields(isReady: boolean): Pick<PodSandbox, "isReady"> {
    return this.#dependencies.network.isForRunning ? { isReady } : {};
  }

  /**
   * Returns the group id for a pod. If the pod keeps its address, the id is derived from the
   * address, because no two pods on this machine have the same address at the same time. The last
   * 28 bits distinguish all pod address ranges. No system assigns group ids from 0x70000000 on
   * (systemd's "Users, Groups, UIDs and GIDs"). If the address can change, the id is derived from
   * the sandbox's id, in a range that no address maps to.
   */
  #groupOf({ id, ip }: PodSandbox): number | undefined {
    // These groups do not exist in a user namespace.
    if (process.getuid?.() !== 0 || readIdMaps()) return undefined;
    if (this.#dependencies.network.isForRunning) {
      return 0x71_00_00_00 + Number.parseInt(id.slice(0, 6), 16);
    }
    const [first = 0, ...rest] = ip.split(".").map(Number);
    return rest.reduce((number, part) => number * 256 + part, 0x70 + (first & 0x0f));
  }
}

const NO_POD: PodSandboxConfig = { namespace: "", name: "", uid: "", logDirectory: "" };

/** Records of older agents only contain a single address. */
function addressesOf({ ip, ips = [ip] }: PodSandbox): readonly string[] {
  return ips;
}
