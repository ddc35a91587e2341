import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EVENTS, NAMESPACES, PODS, SECRETS, SERVICE_ACCOUNTS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  eventually,
  openAgentCluster,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { expect, it, onTestFinished } from "vitest";
import { startAuthenticatedRegistry } from "../src/agent/runtime/cri/testing/guarded-registry.ts";
import { missingForImages } from "../src/agent/runtime/oci/testing/shell-image.ts";
import { openNodeRuntime } from "../src/agent/runtime/open-runtime.ts";
import { openProcessRuntime } from "../src/agent/runtime/process/process-runtime.ts";

const USER = { username: "ann", password: "secret" };
const lacks = missingForImages(process.env);
const why = lacks === undefined ? "" : ` (skipped: ${lacks})`;

it.skipIf(lacks !== undefined)(
  `an image pulled with a secret is denied to other namespaces, even after a restart${why}`,
  async () => {
    const imageDir = mkdtempSync(join(tmpdir(), "sagong-agent-images-"));
    onTestFinished(() => rmSync(imageDir, { recursive: true, force: true }));
    const registry = await startAuthenticatedRegistry({ within: (command) => command }, USER);
    onTestFinished(() => registry.close());
    const podCidr = "127.93.0.0/16";
    const cluster = await openAgentCluster({
      podCidr,
      openRuntime: (rootDir, parts) =>
        openNodeRuntime({ kind: "oci", rootDir, podCidr, imageDir }, parts),
    });
    onTestFinished(() => cluster.close());
    const { client } = cluster;
    await client.create(NAMESPACES, { metadata: { name: "other" } });
    await client.create(SERVICE_ACCOUNTS, { metadata: { namespace: "other", name: "default" } });
    const auths = { [registry.image.replace(/\/.*/, "")]: USER };
    await client.create(SECRETS, {
      metadata: { namespace: "default", name: "pull" },
      type: "kubernetes.io/dockerconfigjson",
      stringData: { ".dockerconfigjson": JSON.stringify({ auths }) },
    });
    /** Resolves with the first event about the result of the pod's image pull. */
    const start = async (namespace: string, name: string): Promise<string> => {
      await client.create(PODS, {
        metadata: { namespace, name },
        spec: {
          nodeName: "node-1",
          automountServiceAccountToken: false,
          restartPolicy: "Never",
          imagePullSecrets: [{ name: "pull" }],
          containers: [{ name: "main", image: registry.image, imagePullPolicy: "IfNotPresent" }],
        },
      });
      return eventually(async () => {
        const { items } = await client.list(EVENTS, { namespace });
        const about = items.filter(({ involvedObject }) => involvedObject.name === name);
        const told = about.find(({ reason }) => reason === "Pulled" || reason === "Failed");
        if (!told) throw new Error(`nothing is told of ${name}'s image`);
        return told.message ?? "";
      });
    };
    expect(await start("default", "first")).toContain("Successfully pulled image");
    expect(await start("other", "stranger")).toContain("Failed to pull image");
    await cluster.restart();
    expect(await start("other", "stranger-again")).toContain("Failed to pull image");
    expect(await start("default", "second")).toContain("already present on machine");
    for (const name of ["stranger", "stranger-again"]) {
      await client.delete(PODS, { namespace: "other", name }, { gracePeriodSeconds: 0 });
    }
  },
);

it.skipIf(lacks !== undefined)(
  `a command waits for runc, then for its registry, and never runs on the machine${why}`,
  async () => {
    const imageDir = mkdtempSync(join(tmpdir(), "sagong-agent-images-"));
    onTestFinished(() => rmSync(imageDir, { recursive: true, force: true }));
    const podCidr = "127.93.0.0/16";
    let hasRunc = false;
    const cluster = await openAgentCluster({
      podCidr,
      openRuntime: (rootDir, parts) =>
        hasRunc
          ? openNodeRuntime({ kind: "auto", rootDir, podCidr, imageDir }, parts)
          : openProcessRuntime({ rootDir, podCidr, whyOnlyHostImage: "it needs runc" }, parts),
    });
    onTestFinished(() => cluster.close());
    const marker = join(imageDir, "has-run");
    const waitsWith = (text: RegExp) => (pod: Pod) =>
      expect(statusOf(pod, "main").state?.waiting?.message).toMatch(text);
    const job = shellContainer("main", `: >${marker}`, { image: "127.0.0.1:1/job:1" });
    await cluster.run("job", [job]);
    await cluster.until("job", waitsWith(/it needs runc.*--container-runtime=process/));
    hasRunc = true;
    await cluster.restart();
    await cluster.until("job", waitsWith(/pull/));
    expect(existsSync(marker)).toBe(false);
  },
);
