import { ACCOUNT_FOLDER } from "@sagong/api";
import {
  type AgentCluster,
  openAgentCluster,
  type PodSpecParts,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { canOverrideFiles } from "../src/agent/runtime/process/view/own-files.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.114.0.0/16" });
});
afterAll(() => cluster.close());

const FOLDER = "$SAGONG_ROOT/var/run/secrets/kubernetes.io/serviceaccount";

async function runForOutput(
  name: string,
  script: string,
  { volumes = [], ...spec }: PodSpecParts = {},
): Promise<string[]> {
  const volumeMounts = volumes.map((volume) => ({
    name: volume.name,
    mountPath: `/${volume.name}`,
  }));
  const main = { name: "main", command: ["sh", "-c", script], volumeMounts };
  await cluster.run(name, [main], { restartPolicy: "Never", volumes, ...spec });
  await cluster.until(name, (pod) => expect(pod.status?.phase).toBe("Succeeded"));
  return (await cluster.log(name, "main")).trimEnd().split("\n");
}

const claimsOf = (token = ""): unknown =>
  JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8"));

describe("a pod's service account token", () => {
  it("is mounted beside the CA and the namespace, and is bound to the pod", async () => {
    const script = `cd ${FOLDER}; cat namespace; echo; cat token; echo; head -1 ca.crt`;
    const [namespace, token, authority] = await runForOutput("reads", script);
    expect([namespace, authority]).toEqual(["default", "-----BEGIN CERTIFICATE-----"]);
    const { metadata } = await cluster.get("reads");
    expect(claimsOf(token)).toMatchObject({
      sub: "system:serviceaccount:default:default",
      "kubernetes.io": { pod: { name: "reads", uid: metadata.uid }, node: { name: "node-1" } },
    });
  });

  it("is used through $KUBECONFIG instead of the host user's credentials", async () => {
    const script = "cat $KUBECONFIG; cat $(sed -n 's/.*tokenFile: //p' $KUBECONFIG); echo";
    const lines = await runForOutput("client", script);
    expect(claimsOf(lines.pop())).toMatchObject({ sub: "system:serviceaccount:default:default" });
    expect(parse(lines.join("\n"))).toMatchObject({
      clusters: [{ cluster: { server: "https://127.0.0.1:6443" } }],
      contexts: [{ context: { namespace: "default" } }],
    });
    const spec = { automountServiceAccountToken: false };
    const none = parse(
      (await runForOutput("without", "cat $KUBECONFIG", spec)).join("\n"),
    ) as unknown;
    expect(none).toMatchObject({ clusters: [], users: [], contexts: [] });
  });

  it("is at the path that in-cluster clients use", async ({ skip }) => {
    if (!canOverrideFiles()) skip("it takes the right to mount");
    const [token] = await runForOutput("in-cluster", `cat ${ACCOUNT_FOLDER}/token; echo`);
    expect(claimsOf(token)).toMatchObject({ sub: "system:serviceaccount:default:default" });
  });

  it("is projected for another audience if a volume requests one", async () => {
    const serviceAccountToken = { path: "vault/token", audience: "vault", expirationSeconds: 600 };
    const [token, mode] = await runForOutput(
      "vault",
      "cat t/vault/token; echo; stat -L -c %a t/vault/token",
      {
        automountServiceAccountToken: false,
        volumes: [{ name: "t", projected: { sources: [{ serviceAccountToken }] } }],
      },
    );
    expect(claimsOf(token)).toMatchObject({ aud: ["vault"] });
    expect(mode).toBe("644");
  });
});
