/**
 * Tests the check that runs after a start, on a machine where another program's firewall rule drops
 * pod traffic.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { DoctorMachine } from "../support/doctor-machine.ts";
import { listProcesses } from "../support/local-cluster.ts";
import { hasMachines } from "../support/machines.ts";

const WAIT = { timeout: 100_000 };
const RULE = "-A FORWARD -s 10.0.0.0/8 -j DROP";
const APP = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: idle }
spec:
  selector: { matchLabels: { app: idle } }
  template:
    metadata: { labels: { app: idle } }
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{ name: idle, image: host, command: [sleep, "1000"] }]
`;
const ALL_PASSED = [
  /container starts/,
  /resolves kubernetes/,
  /reaches the service/,
  /reaches another pod/,
].map((text) => ({ check: "pods", level: "ok", message: expect.stringMatching(text) }));

describe.skipIf(!hasMachines())("a cluster whose pods cannot reach each other", () => {
  let machine: DoctorMachine;
  let dev: ReturnType<DoctorMachine["startSagong"]>;
  let fix = "";
  const log = (): string => readFileSync(join(machine.project, ".sagong/log/start.log"), "utf8");

  beforeAll(async () => {
    machine = await DoctorMachine.open();
    await machine.runOrThrow(`iptables ${RULE}`);
    const started = await machine.sagong(
      "start",
      "--detach",
      "--single",
      "--members=1",
      "--network=pods",
    );
    if (started.code !== 0) throw new Error(started.stderr);
    writeFileSync(join(machine.project, "app.yaml"), APP);
    dev = machine.startSagong("dev", "app.yaml");
  });

  afterAll(async () => {
    await dev.stop();
    await machine.sagong("stop");
    await machine.close();
  });

  it("reports the problem in its log and in sagong why, with the rule and its fix", async () => {
    await expect.poll(log, WAIT).toContain("The cluster runs, but its pod check has failed:");
    expect(log()).toMatch(/^problem +pods +node-1: A pod cannot reach another pod/m);
    expect(log()).toContain(RULE);
    fix = /Fix: (.*)/.exec(log())?.[1] ?? "";
    const runWhy = async (): Promise<string> => (await machine.sagong("why")).stdout;
    await expect
      .poll(runWhy, WAIT)
      .toMatch(/^node\/node-1 has failed its pod check[^]*-j DROP[^]*iptables -I FORWARD/);
  });

  it("keeps sagong dev from reporting the app as ready until the fix is applied", async () => {
    await expect.poll(dev.said, WAIT).toContain("idle is ready");
    await expect.poll(dev.said, WAIT).toContain(RULE);
    expect(dev.said()).not.toContain("The app is ready");
    await machine.runOrThrow(fix);
    await expect.poll(dev.said, WAIT).toContain("Pods work now.\nThe app is ready.");
    await expect.poll(log, WAIT).toContain("Pods work now.");
  });

  it("passes the doctor's check after the fix, and the check leaves no object or event behind", async () => {
    const { findings } = await machine.doctor("--container-runtime=process");
    expect(findings.filter(({ check }) => check === "pods")).toEqual(ALL_PASSED);
    const { stdout } = await machine.sagong("get", "nodes,pods,events", "-A", "-o", "json");
    expect(stdout).toContain("KubeletReady");
    expect(stdout).not.toMatch(/PodCheckFailed|sagong\.check|"probe"/);
  });

  it("can stop during a check, and leaves nothing behind", async () => {
    await dev.stop();
    await machine.runOrThrow("iptables -I FORWARD -j DROP");
    const folder = join(machine.project, ".sagong/node-1/pod-check");
    const doctor = machine.startSagong("doctor", "--container-runtime=process");
    await expect.poll(() => existsSync(folder), WAIT).toBe(true);
    expect(await machine.sagong("stop")).toMatchObject({ code: 0 });
    await doctor.stop();
    expect(existsSync(folder)).toBe(false);
    expect(
      await machine.runOrThrow("ls /run/netns; ip -o link | grep -e sg- -e veth || true"),
    ).toBe("");
    await expect
      .poll(() => listProcesses().filter(({ command }) => command.includes(machine.project)), WAIT)
      .toEqual([]);
  });
});
