/** Checks the program's output in a real terminal and in pipes, and its completion in real shells. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { versionAt, versionOfClone } from "./compatibility/versions.ts";
import { COLUMNS, runInTerminal, screenOf, type TerminalRun } from "./terminal/pseudo-terminal.ts";
import { WITHOUT_JSON } from "./terminal/without-json.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { findRelease, findTool, LAST_RELEASE } from "../support/tools.ts";

interface Definition {
  readonly path: readonly string[];
  readonly commands: readonly { readonly value: string }[];
  readonly options: readonly Readonly<Record<"flags" | "description" | "argChoices", unknown>>[];
}

const CLONE = await versionOfClone();
const RELEASE = findRelease(LAST_RELEASE);
const cluster = new LocalCluster(7_300, ["--single", "--members=1"]);
const folder = join(cluster.dataDir, "project");
const MANIFESTS = join(folder, "objects.json");
const CHANGED = join(folder, "changed.json");
/** A valid name of a role. */
const HOSTILE = "evil $(touch hacked) `touch hacked`;'\"*:x";
const env = {
  PATH: `${folder}/bin:${process.env["PATH"]}`,
  HOME: folder,
  SHELL: "/bin/sh",
  TERM: "xterm",
  LANG: "C.UTF-8",
  KUBECONFIG: cluster.kubeconfig,
  ETCDCTL_ENDPOINTS: cluster.endpoints[0] ?? "",
};

const type = (line: string) => CLONE.type(line.split(" "), env);
const inTerminal = (line: string, typed?: TerminalRun["typed"]) =>
  runInTerminal(line, { cwd: folder, env, ...(typed && { typed }) });

beforeAll(async () => {
  await cluster.start();
  mkdirSync(join(folder, "bin"), { recursive: true });
  // With ECHO, the program shows the words that the shell has passed to it.
  const program = `#!/bin/sh
if [ -n "$ECHO" ] && [ "$1" != completion ]; then printf '<%s>' "$@"; echo; exit; fi
exec '${process.execPath}' '${SAGONG}' "$@"\n`;
  writeFileSync(join(folder, "bin/sagong"), program, { mode: 0o755 });
  writeFileSync(
    join(folder, "compose.yaml"),
    "services: {api: {image: a}, db: {image: b, profiles: [x]}}",
  );
  const containers = ["app", "side"].map((name) => ({ name, image: "host", command: ["true"] }));
  const template = { metadata: { labels: { app: "web" } }, spec: { containers } };
  const map = (colour: string) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings" },
    data: { colour },
  });
  const items = [
    map("blue"),
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "idle" },
      spec: { containers, nodeSelector: { no: "node" } },
    },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web" },
      spec: { replicas: 0, selector: { matchLabels: { app: "web" } }, template },
    },
    ...[HOSTILE, "line\nbreak"].map((name) => ({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "Role",
      metadata: { name },
    })),
  ];
  writeFileSync(MANIFESTS, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  writeFileSync(CHANGED, JSON.stringify(map("red")));
  for (const line of [
    `apply -f ${MANIFESTS}`,
    "rollout status deploy/web",
    "token create --ttl=0",
    "kv put a b",
  ]) {
    const { code, stderr } = await type(line);
    if (code !== 0) throw new Error(`sagong ${line}: ${stderr}`);
  }
});
afterAll(() => cluster.stop());

it
  .runIf(RELEASE)
  .each([
    "get pods,deployments,configmaps -o wide",
    "get pods -n kube-public",
    "get pod/nope pod/none",
    "get configmap/settings -o yaml",
    "describe deployment/web configmap/settings",
    `apply -f ${CHANGED} --dry-run=server`,
    `diff -f ${CHANGED}`,
    "delete configmap/settings --dry-run=server",
    "create configmap settings",
    "create configmap other --dry-run=client",
    "wait --for=condition=Ready pod/idle --timeout=0",
    "wait --for=create pod/idle",
    "rollout status deploy/web",
    "rollout nope",
    "token list",
    "get --wach",
    "scale deploy/web",
    "kv get a",
    "kv get --nope",
    "certs check-expiration --cert-dir /nowhere",
    `image ls --store ${folder}/images`,
    "completion tcsh",
  ])("sagong %s prints to a pipe what the release printed", async (line) => {
  // Ages, and the times and folders of diff, differ between any two runs.
  const steady = (outcome: object): string =>
    JSON.stringify(outcome).replaceAll(
      /\b(?:\d+[sm])+\b *|sagong-diff-\w+|\d\d:\d\d:\d\d\.\d+/g,
      "_",
    );
  const released = await versionAt(RELEASE ?? "").type(line.split(" "), env);
  expect(steady(await type(line))).toBe(steady(released));
});

