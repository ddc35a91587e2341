/** `sagong doctor` on machines that are broken on purpose, each in namespaces of its own. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { openPki } from "@sagong/client/pki";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  DoctorMachine,
  OWN_ADDRESS,
  type Report,
  reportOf,
  SILENT_ADDRESS,
} from "../support/doctor-machine.ts";
import { hasMachines } from "../support/machines.ts";
import { OrdinaryUser } from "../support/ordinary-user.ts";
import { writeSelfSignedCertificate } from "../support/self-signed.ts";

interface BrokenMachine {
  readonly title: string;
  /** The script or function that breaks the machine. */
  readonly harm: string | ((machine: DoctorMachine) => Promise<unknown>);
  readonly flags?: readonly string[];
  readonly check: string;
  readonly cause: RegExp;
  /**
   * The expected advice, for a fix that the test cannot run because it needs a package manager, a
   * person or the real clock.
   */
  readonly advice?: RegExp;
}

/** Skips the container check, which takes the most time. */
const QUICK = ["--container-runtime=process"];
const REGISTRY = `${OWN_ADDRESS}:5000`;
const HIDE_RUNC =
  'for one in /usr/sbin/runc /usr/bin/runc /usr/local/*bin/runc /usr/bin/crun; do [ ! -e "$one" ] || mount --bind /dev/null "$one"; done';
const DAY_MS = 86_400_000;

const MACHINES: readonly BrokenMachine[] = [
  {
    title: "no runc",
    harm: HIDE_RUNC,
    flags: ["--container-runtime=oci"],
    check: "runtime",
    cause: /runc is not installed/,
    advice: /install runc$/,
  },
  {
    title: "a runc that reports its version, but starts nothing",
    harm: ({ bin }) => {
      const script =
        '#!/bin/sh\n[ "$1" = --version ] && exec echo runc version 9.9\necho "bad magic" >&2; exit 1\n';
      return Promise.resolve(writeFileSync(join(bin, "runc"), script, { mode: 0o755 }));
    },
    check: "runtime",
    cause: /^runc 9\.9 .*bad magic/,
  },
  {
    title: "a data folder on another overlay",
    harm: "mount -t tmpfs lib /var/lib; mkdir /etc/project",
    flags: ["--data-dir=/etc/project"],
    check: "overlayfs",
    cause: /file system of \/etc\/project cannot hold/,
  },
  {
    title: "read-only control groups",
    harm: "for one in $(findmnt -rno TARGET -t cgroup,cgroup2); do mount -o remount,bind,ro $one; done",
    check: "control-groups",
    cause: /mounted read-only/,
  },
  {
    title: "no CNI plug-ins",
    harm: "for one in /opt/cni/bin /usr/lib/cni /usr/libexec/cni; do [ ! -d $one ] || mount -t tmpfs none $one; done",
    flags: [...QUICK, "--network=pods"],
    check: "pod-network",
    cause: /has no CNI plug-ins/,
    advice: /install containernetworking-plugins$/,
  },
  {
    title: "a firewall whose forward chain drops packets",
    harm: "nft 'table inet filter { chain forward { type filter hook forward priority 0; policy drop; }; }'",
    flags: QUICK,
    check: "firewall",
    cause: /"inet filter forward" has the policy drop/,
  },
  {
    title: "a dead name server",
    harm: `echo nameserver ${SILENT_ADDRESS} >/etc/resolv.conf`,
    flags: QUICK,
    check: "dns",
    cause: /No name server .* 198\.51\.100\.53/,
    advice: /\/etc\/resolv\.conf$/,
  },
  {
    title: "a port in use",
    harm: (machine) =>
      machine.serve('require("net").createServer().listen(6443, () => console.log("up"))'),
    flags: QUICK,
    check: "ports",
    cause: /6443 for the API server/,
  },
  {
    title: "a clock behind the certificates",
    harm: ({ project }) =>
      openPki(join(project, ".sagong/pki"), { clock: new VirtualClock(Date.now() + 14 * DAY_MS) }),
    flags: QUICK,
    check: "clock",
    cause: /is behind the start of the certificate/,
    advice: /^timedatectl set-ntp true$/,
  },
  {
    title: "a full disk",
    harm: "mkdir .sagong; mount -t tmpfs -o size=1m small .sagong; head -c 1M /dev/zero >.sagong/large",
    flags: QUICK,
    check: "disk",
    cause: /is full \(0 MiB free\)/,
    advice: /^du -x /,
  },
  {
    title: "an unreachable registry",
    harm: "true",
    flags: [...QUICK, `--registry=${REGISTRY}`],
    check: "registries",
    cause: /ECONNREFUSED/,
    advice: /--registry-mirror/,
  },
  {
    title: "a registry whose authority is unknown",
    harm: async (machine) => {
      const { cert, key } = await writeSelfSignedCertificate(
        machine.project,
        "authority",
        `IP:${OWN_ADDRESS}`,
      );
      await machine.runOrThrow(
        "mount -t tmpfs own /usr/local/share/ca-certificates; rm -rf /etc/ca-certificates/update.d/*",
      );
      await machine.serve(`const read = require("fs").readFileSync;
        require("https").createServer({ cert: read("${cert}"), key: read("${key}") }, (_, out) => out.end("{}"))
          .listen(5000, () => console.log("up"))`);
    },
    flags: [...QUICK, `--registry=${REGISTRY}`],
    check: "registries",
    cause: /does not trust the registry's authority/,
  },
];

