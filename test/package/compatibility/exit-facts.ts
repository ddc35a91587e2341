/**
 * Runs commands against a running cluster, and records their exit codes and the fields of their
 * JSON output.
 */
import { writeFileSync } from "node:fs";
import type { LocalCluster } from "../../support/local-cluster.ts";
import { type Fact, jsonFacts } from "./facts.ts";
import type { Version } from "./versions.ts";

const configMap = (value: string): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "kept" },
  data: { value },
});
const pod = (name: string, more: object): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { containers: [{ name, image: "host", command: ["sleep", "1000"] }], ...more },
});
const FILES = {
  "old.json": configMap("old"),
  "new.json": configMap("new"),
  "invalid.json": { ...configMap(""), metadata: { name: "No Name" } },
  "web.json": pod("web", { terminationGracePeriodSeconds: 0 }),
  "pending.json": pod("pending", { nodeSelector: { disk: "none" } }),
  "compose.yaml": { services: { web: { image: "host", ports: ["8080:80"] } } },
};

/**
 * The lines run in this order. They cover success, failure and wrong usage for each group of
 * commands.
 */
const LINES = `
  --version
  no-such-command
  get pods --no-such-flag
  start --members 2
  store --no-such-flag
  import compose.yaml
  import missing.yaml
  apply -f old.json -f web.json -f pending.json
  apply -f invalid.json
  apply -f missing.json
  create -f old.json
  diff -f old.json
  diff -f new.json
  diff -f missing.json
  plan -f new.json -o json
  plan -f invalid.json
  apply -f new.json --atomic
  get configmap kept -o json
  get configmap missing
  get configmap missing --ignore-not-found
  get no-such-kind
  describe pod missing
  label configmap kept a=b
  label configmap kept a=c
  history configmap kept -o json
  undo configmap kept
  wait pod/web --for=condition=Ready --timeout=60s
  wait pod/pending --for=condition=Ready --timeout=100ms
  why pod/web
  why pod/pending -o json
  why pod/missing
  what-if --drain node-1 -o json
  logs web
  logs missing
  exec web -- true
  exec web -- ls --no-such-flag
  rollout status deployment/missing
  delete pod pending
  delete pod missing
  kv put a b -w json
  kv get a -w json
  kv get missing
  kv get a --rev 1000000
  kv put
  kv lease revoke 1
  kv member list -w json
  kv endpoint health
  kv endpoint status -w json`;

export async function exitFacts(version: Version, cluster: LocalCluster): Promise<readonly Fact[]> {
  const { dataDir, kubeconfig, endpoints } = cluster;
  for (const [name, object] of Object.entries(FILES))
    writeFileSync(`${dataDir}/${name}`, JSON.stringify(object));
  const env = { KUBECONFIG: kubeconfig, ETCDCTL_ENDPOINTS: endpoints[0] ?? "" };
  const facts: Fact[] = [];
  for (const line of LINES.trim().split(/\n\s*/)) {
    const words = line.split(" ").map((word) => (word in FILES ? `${dataDir}/${word}` : word));
    const { code, stdout } = await version.type(words, env);
    const isJson = / -[ow] json$/.test(line);
    facts.push([`$ sagong ${line}`, `exit code ${code}`]);
    if (isJson && stdout !== "") facts.push(...jsonFacts(`$ sagong ${line}`, stdout));
  }
  return facts;
}
