/**
 * The original control plane with real containers and pod networks. Node agents, service proxy, DNS
 * and ingress are Sagong's. There is no metrics server. Needs a network namespace of its own.
 */
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { addClusterAddress, OWN_ADDRESS, removeClusterAddress } from "@sagong/orchestrator/parts";
import { type OriginalCluster, startOriginalCluster } from "../../support/original-cluster.ts";
import { retryUntil } from "../../support/until.ts";

const WAIT_MS = 120_000;
const POD_RANGE = "--cluster-cidr=10.200.0.0/16";
const DNS_IP = "10.96.0.10";
const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: {
    name: "local",
    annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
  },
  provisioner: LOCAL_PROVISIONER,
  volumeBindingMode: "WaitForFirstConsumer",
};
const COMPONENTS = {
  proxy: [
    POD_RANGE,
    "--hostname-override=node-1",
    "--other-nodes=node-2,node-3",
    "--cleanup-on-exit",
  ],
  dns: [`--listen=${OWN_ADDRESS}:10053`, `--cluster-ip=${DNS_IP}`],
  ingress: [`--listen=127.0.0.1,${OWN_ADDRESS}`],
};

export class OriginalPlane {
  kubeconfig = "";
  readonly #folder: string;
  readonly #sagong: readonly string[];
  #cluster: OriginalCluster | undefined;

  constructor(folder: string, sagong: readonly string[]) {
    this.#folder = folder;
    this.#sagong = sagong;
  }

  async start(): Promise<void> {
    await addClusterAddress(this.#folder);
    const cluster = await startOriginalCluster({
      sagong: this.#sagong,
      nodes: 3,
      nodeFlags: (name) => [
        "--container-runtime=oci",
        "--network=pods",
        `--cni-conf-dir=${this.#folder}/${name}`,
        `--address=${OWN_ADDRESS}`,
        `--cluster-dns=${DNS_IP}`,
      ],
      // Pods call the API server through its service.
      apiServerFlags: [
        "--bind-address=0.0.0.0",
        `--advertise-address=${OWN_ADDRESS}`,
        "--endpoint-reconciler-type=lease",
      ],
      managerFlags: ["--allocate-node-cidrs", POD_RANGE],
    });
    this.#cluster = cluster;
    this.kubeconfig = cluster.kubeconfig;
    for (const [name, flags] of Object.entries(COMPONENTS))
      cluster.startComponent(name, [name, `--kubeconfig=${cluster.kubeconfig}`, ...flags]);
    await cluster.client.apply([STORAGE_CLASS]);
    // An ingress gets the default class only at its creation.
    const classes = cluster.client.resource({
      apiVersion: "networking.k8s.io/v1",
      kind: "IngressClass",
      plural: "ingressclasses",
      namespaced: false,
    });
    await retryUntil("the ingress class exists", WAIT_MS, () => classes.get("sagong"));
  }

  addUser(namespace: string): Promise<string> {
    if (!this.#cluster) throw new Error("the cluster has not started");
    return this.#cluster.addUser(namespace);
  }

  async stop(): Promise<void> {
    await this.#cluster?.stop();
    await removeClusterAddress(this.#folder);
  }
}
