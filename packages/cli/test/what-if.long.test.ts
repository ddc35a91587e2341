/** `why`, `plan` and `what-if` with a real API server: their output, and that they change nothing. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { applyCommand } from "../src/objects/apply.ts";
import { getCommand } from "../src/objects/get.ts";
import { planCommand } from "../src/objects/plan.ts";
import { waitCommand } from "../src/objects/wait.ts";
import { whatIfCommand } from "../src/objects/what-if.ts";
import { whyCommand } from "../src/objects/why.ts";
import {
  type CommandsInNamespace,
  namespaceFactory,
  type ObjectsCluster,
  openObjectsCluster,
} from "./objects-cluster.ts";

/** Long timeout, because these tests start and stop processes on a possibly busy machine. */
const LIMIT_MS = 60_000;

let cluster: ObjectsCluster;
let inNamespace: () => Promise<CommandsInNamespace>;
beforeAll(async () => {
  cluster = await openObjectsCluster();
  inNamespace = namespaceFactory(cluster);
}, LIMIT_MS);
afterAll(() => cluster.close(), LIMIT_MS);

const deployment = (replicas: number, { image = "none:1", cpu = "1m" } = {}): string =>
  JSON.stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec: {
      replicas,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: {
          terminationGracePeriodSeconds: 1,
          containers: [
            { name: "main", image, command: ["sleep", "600"], resources: { requests: { cpu } } },
          ],
        },
      },
    },
  });

it(
  "sagong why pods groups pods that have the same problem",
  async () => {
    const { run } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: deployment(3, { cpu: "1000" }) });
    await run(waitCommand, "--for=jsonpath={.status.replicas}=3 deployment/web");
    const isScheduled = "--for=jsonpath={.status.conditions[0].reason}=Unschedulable";
    await run(waitCommand, `${isScheduled} pod -l app=web`);
    const { out } = await run(whyCommand, "pods");
    expect(out.match(/^pod\/.*/gm)).toEqual([
      expect.stringMatching(/^pod\/web-\S+ \(and 2 more like it\) waits for a node/),
    ]);
  },
  LIMIT_MS,
);

it(
  "sagong why follows a deployment to the node that cannot fit its pod",
  async () => {
    const { run } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: deployment(1, { cpu: "1000" }) });
    await run(waitCommand, "--for=create pod -l app=web");
    const isScheduled = "--for=jsonpath={.status.conditions[0].reason}=Unschedulable";
    await run(waitCommand, `${isScheduled} pod -l app=web`);
    await run(waitCommand, "--for=jsonpath={.status.replicas}=1 deploy/web");
    const { out, code } = await run(whyCommand, "deploy/web --nodes");
    expect(code).toBe(0);
    expect(out).toMatch(/^deployment\/web has 0 of 1 pod available\n/);
    expect(out).toContain("does not have enough cpu: 1000 requested");
    expect(out).toContain("[spec.containers[0].resources.requests.cpu]");
    expect(out).toMatch(/\nNODE +FITS +REASON\n/);
    expect(out).toMatch(/\nWhat helps:\n {2}add a node with \S+ more cpu than/);
    const json = await run(whyCommand, "deploy/web -o jsonpath={.causes[0].causes[0].isWell}");
    expect(json.out).toBe("false");
  },
  LIMIT_MS,
);

it(
  "sagong plan lists the fields and pods that an apply would change, as a dry run",
  async () => {
    const { run } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: deployment(1) });
    await run(waitCommand, "--for=condition=Available deploy/web --timeout=50s");
    const before = await run(getCommand, "deploy,rs,pods -o name");
    const { out, code } = await run(planCommand, "-f -", {
      stdin: deployment(2, { image: "none:2" }),
    });
    expect(code).toBe(0);
    expect(out).toContain(`deployment.apps/web would be configured
  spec.replicas: 1 → 2
  spec.template.spec.containers[main].image: none:1 → none:2
`);
    expect(out).toMatch(/\ndeployment\/web: 2 new \(.*\); 1 gone \(.*\); ready 1 → 2 of 2\n/);
    expect(await run(getCommand, "deploy,rs,pods -o name")).toEqual(before);
    expect((await run(planCommand, "-f -", { stdin: deployment(1) })).out).toBe(
      "deployment.apps/web would not change\n",
    );
  },
  LIMIT_MS,
);

it(
  "sagong what-if schedules pending pods on a hypothetical new node",
  async () => {
    const { run } = await inNamespace();
    await run(applyCommand, "-f -", { stdin: deployment(1, { cpu: "500" }) });
    await run(waitCommand, "--for=create pod -l app=web");
    const { out } = await run(whatIfCommand, "--add-node 600cpu,1Gi");
    expect(out).toContain(
      "deployment/web: 1 that waited get a node (new-node-1: 1); ready 0 → 1 of 1",
    );
  },
  LIMIT_MS,
);

it(
  "sagong plan fails for a change that deletes a claim, also without --strict",
  async () => {
    const { run } = await inNamespace();
    const labels = { app: "db" };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const set = (replicas: number): string =>
      JSON.stringify({
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        metadata: { name: "db" },
        spec: {
          replicas,
          selector: { matchLabels: labels },
          persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
          template: {
            metadata: { labels },
            spec: { containers: [{ name: "db", image: "host", command: ["sleep", "600"] }] },
          },
          volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
        },
      });
    await run(applyCommand, "-f -", { stdin: set(1) });
    const plan = () => run(planCommand, "-f -", { stdin: set(0) });
    await expect
      .poll(plan, { timeout: LIMIT_MS / 2 })
      .toMatchObject({ code: 4, out: expect.stringContaining("persistentvolumeclaim/data-db-0") });
  },
  LIMIT_MS,
);

it(
  "sagong plan names a service that would lose its pods, and fails for it only with --strict",
  async () => {
    const { run, namespace } = await inNamespace();
    const spec = { selector: { app: "wbe" }, ports: [{ port: 80 }] };
    const stdin = JSON.stringify({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec,
    });
    const { out, code } = await run(planCommand, "-f -", { stdin });
    expect(out).toContain(
      `\nWould break:\n  service/web -n ${namespace} selects app=wbe, but no pod`,
    );
    expect(code).toBe(0);
    expect(await run(planCommand, "-f - --strict", { stdin })).toMatchObject({ code: 4 });
  },
  LIMIT_MS,
);

it.each([
  ["--add-node 4", '--add-node is "4", expected CPUs, memory and optional labels'],
  ["--scale web=3", '--scale is "web=3", expected TYPE/NAME=REPLICAS'],
  ["--drain none", 'nodes "none" not found'],
  ["--scale configmap/kube-root-ca.crt=3", "this type does not support scaling"],
  ["", "expected --add-node, --drain, --remove-node, --scale or --delete"],
  ["--delete web", '--delete is "web", expected TYPE/NAME'],
  ["--delete secret/none", 'secrets "none" not found'],
])("sagong what-if %s is refused", async (words, fault) => {
  const { code, err } = await cluster.run(whatIfCommand, words);
  expect(code).toBe(1);
  expect(err).toContain(fault);
});

it.each([
  ["why", whyCommand],
  ["plan", planCommand],
  ["what-if", whatIfCommand],
])("sagong %s --help shows usage and examples", async (name, command) => {
  const { code, out } = await cluster.run(command, "--help");
  expect(code).toBe(0);
  expect(out).toContain(`Usage: sagong ${name} `);
  expect(out).toMatch(/Examples:\n {2}\S/);
});
