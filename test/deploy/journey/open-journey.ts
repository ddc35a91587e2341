/** Boots the machines of the journey, and prepares the laptop. Installs nothing on the servers. */
import { dirname } from "node:path";
import type { DebianVersion } from "../support/bare-debian.ts";
import { laptopProgram, openSite } from "../support/site.ts";
import { type Authority, startAuthority } from "./authority.ts";
import { DOMAIN, type Journey } from "./journey.ts";
import { startWitnesses } from "./witnesses.ts";
import { VAULT_HOST, writeProject } from "./write-project.ts";

const DISK_BYTES = 4 * 1024 ** 3;
/** The laptop begins without images, and leaves none on this machine. */
const IMAGE_FOLDERS = ["/var/lib/sagong", "/var/lib/containers", "/run/containers"];

export async function openJourney(
  trace: Journey["trace"],
  versions: Readonly<Record<string, DebianVersion>>,
): Promise<{ readonly journey: Journey; readonly close: () => Promise<void> }> {
  const names = ["a", "b", "c", "vault"] as const;
  const site = await openSite({ names, versions, sshPorts: [22], diskBytes: DISK_BYTES });
  let authority: Authority | undefined;
  let stopWitnesses: (() => void) | undefined;
  const close = (): Promise<void> => {
    authority?.close();
    stopWitnesses?.();
    return site.close();
  };
  try {
    const { a, b, c, vault } = site.servers;
    const folder = `${dirname(site.project)}/journey`;
    for (const path of IMAGE_FOLDERS)
      await site.laptop.runOrThrow(
        `mkdir -p ${folder}${path} ${path} && mount --bind ${folder}${path} ${path}`,
      );
    authority = await startAuthority(site.laptop, folder, {
      [DOMAIN]: [a.publicAddress, b.publicAddress, c.publicAddress],
      [`staging.${DOMAIN}`]: [a.publicAddress],
      [VAULT_HOST]: [vault.publicAddress],
    });
    const { rootFile, acmeFlags } = authority;
    const records = { orders: [], shown: new Set<string>() };
    const journey = {
      ...records,
      site,
      folder,
      program: laptopProgram(),
      servers: [a, b, c],
      rootFile,
      acmeFlags,
      trace,
      version: 1,
    };
    stopWitnesses = startWitnesses(journey);
    await writeProject(journey);
    return { journey, close };
  } catch (error) {
    await close();
    throw error;
  }
}
