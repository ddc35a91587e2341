/** One cluster for all tests of a file. Pods run as processes of this machine. */
import { type Cluster, type ClusterSettings, startCluster } from "@sagong/orchestrator/testing";
import { afterAll, beforeAll } from "vitest";
import { findTool, run } from "../../support/tools.ts";
import { Api } from "./api.ts";

export interface TestCluster {
  readonly api: Api;
  readonly store: Cluster["store"];
  /** Standard output of kubectl. Rejects with its standard error if it fails. */
  kubectl(...words: readonly string[]): Promise<string>;
}

/** Starts the cluster before the file's first test and stops it after the last. */
export function testCluster(settings: ClusterSettings = {}): TestCluster {
  let cluster: Cluster;
  let api: Api;
  beforeAll(async () => {
    cluster = await startCluster(settings);
    api = new Api(cluster.kubeconfig);
  });
  afterAll(async () => {
    api.close();
    await cluster.stop();
  });
  return {
    get api() {
      return api;
    },
    get store() {
      return cluster.store;
    },
    kubectl: async (...words) => {
      const env = { KUBECONFIG: cluster.kubeconfig, KUBECACHEDIR: `${cluster.kubeconfig}.cache` };
      const { code, stdout, stderr } = await run(findTool("kubectl") ?? "kubectl", words, { env });
      if (code !== 0) throw new Error(`kubectl ${words.join(" ")}: ${stderr}`);
      return stdout;
    },
  };
}
