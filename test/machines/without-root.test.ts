/**
 * An ordinary user runs pods with container images. The node is in a user namespace, everything
 * else is as usual.
 */
import { chownSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { type ReadableCheckout, readableCheckout } from "../support/readable-checkout.ts";
import { findTool, run } from "../support/tools.ts";

const LIMIT_MS = 120_000;
/** An unused user id. It is not listed in any user file, and does not need to be. */
const USER = 54_321;
const AS_USER = ["setpriv", `--reuid=${USER}`, `--regid=${USER}`, "--clear-groups"] as const;
const missing = missingForImages(process.env);
const title = missing === undefined ? "without root" : `without root (skipped: needs ${missing})`;

describe.skipIf(missing !== undefined || !findTool("kubectl"))(title, { timeout: LIMIT_MS }, () => {
  const home = mkdtempSync(join(tmpdir(), "sagong-without-root-"));
  let checkout: ReadableCheckout;
  let cluster: LocalCluster;

  const kubectl = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.kubectl(words);
    if (code !== 0) throw new Error(`kubectl ${words.join(" ")}: ${stderr}`);
    return stdout;
  };

  beforeAll(async () => {
    checkout = await readableCheckout(AS_USER);
    const program = [...AS_USER, process.execPath, checkout.program] as const;
    cluster = new LocalCluster(6_000, ["--members=1"], {
      command: program,
      cwd: home,
      env: { HOME: home },
      isGroup: false,
    });
    for (const folder of [home, cluster.dataDir]) chownSync(folder, USER, USER);
    const root = mkdtempSync(join(tmpdir(), "sagong-shell-"));
    writeShellRoot(root);
    chownSync(root, USER, USER);
    const [command, ...words] = program;
    const build = ["image", "build-from-folder", root, "shell:1", "--cmd", "sleep 1000"];
    const { code, stderr } = await run(command, [...words, ...build], { env: { HOME: home } });
    removeTreeSync(root);
    if (code !== 0) throw new Error(stderr);
    await cluster.start();
  }, LIMIT_MS);

  afterAll(async () => {
    await cluster.stop();
    checkout.remove();
    removeTreeSync(home);
  }, LIMIT_MS);

  it("start reports what is missing for image support, and a pod runs from its image", async () => {
    expect(cluster.said).toMatch(/without limits of CPU and memory[^]*no ports below 1024/);
    await kubectl("run", "shell", "--image=shell:1");
    await kubectl("wait", "--for=condition=Ready", "pod/shell", "--timeout=100s");
    const look = "id -u; hostname; tr '\\0' ' ' </proc/1/cmdline";
    expect(await kubectl("exec", "shell", "--", "sh", "-c", look)).toBe("0\nshell\nsleep 1000 ");
  });

  it('a pod that requests a user namespace is rejected with the usual "not supported" error', async () => {
    const overrides = JSON.stringify({ spec: { hostUsers: false } });
    await kubectl("run", "own-users", "--image=shell:1", `--overrides=${overrides}`);
    await expect
      .poll(() => kubectl("events", "--for=pod/own-users"), { timeout: LIMIT_MS })
      .toContain("can't set `spec.hostUsers: false`, runtime does not support user namespaces");
    await kubectl("delete", "pod", "own-users", "--now");
  });

  it("a new agent can exec into and stop the containers of a killed agent", async () => {
    const killed = cluster.pidOf("node\0");
    process.kill(killed, "SIGKILL");
    await expect.poll(() => cluster.said, { timeout: LIMIT_MS }).toContain("node-1 restarted");
    const write = ["exec", "shell", "--", "touch", "/tmp/seen"];
    await expect
      .poll(() => cluster.kubectl(write), { timeout: LIMIT_MS })
      .toMatchObject({ code: 0 });
    const restarts = "jsonpath={.status.containerStatuses[0].restartCount}";
    expect(await kubectl("get", "pod", "shell", "-o", restarts)).toBe("0");
    await kubectl("delete", "pod", "shell", "--now");
    await cluster.interrupt();
    expect(cluster.leftovers()).toEqual([]);
  });
});
