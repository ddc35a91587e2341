import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { hostsFile } from "./hosts-file.ts";

const place = {
  hostname: "web-0",
  domain: undefined,
  podIps: ["10.244.1.2", "fd00:244:1::2"],
  machineHosts: "127.0.0.1 localhost laptop",
};
const pod = (spec: object = {}): Pod => ({
  metadata: { name: "web-0" },
  spec: { containers: [], ...spec },
});
const names = (text: string): string[] => text.split("\n").filter((line) => /^[\da-f]/.test(line));

it("lists the pod at each of its addresses, with the FQDN if it has a subdomain", () => {
  expect(names(hostsFile(pod(), place))).toContain("10.244.1.2\tweb-0");
  const domain = "db.shop.svc.cluster.local";
  expect(names(hostsFile(pod(), { ...place, domain }))).toEqual([
    ...names(hostsFile(pod(), { ...place, podIps: [] })),
    "10.244.1.2\tweb-0.db.shop.svc.cluster.local\tweb-0",
    "fd00:244:1::2\tweb-0.db.shop.svc.cluster.local\tweb-0",
  ]);
});

it("appends hostAliases, even when starting from the machine's own hosts file", () => {
  const hostAliases = [{ ip: "192.0.2.9", hostnames: ["db", "db.example"] }];
  expect(hostsFile(pod({ hostAliases }), place)).toMatch(/\n192\.0\.2\.9\tdb\tdb\.example\n$/);
  expect(hostsFile(pod({ hostAliases, hostNetwork: true }), place)).toBe(
    "# Kubernetes-managed hosts file (host network).\n127.0.0.1 localhost laptop\n\n# Entries added by HostAliases.\n192.0.2.9\tdb\tdb.example\n",
  );
});

it("adds the aliases of an add-on", () => {
  const hostAliases = [{ ip: "192.0.2.1", hostnames: ["a", "b"] }];
  expect(names(hostsFile(pod(), { ...place, hostAliases }))).toContain("192.0.2.1\ta\tb");
});
