/**
 * Servers and a laptop in the network of cloud-network.ts. The laptop has this
 * machine's files and programs. Its `ssh` knows the servers by their names, and reads no other
 * configuration. The servers ask the laptop for DNS, where a test may start a server.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { findArchiveNode } from "../../support/archive-node.ts";
import { hasMachines, Machine } from "../../support/machines.ts";
import { repositoryRoot } from "../../support/repository-root.ts";
import type { Outcome, RunOptions } from "../../support/tools.ts";
import { buildBareDebian, type DebianVersion } from "./bare-debian.ts";
import { connectLaptop, PUBLIC_SUBNET } from "./cloud-network.ts";
import { runOnHost, TestServer } from "./test-server.ts";

export interface SiteOptions<Name extends string> {
  /** Host names of the servers. Their addresses are 10.53.0.11, 10.53.0.12 and so on. */
  readonly names: readonly Name[];
  /** Default: Debian 12. */
  readonly versions?: Readonly<Record<string, DebianVersion>>;
  /** Default: 22 and 2222. */
  readonly sshPorts?: readonly number[];
  /** Gives each server a disk of this size, which a test can fill. */
  readonly diskBytes?: number;
}

export interface Site<Name extends string> {
  readonly servers: Readonly<Record<Name, TestServer>>;
  readonly laptop: Machine;
  /** Its bridge `br0` carries all packets between servers. */
  readonly router: Machine;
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

/** `sagong deploy` sends its own Node to the servers. */
export const laptopProgram = (): readonly string[] => [
  findArchiveNode(),
  `${repositoryRoot()}/packages/cli/bin/sagong.mjs`,
];
const COMMAND_MS = 900_000;
const FIRST_NUMBER = 11;

/** Whether a site can be opened. Throws in CI, where it must be possible. */
export function hasSites(): boolean {
  if (!hasMachines()) return false;
  const missing = ["/usr/bin/mmdebstrap", "/usr/bin/ssh"].filter((path) => !existsSync(path));
  if (missing.length === 0) return true;
  if (process.env["CI"] === "true")
    throw new Error(`${missing.join(", ")}: not there; run node scripts/install-tools.mjs as root`);
  console.log(`skipped: needs ${missing.join(", ")}`);
  return false;
}

export async function openSite<Name extends string>({
  names,
  versions,
  sshPorts = [22, 2222],
  diskBytes,
}: SiteOptions<Name>): Promise<Site<Name>> {
  const bases: string[] = [];
  for (const name of names) bases.push(await buildBareDebian(versions?.[name] ?? 12));
  const folder = mkdtempSync(`${tmpdir()}/sagong-site-`);
  const [router, laptop] = await Promise.all([Machine.open("router"), Machine.open("laptop")]);
  const common = { router, diskBytes, sshPorts, siteFolder: folder };
  const servers = names.map(
    (name, at) =>
      new TestServer({ ...common, name, base: bases[at] ?? "", number: FIRST_NUMBER + at }),
  );
  const close = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.destroy()));
    await Promise.all([router.close(), laptop.close()]);
    removeTreeSync(folder);
  };
  try {
    await connectLaptop(router, laptop);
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
    router,
    project,
    env,
    // Entering the laptop changes the working folder.
    sagong: (words, { cwd = project, ...options } = {}) =>
      laptop.run(["env", `--chdir=${cwd}`, ...laptopProgram(), ...words], {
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
  writeFileSync(`${folder}/known-hosts`, `${PUBLIC_SUBNET}.*,[${PUBLIC_SUBNET}.*]:2222 ${hostKey}`);
  const aliases = servers.map(
    ({ name, publicAddress }) => `Host ${name}\n  HostName ${publicAddress}\n`,
  );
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
