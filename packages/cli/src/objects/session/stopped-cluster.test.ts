import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { identifyProcess } from "@sagong/base/real";
import { writeKubeconfig } from "@sagong/client/pki";
import { ConnectionError, findKubeconfig } from "@sagong/client/rest";
import { afterEach, beforeEach, expect, it } from "vitest";
import { errorLine } from "./errors.js";
import { startCommand, stoppedCluster } from "./stopped-cluster.js";

const server = "https://127.0.0.1:6443";
const refusal = (code: string) =>
  new ConnectionError("…", { cause: Object.assign(new Error("…"), { code }) });
const refused = refusal("ECONNREFUSED");

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-stopped-`);
  const pair = { cert: "c", key: "k" };
  writeKubeconfig(`${folder}/kubeconfig`, { server, ca: "ca", user: "u", pair });
  writeFileSync(`${folder}/env`, "export ETCDCTL_ENDPOINTS='http://127.0.0.1:2379'\n");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const configOf = () =>
  findKubeconfig({ kubeconfig: `${folder}/kubeconfig`, context: undefined, env: {} });

it("says that the cluster of the kubeconfig's folder is not running, and what starts it", () => {
  expect(errorLine(stoppedCluster(refused, configOf()))).toBe(
    `error: the cluster in ${folder} is not running: no process listens at ${server}. Start it with: sagong start --data-dir '${folder}'`,
  );
});

it("names the ports of the last start where they were moved", () => {
  writeFileSync(`${folder}/env`, "export ETCDCTL_ENDPOINTS='http://127.0.0.1:3379'\n");
  expect(startCommand(folder)).toBe(`sagong start --data-dir '${folder}' --port-offset 1000`);
});

it("needs no flag for the folder that sagong start takes by itself", () => {
  expect(startCommand(".sagong")).toBe("sagong start");
  expect(startCommand(resolve(".sagong"))).toBe("sagong start");
});

it("is silent about other failures, other servers and other kubeconfigs", () => {
  const config = configOf();
  expect(stoppedCluster(refusal("ECONNRESET"), config)).toBeUndefined();
  expect(stoppedCluster(new Error("no"), config)).toBeUndefined();
  expect(stoppedCluster(refused, { ...config, server: "https://10.0.0.1:6443" })).toBeUndefined();
  rmSync(`${folder}/env`);
  expect(stoppedCluster(refused, config)).toBeUndefined();
});

it("is silent while a process holds the folder: the cluster starts or stops", () => {
  const own = identifyProcess(process.pid);
  writeFileSync(`${folder}/lock`, JSON.stringify(own));
  expect(stoppedCluster(refused, configOf())).toBeUndefined();
  rmSync(`${folder}/lock`);
  expect(stoppedCluster(refused, configOf())).toBeDefined();
});
