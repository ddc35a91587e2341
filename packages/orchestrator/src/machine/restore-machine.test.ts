import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, expect, it } from "vitest";
import { writeArchive } from "../backup/backup-archive.ts";
import { writeRecord } from "../layout/cluster-record.ts";
import { machineLayout } from "../layout/machine-layout.ts";
import { podNetwork } from "../layout/network.ts";
import { newFirstMachineRecord } from "./open-machine.ts";
import { restoreMachine } from "./restore-machine.ts";
import { restoreStore } from "./restore-store.ts";

const machine = newFirstMachineRecord("old", "10.0.0.1");
const network = podNetwork(0);
const around = { clock: realClock(), signal: new AbortController().signal, say: () => {} };
const dir = mkdtempSync(join(tmpdir(), "sagong-restore-"));
const backup = join(dir, "cluster.tar");
const folder = (name: string): string => {
  mkdirSync(join(dir, name));
  return join(dir, name);
};
beforeAll(async () => {
  writeFileSync(join(dir, "snapshot.db"), Buffer.alloc(64 * 1024 + 32, "no database"));
  const record = { format: 1, members: 1, machine, network } as const;
  await writeArchive(backup, { record, keys: {} }, join(dir, "snapshot.db"));
});
afterAll(() => rmSync(dir, { recursive: true }));

it("restoreMachine() does not replace another machine", async () => {
  const dataDir = folder("used");
  writeRecord(dataDir, { format: 1, members: 1, machine, network });
  await expect(
    restoreMachine(backup, { dataDir, hostname: "a", name: "a", address: "10.0.0.2" }, around),
  ).rejects.toThrow(
    `Cannot restore ${backup} into ${dataDir}: it contains machine old of a control plane, expected an empty folder`,
  );
  expect(readdirSync(dataDir)).toEqual(["cluster.json"]);
});

it("restoreStore() refuses a damaged store, and leaves no copy of it", async () => {
  const dataDir = folder("damaged");
  await expect(
    restoreStore(backup, machineLayout(dataDir, { machine, network }), around),
  ).rejects.toThrow(
    /^Cannot restore .*cluster.tar: the store in it is damaged \(.*\); use another/,
  );
  expect(readdirSync(dataDir)).toEqual([]);
});
