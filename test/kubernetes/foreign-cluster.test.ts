/**
 * `why` and `status` on the original control plane, after changes by kubectl and Helm. The tests run
 * the advice, apply the documented role, and read kube-apiserver's audit log.
 */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  hasOriginalCluster,
  type OriginalCluster,
  startOriginalCluster,
} from "../support/original-cluster.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const WAIT_MS = 120_000;
const PROGRAMS: Readonly<Record<string, string | undefined>> = {
  kubectl: findTool("kubectl-1.34"),
  helm: findTool("helm"),
  sagong: SAGONG,
};
const AUDIT_POLICY = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["ResponseComplete"],
  rules: [{ level: "Metadata", users: ["editor-of-default"] }],
};
const canRun = hasOriginalCluster() && Object.values(PROGRAMS).every(Boolean);

let cluster: OriginalCluster;
let folder: string;

/** Runs a command line without a shell. Rejects if it fails. */
async function type(line: string, input = ""): Promise<string> {
  const [name = "", ...words] = line.split(" ");
  const env = { KUBECONFIG: cluster.kubeconfig, HOME: folder };
  const { code, stdout, stderr } = await run(PROGRAMS[name] ?? name, words, {
    env,
    input,
    cwd: folder,
  });
  if (code !== 0) throw new Error(`${line}: ${stdout}${stderr}`);
  return stdout + stderr;
}

function waitForOutput(line: string, expected: RegExp): Promise<string> {
  return retryUntil(line, WAIT_MS, async () => {
    const text = await type(line);
    expect(text).toMatch(expected);
    return text;
  });
}

/** Its container crashes unless `MODE` is `good`. */
function workload(kind: string, name: string, mode: object = { value: "good" }): string {
  const labels = { app: name };
  const script = 'test $MODE = good && exec sleep 3600; echo "bad MODE"; exit 1';
  const container = {
    name: "main",
    image: "host",
    command: ["sh", "-c", script],
    env: [{ name: "MODE", ...mode }],
    envFrom: [{ secretRef: { name: "used" } }],
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { selector: { matchLabels: labels }, template };
  return JSON.stringify({ apiVersion: "apps/v1", kind, metadata: { name }, spec });
}

async function expectAdviceToRepair(
  target: string,
  author: string,
  advice: string,
): Promise<string> {
  const change = new RegExp(`${target} was changed .* by ${author}: .*MODE.*: good → broken`);
  const text = await waitForOutput(`sagong why ${target}`, change);
  expect(text).toContain(`if that change is the cause: ${advice}\n`);
  expect(text).not.toContain("sagong undo");
  await type(advice);
  expect(await type(`kubectl set env ${target} --list`)).toContain("MODE=good");
  return text;
}

describe.skipIf(!canRun)("on kube-apiserver", { timeout: 2 * WAIT_MS }, () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "sagong-foreign-"));
    writeFileSync(`${folder}/policy.json`, JSON.stringify(AUDIT_POLICY));
    cluster = await startOriginalCluster({
      nodes: 1,
      apiServerFlags: [
        `--audit-policy-file=${folder}/policy.json`,
        `--audit-log-path=${folder}/audit.log`,
      ],
    });
    await type("kubectl create secret generic used --from-literal=KEY=1");
    await type("kubectl create secret generic unused --from-literal=KEY=2");
    await type("kubectl create configmap settings --from-literal=MODE=good");
    const valueFrom = { configMapKeyRef: { name: "settings", key: "MODE" } };
    await type("kubectl apply -f -", workload("Deployment", "api", { valueFrom }));
  }, 2 * WAIT_MS);
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  }, WAIT_MS);

  it.each(["Deployment", "StatefulSet", "DaemonSet"])(
    "why names the change of a %s",
    async (kind) => {
      const name = kind.toLowerCase();
      const target = `${name}/${name}`;
      await type("kubectl apply -f -", workload(kind, name));
      await type(`kubectl rollout status ${target}`);
      await type(`kubectl set env ${target} MODE=broken`);
      const advice = `kubectl rollout undo ${target} -n default --to-revision=1`;
      await expectAdviceToRepair(target, "kubectl-set", advice);
      await waitForOutput("sagong status", new RegExp(`${target} .*broken → good`));
    },
  );

  it("why names a Helm release, and the revision to roll back to", async () => {
    mkdirSync(`${folder}/chart/templates`, { recursive: true });
    writeFileSync(`${folder}/chart/Chart.yaml`, "{apiVersion: v2, name: shop, version: 1.0.0}");
    const template = workload("Deployment", "shop", { value: "{{ .Values.mode }}" });
    writeFileSync(`${folder}/chart/templates/shop.yaml`, template);
    await type("helm install shop ./chart --set mode=good --wait");
    await type("helm upgrade shop ./chart --set mode=broken");
    const text = await expectAdviceToRepair(
      "deployment/shop",
      "helm",
      "helm rollback -n default shop 1",
    );
    expect(text).toContain("the Helm release default/shop");
    expect(await type("sagong status")).toContain("revision 3 of the release shop: deployed");
  });

  it("why guesses that the write of a config map is the cause", async () => {
    await type('kubectl patch configmap settings -p {"data":{"MODE":"broken"}}');
    await type("kubectl delete pods -l app=api");
    const guess =
      /a guess: configmap\/settings was written .* by kubectl-patch, which sets data.MODE/;
    await waitForOutput("sagong why deployment/api", guess);
  });

  it("why shows the events of a deleted job", async () => {
    await type("kubectl create job once --image=host -- false");
    await type('kubectl patch job once -p {"spec":{"backoffLimit":0,"ttlSecondsAfterFinished":0}}');
    await waitForOutput("sagong why job/once", /no longer exists.*BackoffLimitExceeded/s);
  });

  it("the commands only read, and get no secret that is unused", async () => {
    const kubeconfig = await cluster.addUser("default");
    for (const words of ["why deployment/api", "why", "status"])
      await type(`sagong ${words} --kubeconfig ${kubeconfig}`);
    const requests = readFileSync(`${folder}/audit.log`, "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as { verb: string; requestURI: string });
    expect(new Set(requests.map(({ verb }) => verb))).toEqual(new Set(["get", "list"]));
    const secrets = requests.flatMap(
      ({ requestURI }) => /secrets.*/.exec(decodeURIComponent(requestURI)) ?? [],
    );
    expect([...new Set(secrets)].toSorted()).toEqual([
      "secrets/used",
      "secrets?labelSelector=owner=helm&limit=500",
      "secrets?labelSelector=sagong.dev/release&limit=500",
    ]);
  });

  it("the documented roles lack only the optional rights", async () => {
    const page = readFileSync(join(repositoryRoot(), "docs/develop/why.md"), "utf8");
    copyFileSync(join(repositoryRoot(), "examples/rights/reader.yaml"), `${folder}/reader.yaml`);
    await type("kubectl create namespace shop");
    for (const line of page.match(/^kubectl .*/gm) ?? []) await type(line);
    const text = await waitForOutput("sagong why --as ann", /bad MODE/);
    const refusals = `${text}${await type("sagong status --as ann")}`.match(
      /the [\w ]+: forbidden/g,
    );
    expect(new Set(refusals)).toEqual(new Set(["the secrets: forbidden"]));
    await type("kubectl create secret generic used -n shop");
    const plan = await type("sagong plan -f - -n shop --as ann", workload("Deployment", "new"));
    expect(plan).toContain("1 of 1");
    expect(plan).not.toMatch(/forbidden|permission is missing/);
  });
});
