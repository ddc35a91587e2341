/**
 * A machine as a systemd service, from `sagong init --service` to `sagong uninstall`. No systemd runs
 * here: the test starts the command of the unit itself. The machine is a network and mount namespace.
 */
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const SAGONG = `${process.execPath} ${repositoryRoot()}/packages/cli/bin/sagong.mjs`;
const kubectl = findTool("kubectl");
const TEST_MS = 600_000;
const WAIT_MS = 240_000;

describe.skipIf(!hasMachines() || kubectl === undefined)("sagong init --service", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-service-`);
  const dataDir = `${dir}/machine`;
  let lan: Lan;
  let machine: Machine;

  beforeAll(async () => {
    lan = await openLan({ a: ["10.40.0.1/24"] });
    [machine] = lan.machines as readonly [Machine];
    await machine.runOrThrow("ip route add default via 10.40.0.254");
    await machine.runOrThrow(
      "mkdir -p /etc/systemd/system && mount -t tmpfs units /etc/systemd/system",
    );
    mkdirSync(`${dir}/bin`);
    writeFileSync(`${dir}/bin/systemctl`, `#!/bin/sh\necho "$*" >>${dir}/calls\n`, { mode: 0o755 });
  });
  afterAll(async () => {
    await lan.close();
    removeTreeSync(dir);
  });

  const sagong = (words: string): Promise<string> =>
    machine.runOrThrow(`PATH=${dir}/bin:$PATH ${SAGONG} ${words}`);
  /** Everything on the machine that belongs to a cluster. */
  const traces = async (): Promise<string> =>
    machine.runOrThrow("nft list tables; ip -brief link; ip route; ls /run/netns");

  it(
    "writes a unit that runs the machine, and uninstall cleans up after a crash",
    async () => {
      const before = await traces();
      await sagong(`init --service --single --advertise-address 10.40.0.1 --data-dir ${dataDir}`);
      const unit = await machine.runOrThrow("cat /etc/systemd/system/sagong.service");
      // Without special characters, systemd and the shell read the line alike.
      const command = /^ExecStart=(.*)$/m.exec(unit)?.[1] ?? "";
      const [program, ...args] = [...machine.prefix, "sh", "-c", `exec ${command}`];
      const service = spawnDaemon(program, args);
      const config = `${kubectl} --kubeconfig=${dataDir}/kubeconfig`;
      await retryUntil("a pod runs", WAIT_MS, async () => {
        await machine.runOrThrow(
          `${config} get pod web || ${config} run web --image=host -- sleep 1000`,
        );
        await machine.runOrThrow(`${config} wait pod/web --for=condition=Ready --timeout=20s`);
      });
      expect(await traces()).not.toBe(before);
      service.kill("SIGKILL");
      await once(service, "exit");
      expect(await sagong("uninstall --yes")).toContain(`Removed ${dataDir}`);
      expect(existsSync(dataDir)).toBe(false);
      expect(await machine.runOrThrow("ls /etc/systemd/system")).toBe("");
      expect(await traces()).toBe(before);
    },
    TEST_MS,
  );
});
