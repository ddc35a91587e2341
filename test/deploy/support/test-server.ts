/**
 * A server for tests of `sagong deploy`: namespaces with a root, a host name, control groups, systemd
 * and sshd of their own. Its disk outlives a power failure. `root` and `deploy`, who has sudo, may log in.
 */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { Machine } from "../../support/machines.ts";
import { repositoryRoot } from "../../support/repository-root.ts";
import { type Outcome, run, type RunOptions } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";
import { connectServer, LAPTOP_ADDRESS, PUBLIC_SUBNET, SUBNET } from "./cloud-network.ts";

export interface ServerSettings {
  readonly name: string;
  /** Last number of its address. */
  readonly number: number;
  /** The root with which it begins. */
  readonly base: string;
  /** Folder of the site, with the keys `host-key` and `user-key`. */
  readonly siteFolder: string;
  readonly router: Machine;
  readonly sshPorts: readonly number[];
  /** Size of a disk of its own. Default: it shares the disk of the temporary folder. */
  readonly diskBytes?: number | undefined;
}

const SCRIPTS = `${repositoryRoot()}/test/deploy/support`;
const PATH = "/usr/local/bin:/usr/sbin:/usr/bin";
const ENTER = [
  "nsenter",
  "--target=1",
  "--uts",
  "--cgroup",
  "env",
  "-i",
  `PATH=${PATH}`,
  "HOME=/root",
];
const BOOT_MS = 60_000;
const SHUTDOWN_MS = 240_000;
const POWER_OFF_MS = 60_000;
const SSHD_CONFIG = `HostKey /etc/ssh/test_key
AuthorizedKeysFile /etc/ssh/test_users
PasswordAuthentication no
KbdInteractiveAuthentication no
Subsystem sftp internal-sftp
UsePAM yes
LogLevel VERBOSE
`;

export class TestServer {
  readonly name: string;
  readonly address: string;
  /** The address at which the laptop reaches it. */
  readonly publicAddress: string;
  readonly #settings: ServerSettings;
  readonly #folder: string;
  readonly #group: string;
  #machine: Machine | undefined;

  constructor(settings: ServerSettings) {
    this.name = settings.name;
    this.address = `${SUBNET}.${settings.number}`;
    this.publicAddress = `${PUBLIC_SUBNET}.${settings.number}`;
    this.#settings = settings;
    this.#folder = join(settings.siteFolder, settings.name);
    this.#group = `${basename(settings.siteFolder)}-${settings.name}`;
  }

  /** Runs a command line as root, without ssh. Does not throw for a non-zero exit code. */
  run(line: string, options?: RunOptions): Promise<Outcome> {
    return this.#running().run([...ENTER, "sh", "-c", line], options);
  }