describe("every command", async () => {
  const source = `${repositoryRoot()}/packages/cli/src`;
  const { readDefinition, rootDefinition } = await import(`${source}/completion/definitions.ts`);
  const { COMMANDS } = await import(`${source}/commands.ts`);
  const io = { env: {}, program: [""], signal: AbortSignal.abort() };
  /** The flags of each command without subcommands. */
  const leaves = new Map<string, readonly string[]>();
  const visit = async ({ path, commands, options }: Definition): Promise<void> => {
    const flags = options.map((one) => [one.flags, one.description, one.argChoices].join(" "));
    if (commands.length === 0) leaves.set(path.join(" "), flags);
    for (const { value } of commands)
      await visit(await readDefinition([...path, ...value.split(" ")], io));
  };
  beforeAll(() => visit(rootDefinition()));

  it("is completed with its flags", () => {
    const names = new Set([...leaves.keys()].map((path) => path.split(" ")[0]));
    expect([...COMMANDS.keys()].filter((name) => !names.has(name))).toEqual(["container-node"]);
    expect([...leaves].filter(([, flags]) => flags.length < 2).map(([path]) => path)).toEqual([
      "types",
      "completion",
    ]);
  });

  it("has -o json, or a reason", () => {
    const excused = Object.values(WITHOUT_JSON).flatMap((names) => names.split(", "));
    const covers = (name: string, path: string): boolean => `${path} `.startsWith(`${name} `);
    const wrong = [...leaves].filter(
      ([path, flags]) =>
        flags.some((flag) => /^-o, --output .*json/.test(flag)) ===
        excused.some((name) => covers(name, path)),
    );
    expect(wrong.map(([path]) => path)).toEqual([]);
    expect(
      excused.filter((name) => ![...leaves.keys()].some((path) => covers(name, path))),
    ).toEqual([]);
  });

  it("prints a wrong flag in the one form of errors", async () => {
    const wrong: string[] = [];
    for (const path of leaves.keys()) {
      const [name, ...words] = path.split(" ");
      let text = "";
      const err = (more: string): void => void (text += more);
      const command = await COMMANDS.get(name)();
      await command([...words, "--no-such-flag"], { ...io, out: err, err, isErrTerminal: true });
      if (!/^error: .*\n(?: {2}.*\n)*$/.test(text)) wrong.push(`${path}: ${text}`);
    }
    expect(wrong).toEqual([]);
  });
});

it.each([
  [
    "describe deploy/web",
    { items: [{ object: { kind: "Deployment" }, related: { replicaSets: [{}] } }] },
  ],
  [
    `diff -f ${CHANGED}`,
    { differences: [{ before: { data: { colour: "blue" } }, after: { data: { colour: "red" } } }] },
  ],
  [`diff -f ${MANIFESTS} -n default`, { differences: [] }],
  [
    "explain pod.spec",
    {
      kind: "Pod",
      fields: expect.arrayContaining([
        expect.objectContaining({ name: "containers", required: true }),
      ]),
    },
  ],
  ["rollout status deploy/web", { kind: "Deployment", name: "web", done: true }],
  ["token list", { tokens: [{ usages: ["authentication", "signing"] }] }],
  ["top pods", { items: [] }],
  [
    `certs check-expiration --cert-dir ${cluster.dataDir}/pki`,
    { certificates: expect.arrayContaining([expect.objectContaining({ authority: true })]) },
  ],
  [`image ls --store ${folder}/images`, { images: [] }],
  [`releases --kubeconfig ${cluster.kubeconfig} -n default`, { releases: [] }],
  [
    "alerts",
    { groups: expect.arrayContaining([expect.objectContaining({ name: expect.any(String) })]) },
  ],
  ["kv get a", { kvs: [{ value: btoa("b") }] }],
  ["version", { sagong: expect.any(String) }],
])("sagong %s -o json prints one document", async (line, expected) => {
  expect(JSON.parse((await type(`${line} -o json`)).stdout)).toMatchObject(expected);
});

