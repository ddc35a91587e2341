import type { IpFamily } from "@sagong/api/meta";
import { createLogger, randomBelow, seededRandom } from "@sagong/base";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { describe, expect, it } from "vitest";
import { type Endpoint, ruleKey, type ServiceRule } from "../service-rule.ts";
import { exampleRule } from "../testing/rule-examples.ts";
import { NftablesProxy } from "./nftables-proxy.ts";

/**
 * Seeds for the random histories. The histories run in parallel, because each change waits for one
 * or two processes.
 */
const HISTORIES = [7, 8, 9, 10];
const CHANGES = 10;
const TIMEOUT_MS = 120_000;
const NODE = { addresses: ["192.0.2.1"], podRanges: ["10.1.0.0/16"] };

/** Returns a random rule for one of a few services. Some services share an external address. */
function randomRule(below: (limit: number) => number): ServiceRule {
  const pick = <T>(...choices: readonly [T, ...T[]]): T =>
    choices[below(choices.length)] ?? choices[0];
  const family = pick<IpFamily>("IPv4", "IPv6");
  const service = below(8);
  const byFamily = (v4: string, v6: string): string => (family === "IPv4" ? v4 : v6);
  const endpoints = Array.from({ length: below(6) }, (): Endpoint => {
    const last = 1 + below(30);
    return { address: byFamily(`10.1.0.${last}`, `fd00:1::${last}`), port: 80, isLocal: last < 9 };
  }).filter(({ address }, i, all) => all.findIndex((one) => one.address === address) === i);
  const here = endpoints.filter(({ isLocal }) => isLocal);
  const keepsSource = pick(true, false);
  const external = { endpoints: keepsSource ? here : endpoints, near: endpoints, keepsSource };
  return exampleRule(`s${service}`, pick(endpoints, here), {
    family,
    protocol: pick("TCP", "UDP", "SCTP"),
    clusterIp: byFamily(`10.96.0.${service}`, `fd00:96::${service}`),
    nodePort: pick(undefined, 30_000 + service),
    externalIps: pick([], [byFamily("203.0.113.1", "fd00:2::1")]),
    loadBalancerIps: pick([], [byFamily(`198.51.100.${service}`, `fd00:51::${service}`)]),
    sourceRanges: pick(
      [],
      [byFamily("10.0.0.0/8", "fd00::/16"), byFamily("10.1.0.0/16", "fd00:1::/32")],
    ),
    affinitySeconds: pick(undefined, undefined, 100, 200),
    external,
    hasEndpoints: endpoints.length > 0,
  });
}

/** Returns the table's content. Omits endpoint indexes and the owners of contested addresses. */
async function readTableKeys(network: NetworkNamespace, table: string): Promise<readonly string[]> {
  const texts = await Promise.all(
    ["ip", "ip6"].map((ip) => network.run("nft", "list", "table", ip, table)),
  );
  return texts.map((text) =>
    [...text.matchAll(/\t(?:map|set) (\S+) \{[^}]*?elements = \{([^}]*)\}/g)]
      .filter(([, name]) => !/endpoints$|^clients/.test(name ?? ""))
      .map(([, name, all = ""]) => {
        const keys = all.split(",").map((element) => element.split(" : ")[0]?.trim());
        return `${name}: ${keys.toSorted((a = "", b = "") => (a < b ? -1 : 1)).join(", ")}`;
      })
      .join("\n"),
  );
}

describe.skipIf(!canCreateNetworkNamespaces())("random changes in the kernel", () => {
  it.concurrent.each(HISTORIES)(
    "are all accepted, and result in the same rules as a table built from scratch: %i",
    async (seed) => {
      const random = seededRandom(seed);
      const below = (limit: number): number => randomBelow(random, limit);
      const network = await NetworkNamespace.open();
      try {
        const logger = createLogger("warn", ({ message, fields }) => {
          throw new Error(`${message}: ${JSON.stringify(fields)}`);
        });
        const open = (tableName: string): Promise<NftablesProxy> =>
          NftablesProxy.open(
            {
              tableName,
              nodePortAddresses: "all",
              clusterRanges: ["10.1.0.0/16"],
              masqueradeAll: false,
              cleanupOnExit: false,
              entrance: network.entrance,
            },
            logger,
          );
        const proxy = await open("changed");
        const rules = new Map<string, ServiceRule>();
        for (let i = 0; i < CHANGES; i++) {
          const set = new Map(
            Array.from({ length: below(4) }, () => randomRule(below)).map((rule) => [
              ruleKey(rule),
              rule,
            ]),
          );
          const removed = [...rules.keys()].filter((key) => !set.has(key) && below(6) === 0);
          for (const key of removed) rules.delete(key);
          for (const [key, rule] of set) rules.set(key, rule);
          await proxy.apply({ set, removed, node: NODE });
          if (below(8) === 0) await proxy.restore();
        }
        await (await open("fresh")).apply({ set: rules, removed: [], node: NODE });
        expect(await readTableKeys(network, "changed")).toEqual(
          await readTableKeys(network, "fresh"),
        );
      } finally {
        await network.close();
      }
    },
    TIMEOUT_MS,
  );
});