async function withMachine(test: (machine: DoctorMachine) => Promise<void>): Promise<void> {
  const machine = await DoctorMachine.open();
  await test(machine).finally(() => machine.close());
}

describe.skipIf(!hasMachines())("sagong doctor", () => {
  it("finds no problem behind Docker's firewall, and changes nothing", () =>
    withMachine(async (machine) => {
      await machine.runOrThrow("iptables -P FORWARD DROP");
      // The machine has copies of volume mounts from other tests' pods, and those pods may end at
      // any time.
      const mounts = "grep -v '/pods/.*/volume' /proc/mounts";
      const state = (): Promise<string> =>
        machine.runOrThrow(`iptables -S; ip -o -4 address; ${mounts}; ls -A . ..`);
      const before = await state();
      const { code, stdout } = await machine.sagong("doctor");
      expect(stdout).toMatch(/^ok +runtime +runc .* starts a container$/m);
      expect(stdout).toMatch(
        /^ok +firewall +The iptables chain FORWARD has the policy drop. A node adds/m,
      );
      expect(stdout).toMatch(
        /^warning +registries +No image can be pulled from docker.io.*\n +Fix: /m,
      );
      expect([code, await state()]).toEqual([0, before]);
    }));

  it.each(MACHINES)(
    "names the cause on a machine with $title",
    ({ harm, flags = [], check, cause, advice }) =>
      withMachine(async (machine) => {
        await (typeof harm === "string" ? machine.runOrThrow(harm) : harm(machine));
        const { code, problems } = await machine.doctor(...flags);
        const fix = expect.stringMatching(advice ?? /./);
        expect({ code, problems }).toEqual({
          code: 1,
          problems: [{ check, level: "problem", message: expect.stringMatching(cause), fix }],
        });
        if (advice) return;
        // The doctor takes the flags of `sagong start`.
        const [first, second, ...more] = problems[0]?.fix?.split(" ") ?? [];
        const isStart = first === "sagong" && second === "start";
        if (!isStart) await machine.runOrThrow(problems[0]?.fix ?? "");
        const after = await machine.doctor(...flags, ...(isStart ? more : []));
        expect(after).toMatchObject({ code: 0, problems: [] });
        expect(after.findings).toContainEqual(expect.objectContaining({ check, level: "ok" }));
      }),
  );

  it("reports forbidden user namespaces to a non-root user, and lists skipped checks", () =>
    withMachine(async ({ machine }) => {
      const user = await OrdinaryUser.add(machine);
      onTestFinished(() => user.remove());
      // The limit is a setting of each user namespace, so the real machine keeps its own.
      const holder = spawn("unshare", ["--user", "sh", "-c", "echo up; exec cat"]);
      onTestFinished(() => void holder.stdin.end());
      await once(holder.stdout, "data");
      for (const map of ["uid_map", "gid_map"])
        writeFileSync(`/proc/${holder.pid}/${map}`, "0 0 1000000");
      const inside = ["nsenter", `--user=/proc/${holder.pid}/ns/user`];
      const asUser = user.prefix().slice(machine.prefix.length);
      const doctor = async (): Promise<Report> =>
        reportOf(
          await machine.run([
            ...inside,
            ...asUser,
            process.execPath,
            user.program,
            "doctor",
            "--network=pods",
            "--output=json",
          ]),
        );
      await machine.runOrThrow(`${inside.join(" ")} sysctl -w user.max_user_namespaces=0`);
      const { problems, findings } = await doctor();
      const fix = "sudo sysctl -w user.max_user_namespaces=15000";
      expect(problems).toMatchObject([{ check: "user-namespaces", fix }]);
      expect(findings).toContainEqual(
        expect.objectContaining({ check: "firewall", level: "skipped" }),
      );
      await machine.runOrThrow(fix.replace("sudo", inside.join(" ")));
      const after = await doctor();
      expect(after.problems).toEqual([]);
      expect(after.findings[0]).toMatchObject({ check: "runtime", level: "ok" });
      expect(readdirSync(user.home)).toEqual([]);
    }));

  it("checks a cluster in a container through its API", () =>
    withMachine(async (machine) => {
      const record = { engine: "docker", name: "sagong-a", wasReady: true };
      const listContainers = (names: string): void =>
        writeFileSync(join(machine.bin, "docker"), `#!/bin/sh\necho ${names}\n`, { mode: 0o755 });
      const inner = "--data-dir=inner";
      const flags = ["--detach", "--single", "--members=1", "--network=host", ...QUICK];
      try {
        expect(await machine.sagong("start", inner, ...flags)).toMatchObject({ code: 0 });
        await machine.runOrThrow("mkdir .sagong && cp inner/kubeconfig .sagong");
        writeFileSync(join(machine.project, ".sagong/container.json"), JSON.stringify(record));
        listContainers(record.name);
        const { code, findings } = await machine.doctor();
        expect(findings).toContainEqual(expect.objectContaining({ check: "cluster", level: "ok" }));
        expect(code).toBe(0);
      } finally {
        await machine.sagong("stop", inner);
      }
      expect(await machine.doctor()).toMatchObject({ code: 1, problems: [{ check: "cluster" }] });
      listContainers("");
      expect(await machine.doctor()).toMatchObject({ code: 0, findings: [{ level: "skipped" }] });
    }));

  it("runs after a failed start, without contacting another machine", () =>
    withMachine(async (machine) => {
      await machine.runOrThrow(`${HIDE_RUNC}
        echo nameserver ${SILENT_ADDRESS} >/etc/resolv.conf
        nft 'table inet watch { chain out { type filter hook output priority 0; meta l4proto { tcp, udp } counter; }; }'`);
      const { code, stderr } = await machine.sagong("start", "--container-runtime=oci");
      expect(stderr).toMatch(
        /^sagong start: .*\nThese problems .*\nproblem +runtime +runc is not installed.*\n +Fix: .*\n$/,
      );
      expect([code, await machine.runOrThrow("nft list table inet watch; ls -A")]).toEqual([
        1,
        expect.stringMatching(/packets 0 [^]*\}$/),
      ]);
    }));
});
