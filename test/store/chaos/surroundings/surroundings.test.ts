/** Checks that surroundings.c intercepts the functions that Node.js and LevelDB really call. */
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { repositoryRoot } from "../../../support/repository-root.ts";
import { run } from "../../../support/tools.ts";
import { isChaosPossible } from "../requirements.ts";
import { buildFaultLibrary, EIO, SystemFaultControl } from "./surroundings.ts";
import { unsyncedFiles } from "./unsynced-writes.ts";

const HOUR_NS = 3600 * 1_000_000_000;
const isPossible = isChaosPossible();
const folder = mkdtempSync(join(tmpdir(), "sagong-surroundings-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(!isPossible)("surroundings.c", () => {
  const root = join(folder, "disk");
  mkdirSync(root);
  const library = isPossible ? buildFaultLibrary(folder) : "";
  const surroundings = new SystemFaultControl({ library, folder, root });

  /** Runs a program and returns its output. `root` is its `process.argv[1]`. */
  async function node(program: string): Promise<string> {
    const [env = "", ...words] = surroundings.prepareLaunch();
    const { stdout, stderr } = await run(env, [...words, process.execPath, "-e", program, root]);
    expect(stderr).toBe("");
    return stdout.trim();
  }

  it("records Node's writes and syncs", async () => {
    await node(`
      const fs = require("node:fs"), root = process.argv[1];
      fs.writeFileSync(root + "/lost", "lost");
      fs.writeFileSync(root + "/kept", "kept");
      const kept = fs.openSync(root + "/kept", "r+"); fs.fdatasyncSync(kept);
      fs.writeSync(fs.openSync(root + "/read", "w"), "synced by a reader");
      fs.fsyncSync(fs.openSync(root + "/read", "r"));
      const { O_WRONLY, O_CREAT, O_DSYNC } = fs.constants;
      const log = fs.openSync(root + "/log", O_WRONLY | O_CREAT | O_DSYNC);
      fs.writevSync(log, [Buffer.from("in "), Buffer.from("parts")], 0);
    `);
    const inodes = [...unsyncedFiles(readFileSync(surroundings.journal)).keys()];
    expect(inodes).toEqual([statSync(join(root, "lost"), { bigint: true }).ino]);
  });

  it("does not mistake a socket for a closed file that had the same descriptor", async () => {
    surroundings.clearJournal();
    await node(`
      const fs = require("node:fs/promises"), net = require("node:net"), path = process.argv[1] + "/synced";
      (async () => {
        const server = net.createServer((socket) => socket.resume());
        await new Promise((done) => server.listen(path + ".socket", done));
        const file = await fs.open(path, "w");
        await file.writeFile("synced"); await file.sync();
        await file.close();
        for (let i = 0; i < 40; i++) net.connect(path + ".socket").write("to a socket");
        setTimeout(() => process.exit(0), 200);
      })();
    `);
    expect(unsyncedFiles(readFileSync(surroundings.journal))).toEqual(new Map());
  });

  it("records LevelDB's writes and syncs", async () => {
    surroundings.clearJournal();
    const level = JSON.stringify(join(repositoryRoot(), "node_modules/classic-level"));
    await node(`
      const { ClassicLevel } = require(${level});
      const db = new ClassicLevel(process.argv[1] + "/level");
      db.put("a", "durable", { sync: true }).then(() => db.put("b", "not"))
        .then(() => process.kill(process.pid, "SIGKILL"));
    `);
    const files = unsyncedFiles(readFileSync(surroundings.journal));
    const log = statSync(join(root, "level/000003.log"), { bigint: true });
    const { writes = [] } = files.get(log.ino) ?? {};
    const bytes = writes.reduce((sum, { length }) => sum + length, 0);
    expect(bytes).toBeGreaterThan(0);
    expect(bytes).toBeLessThan(Number(log.size));
  });

  // A kill ends a write at any page boundary, so inside a record's fields or inside its bytes.
  it.each([20, 4096])("continues a journal whose last record has only %i bytes", async (bytes) => {
    const path = join(root, "torn");
    writeFileSync(path, Buffer.alloc(8192));
    surroundings.clearJournal();
    await node(`require("node:fs").writeFileSync(process.argv[1] + "/torn", "first")`);
    truncateSync(surroundings.journal, bytes);
    for (const text of ["a", "bc"]) {
      await node(`require("node:fs").appendFileSync(process.argv[1] + "/torn", "${text}")`);
    }
    const files = unsyncedFiles(readFileSync(surroundings.journal));
    const { writes } = files.get(statSync(path, { bigint: true }).ino) ?? {};
    expect(writes).toMatchObject([{ length: 1 }, { length: 2 }]);
  });

  it("fails syncs and durable writes on request", async () => {
    surroundings.set("syncErrno", EIO);
    const codes = await node(`
      const fs = require("node:fs"), root = process.argv[1];
      const { O_WRONLY, O_CREAT, O_DSYNC } = fs.constants;
      const log = fs.openSync(root + "/log", O_WRONLY | O_CREAT | O_DSYNC);
      const codeOf = (act) => { try { act(); return "none"; } catch ({ code }) { return code; } };
      console.log([
        codeOf(() => fs.writevSync(log, [Buffer.from("x")], 0)),
        codeOf(() => fs.fsyncSync(log)),
        codeOf(() => fs.fsyncSync(fs.openSync(root + "/log", "r"))),
        codeOf(() => fs.writeFileSync(root + "/plain", "x")),
      ].join());
    `);
    surroundings.heal();
    expect(codes).toBe("EIO,EIO,EIO,none");
  });

  it("delays syncs on request", async () => {
    const syncMs = (): Promise<string> =>
      node(`
        const fs = require("node:fs"), file = fs.openSync(process.argv[1] + "/slow", "w");
        const before = performance.now();
        fs.fsyncSync(file);
        console.log(performance.now() - before);
      `);
    expect(surroundings.isSlow).toBe(false);
    surroundings.set("syncDelayUs", 200_000);
    expect(surroundings.isSlow).toBe(true);
    expect(Number(await syncMs())).toBeGreaterThan(190);
    expect(surroundings.count("delays")).toBe(1);
    surroundings.heal();
    expect(surroundings.isSlow).toBe(false);
    await syncMs();
    expect(surroundings.count("delays")).toBe(1);
  });

  it("fakes syncs on request", async () => {
    surroundings.clearJournal();
    surroundings.set("isLying", 1);
    await node(`
      const fs = require("node:fs");
      const file = fs.openSync(process.argv[1] + "/lied", "w");
      fs.writeSync(file, "nowhere"); fs.fsyncSync(file);
    `);
    surroundings.heal();
    expect(surroundings.count("lies")).toBe(1);
    const { ino } = statSync(join(root, "lied"), { bigint: true });
    expect(unsyncedFiles(readFileSync(surroundings.journal)).get(ino)?.writes).toHaveLength(1);
  });

  it("shifts the wall clock, but never the monotonic clock", async () => {
    surroundings.set("wallOffsetNs", HOUR_NS);
    const told = await node("console.log(Date.now(), process.hrtime.bigint().toString())");
    surroundings.heal();
    const [wallMs = 0, monotonicNs = 0] = told.split(" ").map(Number);
    expect(wallMs - Date.now()).toBeGreaterThan(3500_000);
    expect(Math.abs(monotonicNs - Number(process.hrtime.bigint()))).toBeLessThan(60e9);
  });
});
