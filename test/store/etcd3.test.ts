/**
 * Everyday use of the npm package `etcd3`, which works with the Sagong store as with the original
 * etcd.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testCertificate } from "@sagong/rpc/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { storeCluster, StoreProcess } from "../support/store-process.ts";
import { findModule, run } from "../support/tools.ts";

const PROGRAM = fileURLToPath(new URL("support/etcd3-program.mjs", import.meta.url));
const etcd3 = findModule("etcd3");

describe.skipIf(etcd3 === undefined)("etcd3", () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-etcd3-"));
  const [cert, key] = [join(dir, "own.pem"), join(dir, "own-key.pem")];
  let members: readonly StoreProcess[] = [];

  beforeAll(async () => {
    const own = testCertificate("localhost");
    writeFileSync(cert, own.cert);
    writeFileSync(key, own.key);
    const [plain] = await storeCluster(join(dir, "plain"), { count: 1 });
    const [secure] = await storeCluster(join(dir, "secure"), { count: 1 });
    if (!plain || !secure) throw new Error("no members were made");
    const url = `https://${secure.endpoint}`;
    const flags = { "cert-file": cert, "key-file": key };
    const urls = { "listen-client-urls": url, "advertise-client-urls": url };
    members = [
      plain,
      new StoreProcess("secure", secure.endpoint, { ...secure.flags, ...urls, ...flags }),
    ];
    await Promise.all(members.map((member) => member.start()));
  });
  afterAll(async () => {
    await Promise.all(members.map((member) => member.end("SIGTERM")));
    rmSync(dir, { recursive: true, force: true });
  });

  it("performs common operations", async () => {
    const [plain, secure] = members;
    const env = {
      ETCD3: etcd3 ?? "",
      ENDPOINT: plain?.endpoint ?? "",
      SECURE_ENDPOINT: secure?.endpoint.replace("127.0.0.1", "localhost") ?? "", // TLS needs a host name.
      CA: cert,
      NODE_OPTIONS: "",
    };
    const { stdout, stderr } = await run(process.execPath, [PROGRAM], { env });
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual({
      values: ["hello", { a: 1 }, 42, "1", null],
      ranges: [["r/1", "r/2", "r/3"], ["r/3"], { "r/2": "r/2", "r/3": "r/3" }, 3],
      watch: ["put w/1 one", "was one"],
      lease: ["yes", null, "EtcdLeaseInvalidError"],
      lock: true,
      election: ["ada", "ada, busy", "grace"],
      stm: 3,
      transaction: [true, false, "mine"],
      namespace: ["1", ["a"], "a"],
      tls: "kept",
      users: [true, "GRPCInvalidArgumentError", ["ada", "root"]],
    });
  });
});
