import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { identifyProcess, removeTreeSync } from "@sagong/base/real";
import { withCompileCache } from "@sagong/base/testing";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { openSelfCleaningFolder } from "./guarded-folder.ts";

const MODULE = fileURLToPath(new URL("./guarded-folder.ts", import.meta.url));

const started: ChildProcess[] = [];
afterEach(() => {
  for (const child of started.splice(0)) child.kill("SIGKILL");
});

function makeRoot(): string {
  const root = mkdtempSync(join(tmpdir(), "sagong-guarded-"));
  onTestFinished(() => removeTreeSync(root));
  return root;
}

const isAlive = (pid: number): boolean => identifyProcess(pid) !== undefined;

/**
 * Starts a pod's process as the process runtime does. That process starts a child in a separate
 * session, and two processes without variables: a child in a separate session, and an orphan.
 */
async function startPod(folder: string): Promise<number[]> {
  const script = `
    const { execSync, spawn } = require("node:child_process");
    const daemon = spawn("sleep", ["600"], { detached: true, stdio: "ignore" });
    const bare = spawn("/bin/sleep", ["600"], { detached: true, stdio: "ignore", env: {} });
    const orphan = execSync("/bin/sleep 600 >/dev/null 2>&1 & echo $!", { env: {} });
    console.log([process.pid, daemon.pid, bare.pid, Number(orphan)].join(" "));
    setInterval(() => {}, 1000);
  `;
  const pod = spawn(process.execPath, ["-e", script], {
    detached: true,
    env: { PATH: process.env["PATH"], SAGONG_ROOT: `${folder}/containers/1/root` },
  });
  started.push(pod);
  const [line] = (await once(pod.stdout, "data")) as [Buffer];
  return line.toString().trim().split(" ").map(Number);
}

describe("openSelfCleaningFolder()", () => {
  it.each(["plain", "a\nb"])(
    "remove() kills only the processes whose roots are in the folder, below %j",
    async (name) => {
      const parent = join(makeRoot(), name);
      mkdirSync(parent);
      vi.stubEnv("TMPDIR", parent);
      onTestFinished(() => void vi.unstubAllEnvs());
      const [one, other] = [
        await openSelfCleaningFolder(process.env),
        await openSelfCleaningFolder(process.env),
      ];
      const [mine, others] = [await startPod(one.path), await startPod(other.path)];
      writeFileSync(`${one.path}/file`, "");
      await one.remove();
      expect(existsSync(one.path)).toBe(false);
      await vi.waitFor(() => expect(mine.filter(isAlive)).toEqual([]));
      expect(others.filter(isAlive)).toEqual(others);
      expect(existsSync(other.path)).toBe(true);
      await other.remove();
      await vi.waitFor(() => expect(others.filter(isAlive)).toEqual([]));
    },
  );

  it.for(["plain", "a 1", "a\t1", "a\n1", "a\\040"])(
    "keeps mounted data after remove() and after a kill, if TMPDIR links to %j",
    { timeout: 60_000 },
    async (name, { skip }) => {
      if (spawnSync("unshare", ["--mount", "true"]).status !== 0) skip("only root may mount");
      const root = makeRoot();
      for (const folder of [name, "project"]) mkdirSync(join(root, folder));
      writeFileSync(join(root, "project/file"), "precious");
      symlinkSync(name, join(root, "link"));
      const script = `
        import { execFileSync } from "node:child_process";
        import { mkdirSync } from "node:fs";
        import { openSelfCleaningFolder } from ${JSON.stringify(MODULE)};
        import { removeFolder } from ${JSON.stringify(join(MODULE, "../../layout/remove-folder.ts"))};
        for (const end of [(one) => one.remove(), () => process.kill(process.pid, "SIGKILL")]) {
          const folder = await openSelfCleaningFolder(process.env);
          const place = folder.path + "/" + process.argv[1];
          mkdirSync(place);
          execFileSync("mount", ["--bind", "project", place]);
          try { removeFolder(folder.path); } catch (error) { console.log(error.message); }
          await end(folder);
        }
      `;
      const words = ["--mount", process.execPath, "--input-type=module", "-e", script, name];
      const env = withCompileCache({ ...process.env, TMPDIR: join(root, "link") });
      const owner = spawnSync("unshare", words, { cwd: root, env, encoding: "utf8" });
      expect(owner).toMatchObject({ signal: "SIGKILL", stderr: "" });
      expect(owner.stdout.match(/is mounted/g)).toHaveLength(2);
      await vi.waitFor(() => expect(readdirSync(join(root, name))).toEqual([]), {
        timeout: 10_000,
      });
      expect(readdirSync(join(root, "project"))).toEqual(["file"]);
    },
  );

  it("leaves nothing behind if its process is killed", async () => {
    const script = `
      import { openSelfCleaningFolder } from ${JSON.stringify(MODULE)};
      console.log((await openSelfCleaningFolder(process.env)).path);
      setInterval(() => {}, 1000);
    `;
    const owner = spawn(process.execPath, ["--input-type=module", "-e", script]);
    started.push(owner);
    const [line] = (await once(owner.stdout, "data")) as [Buffer];
    const path = line.toString().trim();
    const pods = await startPod(path);
    expect(existsSync(path)).toBe(true);
    owner.kill("SIGKILL");
    await vi.waitFor(() => expect(existsSync(path)).toBe(false), { timeout: 10_000 });
    await vi.waitFor(() => expect(pods.filter(isAlive)).toEqual([]));
  });
});
