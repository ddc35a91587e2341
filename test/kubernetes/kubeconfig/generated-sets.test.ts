/**
 * kubectl and Sagong each send a request with the same generated kubeconfigs. The server must see
 * the same address, namespace, credentials, impersonation and proxy, or both must fail.
 * `KUBECONFIG_SETS=500` runs more sets.
 */
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { ACCOUNT_FOLDER } from "@sagong/api";
import { findKubeconfig, RestConnection } from "@sagong/client/rest";
import { withImpersonation } from "@sagong/client/session";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { TEST_SEED } from "../../support/test-seed.ts";
import { findTool } from "../../support/tools.ts";
import { type EchoServers, startEchoServers } from "./echo-servers.ts";
import { generateSet, type KubeconfigSet } from "./generate-set.ts";

const kubectl = findTool("kubectl");
const canMount = spawnSync("unshare", ["--mount", "true"]).status === 0;
const length = Number(process.env["KUBECONFIG_SETS"] ?? 60);
const SEEDS = Array.from({ length }, (_, index) => TEST_SEED * 100_000 + index);
const REFUSAL = /^(Kubeconfig|Connection|Command|Api)Error$/;
/** kubectl reads a pod's account from a fixed path, so it gets its own mounts. */
const WITH_ACCOUNT = `mount -n -t tmpfs none /var/run && mkdir -p ${dirname(ACCOUNT_FOLDER)} && ln -s "$HOME/pod" ${ACCOUNT_FOLDER} && exec "$@"`;

let servers: EchoServers;
beforeAll(async () => void (servers = await startEchoServers()));
afterAll(() => servers.close());

describe.skipIf(!kubectl || !canMount)("generated kubeconfigs", () => {
  let answered = 0;

  it.each(SEEDS)("set %i means the same as to kubectl", async (seed) => {
    const home = mkdtempSync(`${tmpdir()}/sagong-kubeconfigs-`);
    const before = process.cwd();
    process.chdir(home); // The checkout may have a cluster in ./.sagong.
    onTestFinished(() => {
      process.chdir(before);
      rmSync(home, { recursive: true });
    });
    const set = generateSet(seed, home, servers);
    for (const [path, text] of Object.entries(set.files)) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text, { mode: 0o700 });
    }
    const theirs = await askKubectl(set).catch((error: unknown) => error);
    const ours = await askSagong(set).catch((error: unknown) => error);
    const isRefusal = ours instanceof Error && REFUSAL.test(ours.name);
    expect(isRefusal ? "refused" : ours).toEqual(theirs instanceof Error ? "refused" : theirs);
    if (!isRefusal) answered++;
  });

  it("many of the sets above reach a server", () => {
    console.log(`${answered} of ${length} sets reached a server`);
    expect(answered).toBeGreaterThan(length / 3);
  });
});

async function askKubectl({ env, flags }: KubeconfigSet): Promise<unknown> {
  const words = Object.entries(flags).map(
    ([name, value]) => `--${name.replace(/[A-Z]/, "-$&").toLowerCase()}=${String(value)}`,
  );
  const get = [kubectl!, "get", "configmaps", "echo", "-o=json", ...words];
  // The variable replaces kubectl's default server, localhost:8080.
  const options = { env: { ...env, KUBERNETES_MASTER: `http://127.0.0.1:${servers.refusing}` } };
  const args = ["--mount", "sh", "-c", `${WITH_ACCOUNT} </dev/null`, "sh", ...get];
  return JSON.parse((await promisify(execFile)("unshare", args, options)).stdout);
}

async function askSagong({ env, flags }: KubeconfigSet): Promise<unknown> {
  const choice = { kubeconfig: undefined, context: undefined, ...flags, env, accountFolder: "pod" };
  const config = withImpersonation(findKubeconfig(choice), flags);
  const connection = new RestConnection(config, { isQuiet: true });
  const path = `/api/v1/namespaces/${flags.namespace ?? config.namespace}/configmaps/echo`;
  return connection.json({ method: "GET", path }).finally(() => connection.close());
}
