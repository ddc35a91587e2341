import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { StatusCode } from "@sagong/rpc";
import { describe, expect, it, onTestFinished } from "vitest";
import { clusterEnvironment, clusterHint, wholeStoreAccess } from "./local-cluster.ts";

describe("clusterEnvironment()", () => {
  it("does not change endpoints that the caller has set", () => {
    expect(clusterEnvironment(["get", "a"], { ETCDCTL_ENDPOINTS: "h:1" })).toBeUndefined();
    expect(clusterEnvironment(["--endpoints=h:1", "get", "a"], {})).toBeUndefined();
    expect(clusterEnvironment(["--endpoints", "h:1", "get", "a"], {})).toBeUndefined();
  });
});

describe("wholeStoreAccess()", () => {
  it("finds the certificate in the data folder of the cluster that the endpoints belong to", () => {
    const dir = mkdtempSync(`${tmpdir()}/sagong-access-`);
    // The clone may have a cluster of `npm start` in ./.sagong.
    const startFolder = process.cwd();
    process.chdir(dir);
    onTestFinished(() => {
      process.chdir(startFolder);
      rmSync(dir, { recursive: true });
    });
    const env = { KUBECONFIG: `${dir}/kubeconfig` };
    const [own, other] = ["127.0.0.1:2379", "127.0.0.1:9"];
    writeFileSync(`${dir}/env`, `export ETCDCTL_ENDPOINTS='http://${own},http://127.0.0.1:2479'\n`);
    expect(wholeStoreAccess([own], env)).toBeUndefined();
    mkdirSync(`${dir}/pki/etcd`, { recursive: true });
    writeFileSync(`${dir}/pki/etcd/admin.key`, "");
    expect(wholeStoreAccess([`http://${own}`], env)).toEqual({
      endpoints: [`https://${own}`],
      cacert: `${dir}/pki/etcd/ca.crt`,
      cert: `${dir}/pki/etcd/admin.crt`,
      key: `${dir}/pki/etcd/admin.key`,
    });
    expect(wholeStoreAccess([own, other], env)).toBeUndefined();
    expect(wholeStoreAccess([own], {})).toBeUndefined();
  });
});

describe("clusterHint()", () => {
  const cluster = { ETCDCTL_ENDPOINTS: "http://127.0.0.1:2379,http://127.0.0.1:2479" };

  it("says how to access the control plane's keys after access was denied", () => {
    expect(clusterHint(StatusCode.permissionDenied, cluster)).toContain(
      "--endpoints=https://127.0.0.1:2379,https://127.0.0.1:2479 --cacert=.sagong/pki/etcd/ca.crt",
    );
  });

  it("suggests checking that an unreachable cluster is running, and ignores other errors", () => {
    expect(clusterHint(StatusCode.unavailable, cluster)).toContain("is its cluster running");
    expect(clusterHint(StatusCode.notFound, cluster)).toBeUndefined();
  });
});
