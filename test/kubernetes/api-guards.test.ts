/**
 * Administration of encryption and audit logs: encrypts the stored data, changes keys, and looks up
 * who did what. Also covers admission from files, and objects that cannot be decrypted.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const kubectl = findTool("kubectl");
const LIMIT_MS = 100_000;
const SECRET = "/registry/secrets/default/word";

describe.skipIf(kubectl === undefined)("a hardened API server (skipped: needs kubectl)", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-guards-`);
  const [encryption, policy, log] = ["encryption.yaml", "policy.yaml", "audit.log"].map((name) =>
    join(dir, name),
  ) as [string, string, string];
  let member: StoreProcess | undefined;
  let server: ChildProcess | undefined;
  let output = "";

  /** Runs a command and returns its output. */
  async function runCommand(command: string): Promise<string> {
    const env = {
      KUBECONFIG: `${dir}/kubeconfig`,
      ETCDCTL_ENDPOINTS: member?.endpoint ?? "",
      PATH: `${dir}:${process.env["PATH"]}`,
    };
    const { stdout, stderr, code } = await run("sh", ["-c", command], { env, cwd: dir });
    if (code !== 0) throw new Error(`${command}: ${stderr}\n${output.slice(-2_000)}`);
    return stdout;
  }

  /** Configures the encryption keys. The first one encrypts, all of them decrypt. */
  function useKeys(...names: readonly string[]): void {
    const keys = names.map((name) => ({
      name,
      secret: Buffer.from(name.padEnd(32, ".")).toString("base64"),
    }));
    const configuration = {
      kind: "EncryptionConfiguration",
      apiVersion: "apiserver.config.k8s.io/v1",
      resources: [{ resources: ["secrets"], providers: [{ aesgcm: { keys } }, { identity: {} }] }],
    };
    writeFileSync(encryption, JSON.stringify(configuration));
  }

  /** A policy and a failing webhook refuse all objects whose label `guard` names them. */
  function writeAdmissionFiles(): void {
    const head = "apiVersion: admissionregistration.k8s.io/v1, metadata: { name: a.static.k8s.io }";
    const rules =
      "[{ apiGroups: ['*'], apiVersions: ['*'], operations: [CREATE], resources: ['*'] }]";
    const manifests = {
      ValidatingAdmissionPolicy: `{ ${head}, kind: ValidatingAdmissionPolicy, spec: { validations: [{ expression: "false" }],
        matchConstraints: { resourceRules: ${rules}, objectSelector: { matchLabels: { guard: policy } } } } }\n---
        { ${head}, kind: ValidatingAdmissionPolicyBinding, spec: { policyName: a.static.k8s.io, validationActions: [Deny] } }`,
      MutatingAdmissionWebhook: `{ ${head}, kind: MutatingWebhookConfiguration, webhooks: [{ name: a.example.com, rules: ${rules},
        objectSelector: { matchLabels: { guard: webhook } }, sideEffects: None, admissionReviewVersions: [v1],
        clientConfig: { url: "https://${member?.endpoint}" } }] }`,
    };
    const plugins = Object.entries(manifests).map(([name, text]) => {
      mkdirSync(join(dir, name));
      writeFileSync(join(dir, name, "a.yaml"), text);
      return { name, configuration: { staticManifestsDir: join(dir, name) } };
    });
    const file = {
      kind: "AdmissionConfiguration",
      apiVersion: "apiserver.config.k8s.io/v1",
      plugins,
    };
    writeFileSync(join(dir, "admission.json"), JSON.stringify(file));
  }

  beforeAll(async () => {
    symlinkSync(kubectl ?? "", `${dir}/kubectl`);
    symlinkSync(SAGONG, `${dir}/sagong`);
    useKeys("old");
    writeFileSync(
      policy,
      `{ kind: Policy, apiVersion: audit.k8s.io/v1, omitStages: [RequestReceived],
         rules: [{ level: Metadata, verbs: [create, delete] }] }`,
    );
    [member] = await storeCluster(join(dir, "store"), { count: 1 });
    await member?.start();
    writeAdmissionFiles();
    const [port, objectPort] = await freePorts(2);
    server = spawn(
      process.execPath,
      [
        SAGONG,
        "apiserver",
        `--etcd-servers=http://${member?.endpoint}`,
        `--secure-port=${port}`,
        `--object-port=${objectPort}`,
        `--cert-dir=${dir}/pki`,
        `--kubeconfig=${dir}/kubeconfig`,
        `--encryption-provider-config=${encryption}`,
        "--encryption-provider-config-automatic-reload",
        `--admission-control-config-file=${dir}/admission.json`,
        `--audit-policy-file=${policy}`,
        `--audit-log-path=${log}`,
      ],
      { stdio: ["ignore", "pipe", "pipe"] },
    );
    for (const stream of [server.stdout, server.stderr])
      stream?.on("data", (chunk: Buffer) => (output += chunk.toString("utf8")));
    await retryUntil("the API server answers", LIMIT_MS, () =>
      runCommand("kubectl get namespace default"),
    );
  });

  afterAll(async () => {
    if (server && server.exitCode === null && server.signalCode === null) {
      const exited = once(server, "exit");
      server.kill("SIGTERM");
      await exited;
    }
    await member?.end("SIGTERM");
    rmSync(dir, { recursive: true, force: true });
  });

  const readStoredSecret = (): Promise<string> =>
    runCommand(`sagong kv get --print-value-only ${SECRET}`);

  it("encrypts secrets in the store", async () => {
    await runCommand("kubectl create secret generic word --from-literal=word=swordfish");
    const value = await readStoredSecret();
    expect(value).toMatch(/^k8s:enc:aesgcm:v1:old:/);
    expect(value).not.toMatch(/swordfish|c3dvcmRmaXNo/);
  });

  it("rotates the encryption key while it is serving", async () => {
    useKeys("new", "old");
    await retryUntil("they are written with the new key", LIMIT_MS, async () => {
      await runCommand("kubectl get secrets -o json | kubectl replace -f -");
      expect(await readStoredSecret()).toMatch(/^k8s:enc:aesgcm:v1:new:/);
    });
    expect(await runCommand("sagong history secret/word")).toContain("kubernetes-admin");
    useKeys("new");
    const word = "kubectl get secret word -o jsonpath='{.data.word}' | base64 -d";
    expect(await runCommand(word)).toBe("swordfish");
  });

  it("applies admission from files, also to webhook configurations, but not to reviews", async () => {
    const create = (group: string, kind: string, guard: string) =>
      runCommand(
        `echo '${JSON.stringify({ apiVersion: `${group}.k8s.io/v1`, kind, metadata: { name: "a", labels: { guard } } })}' | kubectl create --validate=false -f -`,
      );
    const kind = "ValidatingWebhookConfiguration";
    await expect(create("admissionregistration", kind, "policy")).rejects.toThrow("denied request");
    await expect(create("admissionregistration", kind, "webhook")).rejects.toThrow(
      "failed calling webhook",
    );
    await create("authentication", "SelfSubjectReview", "webhook");
  });

  it("deletes an unreadable object for users with the special right, and its cache recovers", async () => {
    const path = "/api/v1/namespaces/default/secrets";
    const remove = (name: string, more = "") =>
      runCommand(
        `kubectl delete --raw '${path}${name}?ignoreStoreReadErrorWithClusterBreakingPotential=true'${more}`,
      );
    await runCommand(
      "kubectl create rolebinding jane --clusterrole=system:aggregate-to-edit --user=jane",
    );
    await runCommand("sagong kv put /registry/secrets/default/lost k8s:enc:aesgcm:v1:gone:x");
    await expect(runCommand("kubectl delete secret lost")).rejects.toThrow("unable to transform");
    await expect(remove("/lost", " --as=jane")).rejects.toThrow(
      "cannot unsafe-delete-ignore-read-errors",
    );
    await expect(remove("/lost", "'&gracePeriodSeconds=1'")).rejects.toThrow(
      "cannot be set together",
    );
    await expect(remove("")).rejects.toThrow("DELETECOLLECTION");
    await expect(remove("/word")).rejects.toThrow("is readable");
    await remove("/lost", "'&dryRun=All'");
    await remove("/lost");
    await runCommand("kubectl create secret generic later");
    await retryUntil("the cache has the new secret", LIMIT_MS, async () => {
      expect(await runCommand(`kubectl get --raw '${path}?resourceVersion=0'`)).toContain(
        '"later"',
      );
    });
  });

  it("records who deleted a deployment in the audit log", async () => {
    await runCommand("kubectl create deployment web --image=nginx");
    await runCommand("kubectl delete deployment web");
    await retryUntil("it is written down", LIMIT_MS, async () => {
      const events = readFileSync(log, "utf8").trimEnd().split("\n");
      const found = events.map((line) => JSON.parse(line) as unknown);
      expect(found).toContainEqual(
        expect.objectContaining({
          verb: "delete",
          user: expect.objectContaining({ username: "kubernetes-admin" }) as unknown,
          objectRef: expect.objectContaining({ resource: "deployments", name: "web" }) as unknown,
        }),
      );
    });
    expect(readFileSync(log, "utf8")).not.toMatch(/swordfish|c3dvcmRmaXNo/);
  });

  it("has the flow schemas and priority levels of Kubernetes", async () => {
    await retryUntil("they are there", LIMIT_MS, async () => {
      const schemas = await runCommand("kubectl get flowschemas --no-headers");
      expect(schemas).toMatch(/^system-node-high +node-high +400 +ByUser +\S+ +False$/m);
    });
  });
});