  async runOrThrow(line: string, options?: RunOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, options);
    if (code === 0) return stdout.trim();
    throw new Error(`${this.name}: ${line}: exit code ${code}: ${stderr}${stdout}`);
  }

  /** Boots the server. After `destroy()`, it has a new disk. */
  async switchOn(): Promise<void> {
    const { name, number, base, router } = this.#settings;
    const isNew = mkdirSync(`${this.#folder}/disk`, { recursive: true }) !== undefined;
    if (isNew) await this.#prepareDisk();
    const init = `env NAME=${name} BASE=${base} FOLDER=${this.#folder} GROUP=${this.#group} sh ${SCRIPTS}/boot.sh`;
    const machine = await Machine.open(name, { hasOwnProcesses: true, init });
    this.#machine = machine;
    await connectServer(router, machine, number);
    machine.boot();
    await retryUntil(`${name} boots`, BOOT_MS, () =>
      this.runOrThrow(
        "[ -e /run/boot.sh ] && systemctl is-active ssh systemd-logind systemd-user-sessions | grep -cx active | grep 3",
      ),
    );
  }

  /** Shuts the server down in an orderly way, and boots it. */
  async reboot(): Promise<void> {
    const machine = this.#running();
    await this.run("systemctl poweroff"); // The shutdown may kill this command.
    await retryUntil(`${this.name} shuts down`, SHUTDOWN_MS, async () =>
      assert.ok(!machine.isRunning),
    );
    await this.switchOff();
    await this.switchOn();
  }

  /** Cuts the power: the server stops answering, and all its processes end at once. */
  async switchOff(): Promise<void> {
    const machine = this.#machine;
    if (!machine) return;
    this.#machine = undefined;
    await this.#settings.router.run(["ip", "link", "delete", `to-${this.name}`]);
    await machine.close();
    await removeControlGroup(this.#group);
  }

  /** Switches the server off, and deletes its disk. */
  async destroy(): Promise<void> {
    await this.switchOff();
    removeTreeSync(this.#folder);
  }

  /** Pulls the network cable, or plugs it in again. Packets are lost without an error. */
  async setCable(state: "down" | "up"): Promise<void> {
    await this.#settings.router.runOrThrow(`ip link set to-${this.name} ${state}`);
  }

  /** Ends all ssh connections. New ones are accepted. */
  async cutSsh(): Promise<void> {
    await this.runOrThrow(
      "pid=$(cat /run/sshd.pid) && kill -KILL $(cat /proc/$pid/task/$pid/children)",
    );
  }

  /** Needs `diskBytes`. Resolves with the function that frees the space. */
  async fillDisk(leftBytes = 0): Promise<() => Promise<void>> {
    if (this.#settings.diskBytes === undefined) throw new Error("fillDisk: expected diskBytes");
    // Both commands end with an error when the disk is full.
    await this.runOrThrow(
      `fallocate -l ${this.#settings.diskBytes} /filler; cat /dev/zero >>/filler; truncate -s -${leftBytes} /filler`,
    );
    return async () => void (await this.runOrThrow("rm /filler"));
  }

  #running(): Machine {
    if (!this.#machine) throw new Error(`${this.name} is switched off`);
    return this.#machine;
  }

  /** Writes the files that the first boot copies over the base. */
  async #prepareDisk(): Promise<void> {
    const { name, base, siteFolder, diskBytes, sshPorts } = this.#settings;
    const write = (path: string, text: string, mode = 0o644): void => {
      const file = join(this.#folder, "files", path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text, { mode });
    };
    const read = (path: string): string => readFileSync(path, "utf8");
    write("etc/hostname", `${name}\n`);
    write("etc/ssh/sshd_config", sshPorts.map((port) => `Port ${port}\n`).join("") + SSHD_CONFIG);
    write("etc/ssh/test_key", read(`${siteFolder}/host-key`), 0o600);
    write("etc/ssh/test_users", read(`${siteFolder}/user-key.pub`));
    write("etc/hosts", `127.0.0.1 localhost ${name}\n`);
    write("etc/resolv.conf", `nameserver ${LAPTOP_ADDRESS}\n`);
    write("etc/passwd", `deploy:x:1953:100::/tmp:/bin/sh\n${read(`${base}/etc/passwd`)}`);
    write("etc/shadow", "root:*:20000::::::\ndeploy:*:20000::::::\n", 0o600);
    write(
      "etc/sudoers.d/deploy",
      "deploy ALL=(ALL) NOPASSWD: ALL\nDefaults logfile=/run/sudo.log\n",
      0o440,
    );
    if (diskBytes === undefined) return;
    const image = `${this.#folder}/disk.img`;
    await runOnHost(
      `truncate -s ${diskBytes} ${image} && /usr/sbin/mke2fs -q -t ext4 -m 0 ${image}`,
    );
  }
}

/** Waits until the processes of a server's control group have ended, and removes the group. */
export async function removeControlGroup(group: string): Promise<void> {
  const remove = `for tree in $(findmnt -rn -t cgroup,cgroup2 -o TARGET); do
    find $tree -ignore_readdir_race -depth -type d -regex '.*/${group}\\(/.*\\)?' -delete || exit; done`;
  await retryUntil(`the processes of ${group} end`, POWER_OFF_MS, () => runOnHost(remove));
}

export async function runOnHost(line: string): Promise<void> {
  const { code, stderr } = await run("sh", ["-c", line]);
  if (code !== 0) throw new Error(`${line}: exit code ${code}: ${stderr}`);
}
