/**
 * Servers and a laptop on one switch, without a way to any other network. The laptop has this
 * machine's files and programs. Its `ssh` knows the servers by their names, and reads no other
 * configuration. The servers ask the laptop for DNS, where a test may start a server.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { hasMachines, type Machine, openLan } from "../../support/machines.js";
import { repositoryRoot } from "../../support/repository-root.js";
import type { Outcome, RunOptions } from "../../support/tools.js";
import { buildBareDebian } from "./bare-debian.js";
import { LAPTOP_ADDRESS, ROUTER_ADDRESS, runOnHost, SUBNET, TestServer } from "./test-server.js";

export interface SiteOptions<Name extends string> {
  /** Host names of the servers. Their addresses are 10.53.0.11, 10.53.0.12 and so on. */
  readonly names: readonly Name[];
  /** `bare`: a Debian with only sshd and sudo. `host`: this machine's programs, which is quicker. */
  readonly root: "bare" | "host";
  /** Gives each server a disk of this size, which a test can fill. */
  readonly diskBytes?: number;
}

export interface Site<Name extends string> {
  readonly servers: Readonly<Record<Name, TestServer>>;
  readonly laptop: Machine;
  /** An empty folder for the project. */
  readonly project: string;
  /** Variables for programs on the laptop: its `ssh`, its home, and no kubeconfig. */
  readonly env: Readonly<Record<string, string>>;
  /** Runs the built `sagong` on the laptop, in the project's folder. */
  sagong(words: readonly string[], options?: RunOptions): Promise<Outcome>;
  /** The arguments of each `ssh` so far. */
  sshCalls(): readonly string[];
  close(): Promise<void>;
}

export const SAGONG: readonly string[] = [
  process.execPath,
  `${repositoryRoot()}/packages/cli/bin/sagong.mjs`,
];
const COMMAND_MS = 900_000;
const FIRST_NUMBER = 11;

/** Whether a site can be opened. Throws in CI, where it must be possible. */
export function hasSites(): boolean {
  if (!hasMachines()) return false;
  const missing = ["/usr/sbin/sshd", "/usr/bin/restic"].filter((path) => !existsSync(path));
  if (missing.length === 0) return true;
  if (process.env["CI"] === "true")
    throw new Error(`${missing.join(", ")}: not there; run node scripts/install-tools.mjs as root`);
  console.log(`skipped: needs ${missing.join(", ")}`);
  return false;
}

export async function openSite<Name extends string>({
  names,
  root,
  diskBytes,
}: SiteOptions<Name>): Promise<Site<Name>> {
  const base = root === "bare" ? await buildBareDebian() : "/";
  const folder = mkdtempSync(`${tmpdir()}/sagong-site-`);
  const lan = await openLan({ laptop: [`${LAPTOP_ADDRESS}/24`] });
  const { router } = lan;
  const [laptop] = lan.machines as readonly [Machine]; // The network has this one machine.
  const common = { base, router, diskBytes, siteFolder: folder };
  const servers = names.map(
    (name, index) => new TestServer({ ...common, name, number: FIRST_NUMBER + index }),
  );
  const close = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.destroy()));
    await lan.close();
    rmSync(folder, { recursive: true });
  };
  try {
    await router.runOrThrow(`ip address add ${ROUTER_ADDRESS}/24 dev br0`);
    await writeLaptopFiles(folder, servers);
    for (const server of servers) await server.switchOn();
  } catch (error) {
    await close();
    throw error;
  }
  const project = `${folder}/project`;
  const env = {
    PATH: `${folder}/bin:${process.env["PATH"]}`,
    HOME: `${folder}/home`,
    KUBECONFIG: "",
  };
  return {
    servers: Object.fromEntries(servers.map((one) => [one.name, one])) as Record<Name, TestServer>, // Each name has a server.
    laptop,
    project,
    env,
    // Entering the laptop changes the working folder.
    sagong: (words, { cwd = project, ...options } = {}) =>
      laptop.run(["env", `--chdir=${cwd}`, ...SAGONG, ...words], {
        timeoutMs: COMMAND_MS,
        ...options,
        env: { ...env, ...options.env },
      }),
    sshCalls: () => readFileSync(`${folder}/ssh-calls`, "utf8").split("\n").slice(0, -1),
    close,
  };
}

async function writeLaptopFiles(folder: string, servers: readonly TestServer[]): Promise<void> {
  for (const name of ["bin", "home", "project"]) mkdirSync(`${folder}/${name}`);
  for (const key of ["host-key", "user-key"])
    await runOnHost(`ssh-keygen -q -t ed25519 -N '' -f ${folder}/${key}`);
  const hostKey = readFileSync(`${folder}/host-key.pub`, "utf8");
  writeFileSync(`${folder}/known-hosts`, `${SUBNET}.*,[${SUBNET}.*]:2222 ${hostKey}`);
  const aliases = servers.map(({ name, address }) => `Host ${name}\n  HostName ${address}\n`);
  writeFileSync(
    `${folder}/ssh-config`,
    `${aliases.join("")}Host *
  IdentityFile ${folder}/user-key
  IdentityAgent none
  UserKnownHostsFile ${folder}/known-hosts
  BatchMode yes
`,
  );
  writeFileSync(`${folder}/ssh-calls`, "");
  // ssh finds its configuration by the user's account, not by HOME.
  const ssh = `#!/bin/sh\nprintf '%s\\n' "$*" >>${folder}/ssh-calls\nexec /usr/bin/ssh -F ${folder}/ssh-config "$@"\n`;
  writeFileSync(`${folder}/bin/ssh`, ssh, { mode: 0o755 });
}
