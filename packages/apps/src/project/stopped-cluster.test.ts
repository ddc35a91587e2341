import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { identifyProcess } from "@sagong/base/real";
import { writeKubeconfig } from "@sagong/client/pki";
import { ConnectionError, findKubeconfig } from "@sagong/client/rest";
import { errorLine } from "@sagong/client/session";
import { afterEach, beforeEach, expect, it } from "vitest";
import { startCommand, explainStoppedCluster } from "./stopped-cluster.ts";

const server = "https://127.0.0.1:6443";
const refusal = (code: string) =>
  new ConnectionError("…", { cause: Object.assign(new Error("…"), { code }) });
const refused = refusal("ECONNREFUSED");

const startFolder = process.cwd();
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-stopped-`);
  // This repository clone may have a cluster from `npm start` in ./.sagong.
  process.chdir(folder);
  const pair = { cert: "c", key: "k" };
  writeKubeconfig(`${folder}/kubeconfig`, { server, ca: "ca", user: "u", pair });
  writeFileSync(`${folder}/env`, "export ETCDCTL_ENDPOINTS='http://127.0.0.1:2379'\n");
});
afterEach(() => {
  process.chdir(startFolder);
  rmSync(folder, { recursive: true, force: true });
});

const configOf = () =>
  findKubeconfig({ kubeconfig: `${folder}/kubeconfig`, context: undefined, env: {} });

it("reports that the kubeconfig's cluster is not running, and how to start it", () => {
  expect(errorLine(explainStoppedCluster(refused, configOf()))).toBe(
    `error: the cluster in ${folder} is not running: no process listens at ${server}. Start it with: sagong start --data-dir '${folder}'`,
  );
});

it("includes the ports from the last start in the hint if they were not the defaults", () => {
  writeFileSync(`${folder}/env`, "export ETCDCTL_ENDPOINTS='http://127.0.0.1:3379'\n");
  expect(startCommand(folder)).toBe(`sagong start --data-dir '${folder}' --port-offset 1000`);
});

it("suggests sagong start without flags if the cluster uses the default folder", () => {
  expect(startCommand(".sagong")).toBe("sagong start");
  expect(startCommand(resolve(".sagong"))).toBe("sagong start");
});

it("ignores other failures, other servers and other kubeconfigs", () => {
  const config = configOf();
  expect(explainStoppedCluster(refusal("ECONNRESET"), config)).toBeUndefined();
  expect(explainStoppedCluster(new Error("no"), config)).toBeUndefined();
  expect(
    explainStoppedCluster(refused, { ...config, server: "https://10.0.0.1:6443" }),
  ).toBeUndefined();
  rmSync(`${folder}/env`);
  expect(explainStoppedCluster(refused, config)).toBeUndefined();
});

it("prints nothing while the cluster is starting or stopping", () => {
  const own = identifyProcess(process.pid);
  writeFileSync(`${folder}/lock`, JSON.stringify(own));
  expect(explainStoppedCluster(refused, configOf())).toBeUndefined();
  rmSync(`${folder}/lock`);
  expect(explainStoppedCluster(refused, configOf())).toBeDefined();
});
