/**
 * Tests an offline machine, where packets to other machines get no answer. Pods run from images
 * that are already present. If an image is missing, the pod waits.
 */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { SAGONG } from "../support/sagong-program.ts";

const LIMIT_MS = 120_000;
const kubectlPath = findTool("kubectl");
const missing = missingForImages(process.env);
const title = `an offline machine${missing === undefined ? "" : ` (skipped: ${missing})`}`;
/** A name that only this test uses, because the image store belongs to the whole machine. */
const IMAGE = "offline.example/shell:1";

describe.skipIf(
  missing !== undefined || !canCreateNetworkNamespaces() || kubectlPath === undefined,
)(title, { timeout: LIMIT_MS }, () => {
  let network: NetworkNamespace;
  let cluster: LocalCluster;
  const kubectl = (...words: string[]): Promise<string> =>
    network.run(kubectlPath ?? "", `--kubeconfig=${cluster.kubeconfig}`, ...words);

  beforeAll(async () => {
    network = await NetworkNamespace.open();
    for (const line of [
      "link add eth0 type veth peer name nowhere",
      "address add 198.51.100.1/24 dev eth0",
      "link set eth0 up",
      "link set nowhere up",
      "neighbour add 198.51.100.2 lladdr 02:00:00:00:00:01 dev eth0 nud permanent",
      "route add default via 198.51.100.2",
    ]) {
      await network.run("ip", ...line.split(" "));
    }
    const root = mkdtempSync(join(tmpdir(), "sagong-shell-"));
    writeShellRoot(root);
    await network.run(process.execPath, SAGONG, "image", "build-from-folder", root, IMAGE);
    removeTreeSync(root);
    const [program, ...words] = [...network.entrance, process.execPath, SAGONG];
    const command = [program, ...words] as const;
    const place = { command, cwd: process.cwd(), env: {}, isGroup: false };
    cluster = new LocalCluster(0, ["--single", "--members=1"], place);
    await cluster.start();
  }, LIMIT_MS);

  afterAll(async () => {
    await cluster.stop();
    await network.run(process.execPath, SAGONG, "image", "rm", IMAGE);
    await network.close();
  }, LIMIT_MS);

  it("runs pods from images and as processes, and starts no process if an image is missing", async () => {
    expect(cluster.said).toContain("containers   from their images, by runc");
    const look = 'echo "$POD_IP $SAGONG_ROOT"; ls /home; exec sleep 1000';
    for (const [name, image] of [
      ["image", IMAGE],
      ["process", "host"],
      ["waiting", "registry.example/none:1"],
    ] as const) {
      await kubectl("run", name, `--image=${image}`, "--command", "--", "sh", "-c", look);
    }
    await kubectl("wait", "--for=condition=Ready", "pod/image", "pod/process", "--timeout=60s");
    const ip = (name: string): Promise<string> =>
      kubectl("get", "pod", name, "-o", "jsonpath={.status.podIP}");
    expect(await kubectl("logs", "image")).toBe(`${await ip("image")} /\nweb\n`);
    expect(await kubectl("logs", "process")).toContain(`${await ip("process")} ${cluster.dataDir}`);
    const reason = "{.status.containerStatuses[0].state.waiting.reason}";
    await expect
      .poll(() => kubectl("get", "pod", "waiting", "-o", `jsonpath=${reason}`), { timeout: 60_000 })
      .toMatch(/ErrImagePull|ImagePullBackOff/);
    expect(await kubectl("events", "--for=pod/image", "--types=Warning")).toBe("");
  });
});
