import { DEPLOYMENTS, NAMESPACES, PODS } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it } from "vitest";
import { HOSTNAME, ULIMITS } from "./annotations/index.ts";

const spec = { containers: [{ name: "c", image: "i" }] };

let cluster: MemoryCluster;
beforeEach(async () => {
  cluster = await openMemoryCluster({ clock: new VirtualClock() });
});
afterEach(() => cluster.close());

it("refuses an invalid name in a pod and in a template, and names the field", async () => {
  const { client } = cluster;
  const [metadata, labels] = [{ namespace: "default", name: "web" }, { app: "web" }];
  const annotations = { [HOSTNAME]: "a b" };
  await expect(
    client.create(PODS, { metadata: { ...metadata, annotations }, spec }),
  ).rejects.toThrow(
    `Pod "web" is invalid: metadata.annotations[${HOSTNAME}]: Invalid value: "a b"`,
  );
  const template = { metadata: { labels, annotations }, spec };
  await expect(
    client.create(DEPLOYMENTS, { metadata, spec: { selector: { matchLabels: labels }, template } }),
  ).rejects.toThrow(`spec.template.annotations[${HOSTNAME}]: Invalid value: "a b"`);
});

it("Pod Security refuses a privileged annotation, also if an update adds it", async () => {
  const { client } = cluster;
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  await client.create(NAMESPACES, { metadata: { name: "strict", labels } });
  const key = { namespace: "strict", name: "web" };
  const annotations = { [ULIMITS]: "rtprio=9:9" };
  await expect(client.create(PODS, { metadata: { ...key, annotations }, spec })).rejects.toThrow(
    "kernel settings",
  );
  await client.create(PODS, { metadata: key, spec });
  await expect(
    client.patch(PODS, key, { metadata: { annotations } }, { type: "merge" }),
  ).rejects.toThrow("kernel settings");
});
