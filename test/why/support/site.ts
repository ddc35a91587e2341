/** The namespace of one failure. */
import type { KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ClusterClient } from "@sagong/orchestrator/client";
import { retryUntil } from "../../support/until.ts";

const WAIT_MS = 240_000;
const POLL_MS = 1_000;

export class Site {
  readonly client: ClusterClient;
  readonly namespace: string;
  /** A folder of the machine, for volumes. */
  readonly folder: string;
  /** Whether the objects are created without their mistake. */
  readonly isHealthy: boolean;

  constructor(
    client: ClusterClient,
    { namespace, folder, isHealthy }: Pick<Site, "namespace" | "folder" | "isHealthy">,
  ) {
    this.client = client;
    this.namespace = namespace;
    this.folder = folder;
    this.isHealthy = isHealthy;
  }

  /** The mistake, or its correction for the healthy twin. */
  pick<T>(wrong: T, right: T): T {
    return this.isHealthy ? right : wrong;
  }

  /** Creates the namespace, or changes its labels. */
  async open(labels: Readonly<Record<string, string>> = {}): Promise<void> {
    const metadata = { name: this.namespace, labels };
    await this.apply({ apiVersion: "v1", kind: "Namespace", metadata });
    // A pod that comes before the account cannot mount its token, which is not the planted failure.
    await this.until("the default service account exists", async () => {
      const accounts = await this.client.serviceAccounts.list({ namespace: this.namespace });
      return accounts.some((account) => account.metadata.name === "default");
    });
  }

  /** Creates a second namespace for this failure. */
  async openNeighbour(suffix: string): Promise<Site> {
    const { folder, isHealthy } = this;
    const namespace = `${this.namespace}-${suffix}`;
    const neighbour = new Site(this.client, { namespace, folder, isHealthy });
    await neighbour.open();
    return neighbour;
  }

  async apply(...objects: readonly object[]): Promise<void> {
    await this.client.apply(objects as readonly KubeObject[], { namespace: this.namespace });
  }

  /** Applies the objects, and waits until all pods of the namespace are ready. */
  async start(...objects: readonly object[]): Promise<void> {
    await this.apply(...objects);
    await this.until("all pods are ready", () => this.isGreen({ podsMin: 1 }));
  }

  async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const attempt = async (): Promise<void> => {
      if (!(await condition())) throw new Error("not yet");
    };
    await retryUntil(`${this.namespace}: ${what}`, WAIT_MS, attempt, POLL_MS);
  }

  async pods(app?: string): Promise<readonly Pod[]> {
    const pods = await this.client.pods.list({ namespace: this.namespace });
    return pods.filter((pod) => app === undefined || pod.metadata.labels?.["app"] === app);
  }

  async isGreen({ podsMin = 0 }: { readonly podsMin?: number } = {}): Promise<boolean> {
    const pods = await this.pods();
    return pods.length >= podsMin && pods.every((pod) => isReady(pod) || hasSucceeded(pod));
  }

  /** The client of a kind, such as `batch/v1` and `Job`. */
  kind(apiVersion: string, kind: string): ReturnType<ClusterClient["resource"]> {
    return this.client.resource({ apiVersion, kind, plural: `${kind.toLowerCase()}s` });
  }
}

const isReady = (pod: Pod): boolean =>
  pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ??
  false;

const hasSucceeded = (pod: Pod): boolean => pod.status?.phase === "Succeeded";
