/** Static pods and operators start a program named `etcd`, with etcd's flags. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { loadStoreSettings } from "@sagong/kv";
import { expect, it, onTestFinished } from "vitest";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const PKI = "/etc/kubernetes/pki/etcd";
const KUBEADM_FLAGS = [
  "--advertise-client-urls=https://10.0.0.1:2379",
  `--cert-file=${PKI}/server.crt`,
  "--client-cert-auth=true",
  "--data-dir=/var/lib/etcd",
  "--initial-advertise-peer-urls=https://10.0.0.1:2380",
  "--initial-cluster=first=https://10.0.0.1:2380",
  `--key-file=${PKI}/server.key`,
  "--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379",
  "--listen-metrics-urls=http://127.0.0.1:2381",
  "--listen-peer-urls=https://10.0.0.1:2380",
  "--name=first",
  `--peer-cert-file=${PKI}/peer.crt`,
  "--peer-client-cert-auth=true",
  `--peer-key-file=${PKI}/peer.key`,
  `--peer-trusted-ca-file=${PKI}/ca.crt`,
  "--snapshot-count=10000",
  `--trusted-ca-file=${PKI}/ca.crt`,
];

it("the program is the store when a link named etcd starts it", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-as-etcd-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const link = join(folder, "etcd");
  symlinkSync(join(ROOT, "bin/sagong.mjs"), link);
  const output = execFileSync(process.execPath, [link, "--version"], { encoding: "utf8" });
  expect(output).toMatch(/^etcd Version: 3\./m);
});

it("the package installs no program that would hide a real etcd", () => {
  const manifest: unknown = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  expect(manifest).toHaveProperty("bin", { sagong: "bin/sagong.mjs" });
});

it.each([
  [
    "1.31 to 1.33",
    [
      "--experimental-initial-corrupt-check=true",
      "--experimental-watch-progress-notify-interval=5s",
    ],
  ],
  [
    "1.34 to 1.36",
    ["--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s"],
  ],
])("the store accepts the flags of kubeadm %s", async (_, flags) => {
  expect(await loadStoreSettings([...KUBEADM_FLAGS, ...flags], {})).toMatchObject({
    kind: "config",
    config: { corruptCheck: { isInitial: true }, watchProgressNotifyIntervalMs: 5_000 },
  });
});