describe.runIf(findTool("script"))("in a terminal", () => {
  it("each stream decides about its colours", async () => {
    const { text } = await inTerminal(
      "sagong get pods; sagong get pod/idle pod/nope | cat; NO_COLOR=1 sagong gte; TERM=dumb sagong gte; FORCE_COLOR=1 sagong help | head -3",
    );
    expect(text).toContain("idle   0/2     \u001b[33mPending\u001b[0m   0");
    expect(text).toContain("idle   0/2     Pending   0");
    expect(text).toContain("\u001b[36msagong get pods\u001b[0m");
    expect(text.split('error: unknown command "gte"\n  hint: did you mean `get`?\n')).toHaveLength(
      3,
    );
    expect(text).toContain("\u001b[1mUsage:");
  });

  it("a wait shows one line that fits, and Ctrl-C erases it", async () => {
    const wait = `exec sagong wait pod/idle --timeout=2m --for=condition=${"Long".repeat(20)}`;
    const { code, text } = await inTerminal(wait, {
      after: "Waiting for pod/idle",
      keys: "\u0003",
    });
    const frames = text.split("\r").map((frame) => screenOf(frame).replace(/.\[K(?:\^C)?$/, ""));
    expect(Math.max(...frames.map(({ length }) => length))).toBe(COLUMNS - "^C ".length);
    expect({ code, screen: screenOf(text) }).toEqual({ code: 130, screen: "" });
  });
});

it.each([
  ["sto", "stop store"],
  ["-n kube-s", "kube-system"],
  ["rollout ", "history pause restart resume status undo"],
  ["rollout status ", "daemonsets deployments statefulsets"],
  ["create secret ", "docker-registry generic tls"],
  ["create secret tls --ce", "--cert"],
  ["backup ", "list now rehearse restore restore-volumes save save-cluster start-empty"],
  ["kv --hex lease t", "timetolive"],
  ["kv get --pre", "--prefix"],
  ["kv get --endp", "--endpoints"],
  ["store --initial-cluster-", "--initial-cluster-state --initial-cluster-token"],
  ["start --network ", "host pods"],
  ["get -o j", "json jsonpath="],
  ["apply --dry-run=", "--dry-run=client --dry-run=none --dry-run=server"],
  ["get --context ", "sagong"],
  ["get pods,dep", "pods,deployments"],
  ["get -o wide po ", "idle"],
  ["-n kube-system get po ", ""],
  ["get role l", ""],
  ["describe deploy/", "deploy/web"],
  ["logs ", "idle"],
  ["logs dep", "deployments/"],
  ["exec deploy/web -c ", "app side"],
  ["top nodes ", "node-1"],
  ["what-if --drain ", "node-1"],
  [`dev logs --file ${folder}/compose.yaml `, "api db"],
])("completes sagong %s", async (line, expected) => {
  const { stdout } = await CLONE.type(["completion", "fish", "--line", `sagong ${line}`], env);
  const [mode, ...lines] = stdout.trimEnd().split("\n");
  const words = lines.map((one) => one.split("\t")[0] ?? "");
  expect([mode, words.toSorted().join(" ")]).toEqual(["words", expected]);
});

describe.runIf(findTool("script")).each([
  ["bash", "bash --norc -i", "source <(sagong completion bash)"],
  ["zsh", "zsh -f -i", "autoload -U compinit; compinit -u -D; source <(sagong completion zsh)"],
  ["fish", "fish --no-config -i", "sagong completion fish | source"],
] as const)("%s", (shell, start, load) => {
  it.runIf(shell === "bash" || findTool(shell))(
    "completes words as text, and is silent without a cluster",
    async () => {
      const lines = [
        "sagong get role ev\t",
        "sagong logs dep\tw\t--container=si\t",
        "sagong apply --filename=obj\t",
        "sagong get pods --kubeconfig nowhere i\t",
      ];
      const keys = [load, ...lines, "exit", ""].join("\n");
      const { text } = await inTerminal(`echo ready; ECHO=1 ${start}`, { after: "ready", keys });
      expect(text.match(/(?:<[^<>\n]+>){2,}$/gm)).toEqual([
        `<get><role><${HOSTILE}>`,
        "<logs><deployments/web><--container=side>",
        "<apply><--filename=objects.json>",
        "<get><pods><--kubeconfig><nowhere><i>",
      ]);
      expect(text).not.toContain("sagong completion:");
      expect(existsSync(join(folder, "hacked"))).toBe(false);
    },
  );
});
