/** One quick test for each quirk that has broken a start. `npm run verify -- matrix --seeds` combines them. */
import { writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { DoctorMachine, reportOf } from "../support/doctor-machine.ts";
import { hasMachines } from "../support/machines.ts";
import { OrdinaryUser } from "../support/ordinary-user.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const WAIT_MS = 60_000;
const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "one" },
  spec: { containers: [{ name: "one", image: "host", command: ["sleep", "600"] }] },
};

async function openMachine(): Promise<DoctorMachine> {
  const machine = await DoctorMachine.open();
  onTestFinished(() => machine.close());
  writeFileSync(`${machine.project}/pod.json`, JSON.stringify(POD));
  return machine;
}

async function addUser({ machine }: DoctorMachine): Promise<OrdinaryUser> {
  const user = await OrdinaryUser.add(machine);
  onTestFinished(() => user.remove());
  return user;
}

describe.skipIf(!hasMachines() || !findTool("wg"))("other people's machines", () => {
  it.each([
    [
      "IPv6 is off",
      "sysctl net.ipv6.conf.all.disable_ipv6=1",
      ["start", "--members=1", "--network=pods"],
    ],
    [
      "encryption leaves an MTU below 1280",
      "ip link set eth0 mtu 1280; mkdir -p /run/wireguard; mount -t tmpfs own /run/wireguard",
      ["init", "--encrypt"],
    ],
  ])("run pods with only an IPv4 address when %s", async (_, quirk, start) => {
    const machine = await openMachine();
    await machine.runOrThrow(quirk);
    const { said } = machine.startSagong(...start, "--single", "--container-runtime=process");
    await retryUntil("the cluster is ready", WAIT_MS, async () =>
      expect(said()).toContain("ready after"),
    );
    expect(said()).not.toContain("ip route add fd00");
    await machine.sagong("apply", "-f", "pod.json");
    const ready = await machine.sagong("wait", "--for=condition=Ready", "pod/one", "--timeout=50s");
    expect(ready).toMatchObject({ code: 0 });
    const { stdout } = await machine.sagong("get", "pod/one", "-o", "jsonpath={.status.podIPs}");
    expect(JSON.parse(stdout)).toEqual([{ ip: expect.stringMatching(/^10\./) }]);
  });

  it("start a node for a user without HOME and without an entry in /etc/passwd", async () => {
    const user = await addUser(await openMachine());
    await user.replaceFile("/etc/passwd", "root:x:0:0::/root:/bin/sh\n");
    const sagong = `env -u HOME "${process.execPath}" "${user.program}"`;
    const start = `${sagong} start --detach --single --members=1 && ${sagong} stop`;
    expect(await user.runOrThrow(start)).toContain("The cluster runs in the background");
  });

  it("keep another account from the store of a cluster without root", async () => {
    const site = await openMachine();
    const user = await addUser(site);
    const sagong = `"${process.execPath}" "${user.program}"`;
    onTestFinished(async () => void (await user.runOrThrow(`${sagong} stop`)));
    await user.runOrThrow(`${sagong} start --detach --members=1 --nodes=0 --network=pods`);
    await user.runOrThrow(`${sagong} kv put a private`);
    const read = `curl -sS --noproxy '*' http://127.0.0.1:2379/v3/kv/range -d '{"key":"YQ=="}'`;
    const asOther = (line: string): Promise<string> =>
      site.runOrThrow(`setpriv --reuid=54322 --regid=54322 --clear-groups ${line}`);
    expect(await user.runOrThrow(read)).toContain(btoa("private"));
    expect(await asOther(read)).toContain("only from the user who runs the cluster");
    expect(await asOther("curl -sS --noproxy '*' http://127.0.0.1:2379/health")).toContain("true");
  });

  it("show a crashing component at once, and end the start in the background", async () => {
    const machine = await openMachine();
    const crash = 'if (process.argv[2] === "store") throw new Error("the disk is haunted");';
    writeFileSync(`${machine.project}/crash.cjs`, crash);
    const node = `NODE_OPTIONS=--require=./crash.cjs "${process.execPath}" "${SAGONG}"`;
    const said = await machine.runOrThrow(
      `! ${node} start --detach --members=1 --nodes=0 --container-runtime=process 2>&1`,
    );
    expect(said).toMatch(
      /^store-1 ended .* in 0.5 s\n {2}last output: Error: the disk is haunted$/m,
    );
    expect(said).toMatch(
      /^sagong start: Cannot start the cluster: store-1 .* haunted\n.* 3 times/m,
    );
  });

  it("let the doctor try user namespaces without ip, and say so if it cannot try", async () => {
    const user = await addUser(await openMachine());
    const findUsersCheck = async (): Promise<unknown> => {
      const doctor = [process.execPath, user.program, "doctor", "-o", "json"];
      const { findings } = reportOf(await user.run([...doctor, "--registry=127.0.0.1:5000"]));
      return findings.find(({ check }) => check === "user-namespaces");
    };
    await user.replaceFile("/usr/bin/ip", "");
    await user.replaceFile("/etc/subuid", "");
    expect(await findUsersCheck()).toMatchObject({ message: expect.stringContaining("no ids") });
    await user.replaceFile("/usr/bin/unshare", "");
    expect(await findUsersCheck()).toMatchObject({
      level: "skipped",
      message: "The check could not run: this machine has no unshare",
    });
  });

  it("let the doctor report a failed start in a container", async () => {
    const machine = await openMachine();
    const docker = '#!/bin/sh\n[ "$1" != run ] || { echo "no privileges" >&2; exit 1; }\n';
    writeFileSync(`${machine.bin}/docker`, docker, { mode: 0o755 });
    expect((await machine.sagong("start", "--in=docker")).stderr).toContain("no privileges");
    expect(await machine.doctor()).toMatchObject({
      code: 1,
      problems: [{ check: "cluster", fix: "sagong start --in docker" }],
    });
  });
});
