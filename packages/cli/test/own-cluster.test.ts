/** Commands for the cluster of a folder or project must never reach another cluster. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { readServerList, serverListPath } from "@sagong/apps/deploy";
import { writeProjectKubeconfig } from "@sagong/apps/dev";
import { projectFile } from "@sagong/apps/project";
import { renewKubeconfig } from "@sagong/client/pki";
import { afterEach, beforeEach, expect, it } from "vitest";

const OTHER = `
current-context: prod
contexts: [{name: prod, context: {cluster: prod, user: admin}}]
clusters: [{name: prod, cluster: {server: "https://127.0.0.1:2", certificate-authority-data: YQ==}}]`;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-own-cluster-`);
});
afterEach(() => rmSync(folder, { recursive: true }));

it("sagong dev uses the folder's cluster when another context is current", () => {
  const server = "https://127.0.0.1:1";
  const own = { server, ca: "ca", user: "admin", pair: { cert: "cert", key: "key" } };
  writeFileSync(`${folder}/kubeconfig`, OTHER);
  renewKubeconfig(`${folder}/kubeconfig`, own, { say: (text) => expect.unreachable(text) });
  mkdirSync(dirname(projectFile(folder, "shop", "kubeconfig")), { recursive: true });
  const path = writeProjectKubeconfig({ dataDir: folder, namespace: "shop" });
  expect(readFileSync(path, "utf8")).toContain(server);
});

it("sagong deploy does not treat an unreadable list of servers as empty", () => {
  const path = `${folder}/${serverListPath({})}`;
  mkdirSync(dirname(path));
  symlinkSync(path, path); // Unlike missing permissions, a loop also stops root.
  expect(() => readServerList(folder)).toThrow(`cannot read ${path}`);
});
