/** Compares the choice of cluster, user and namespace with kubectl's. No server is contacted. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { findKubeconfig, KubeconfigError } from "@sagong/client/rest";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findTool } from "../../support/tools.ts";

const kubectl = findTool("kubectl");

const complete = (name: string, label = name) => `
current-context: ${name}
contexts: [{name: ${name}, context: {cluster: ${name}, user: ${name}, namespace: ${label}}}]
clusters: [{name: ${name}, cluster: {server: "https://127.0.0.1:1/${label}"}}]
users: [{name: ${name}, user: {token: ${label}}}]`;

const FILES = {
  ".kube/config": complete("home"),
  prod: complete("prod"),
  staging: complete("staging"),
  namesake: complete("prod", "namesake"),
  switched: complete("dev").replace("dev", "staging"),
  mixed: "contexts: [{name: prod, context: {cluster: staging, user: prod, namespace: mixed}}]",
  cleared: 'current-context: ""\ncontexts: null',
  empty: "",
  comment: "# nothing",
  broken: "contexts: [",
  number: "current-context: 1",
  mapping: "contexts: {name: prod}",
  words: "contexts: [prod]",
  numbered: "contexts: [{name: prod, context: {cluster: prod, user: prod, namespace: 1}}]",
  twice: `clusters:\n${'- {name: prod, cluster: {server: "https://127.0.0.1:1"}}\n'.repeat(2)}`,
};
const CHOICE =
  "{.clusters[0].cluster.server} {.users[0].user.token} {.contexts[0].context.namespace}";

describe.skipIf(!kubectl)("findKubeconfig() beside kubectl", () => {
  let home: string;
  beforeAll(() => {
    home = mkdtempSync(`${tmpdir()}/sagong-kubeconfigs-`);
    mkdirSync(`${home}/.kube`);
    for (const [name, text] of Object.entries(FILES)) writeFileSync(`${home}/${name}`, text);
    symlinkSync("loop", `${home}/loop`);
  });
  afterAll(() => rmSync(home, { recursive: true }));

  function askBoth(list: string, context?: string) {
    const env = { HOME: home, KUBECONFIG: list.replaceAll(/[^:]+/g, (name) => `${home}/${name}`) };
    const flags = ["--minify", "--raw", `--context=${context ?? ""}`, `-o=jsonpath=${CHOICE}`];
    return {
      theirs: spawnSync(kubectl!, ["config", "view", ...flags], { env, encoding: "utf8" }),
      find: () => findKubeconfig({ kubeconfig: undefined, context, env }),
    };
  }

  it.each<[string, string?]>([
    ["prod:staging"],
    ["prod:staging", "staging"],
    ["switched:prod:staging"],
    ["namesake:prod"],
    ["mixed:prod:staging"],
    ["missing::empty:comment:cleared:prod:prod"],
  ])("makes the same choice for %s (case %#)", (list, context) => {
    const { theirs, find } = askBoth(list, context);
    const { server, token, namespace } = find();
    expect(`${server} ${token} ${namespace}`).toBe(theirs.stdout);
  });

  it.each([
    "switched:prod",
    "mixed:prod",
    "broken:prod",
    "prod:broken",
    "number:prod",
    "numbered:prod",
    "mapping:prod",
    "words:prod",
    "twice:prod",
    "loop:prod",
    ".kube:prod",
    "missing",
    "empty",
    ":",
  ])("also refuses %s", (list) => {
    const { theirs, find } = askBoth(list);
    expect(theirs.status).toBe(1);
    expect(find).toThrow(KubeconfigError);
  });
});
