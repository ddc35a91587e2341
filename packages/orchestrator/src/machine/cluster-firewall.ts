/** Closes the pods, services and DNS of `sagong start` to computers that are not its nodes. */
import { mkdirSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { streamLogger } from "@sagong/base/real";
import { Nftables } from "@sagong/network/nftables";
import { type AdmittedSources, formatClusterRules } from "../firewall/firewall-rules.ts";
import { Firewall } from "../firewall/firewall.ts";
import { toRanges } from "../firewall/known-peers.ts";
import { type ClusterLayout, HOST } from "../layout/layout.ts";
import { OWN_ADDRESS } from "../layout/network.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import { LogFile } from "../run/log-file.ts";
import type { BackgroundService, ClusterDependencies } from "../run/running-cluster.ts";
import { isClusterLink } from "./own-address.ts";

/** Resolves when the table is in place. `close()` removes it, so call it after the pods have stopped. */
export async function startClusterFirewall(
  layout: ClusterLayout,
  { clock, progress }: Pick<ClusterDependencies, "clock" | "progress">,
): Promise<BackgroundService> {
  const { dataDir, dnsPort, podIps, serviceIps } = layout;
  // The next cluster with these ports replaces the table that a killed one has left.
  const name = `inet sagong-closed-${layout.apiPort}`;
  const ranges = toRanges([OWN_ADDRESS, podIps ?? "", serviceIps]);
  const format = (admitted: AdmittedSources): string =>
    formatClusterRules({ table: name, dnsPort, ranges, ownAddresses: listAddresses() }, admitted);
  const remove = async (): Promise<void> => {
    await new Nftables().run(`table ${name}\ndelete table ${name}\n`);
  };
  await new Nftables().run(format({ machines: [], pods: [] }));
  if ([OWN_ADDRESS, HOST].includes(layout.address)) return { close: remove }; // No machine can join.
  mkdirSync(layout.logDir, { recursive: true });
  const log = new LogFile(join(layout.logDir, "firewall.log"), progress);
  const logger = streamLogger({ level: "info", clock, write: (text) => log.write(text) });
  const { client } = connectAsAdmin(layout.kubeconfig, clock);
  const unused = { tcpPorts: [], udpPorts: [], allowed: [], firstPeers: [] };
  const nodeName = layout.nodes[0]?.name ?? "";
  const firewall = await Firewall.start(
    { ...unused, dataDir, nodeName, podIps, serviceIps, table: { name, format } },
    { client, clock, logger },
  );
  return {
    close: async () => {
      await firewall.close();
      await Promise.all([client.close(), log.close(), remove()]);
    },
  };
}

function listAddresses(): readonly string[] {
  const links = Object.entries(networkInterfaces()).filter(([link]) => !isClusterLink(link));
  return toRanges(links.flatMap(([, all = []]) => all.map(({ address }) => address)));
}
