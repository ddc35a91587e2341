/** Boots the virtual machine for one run. It has no network device, and its disks stay unchanged. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { repositoryRoot } from "../../support/repository-root.ts";
import { KIT, PASSED, type RunName } from "./guest-names.ts";

const MEMORY_MIB = 3_072;
const KIT_DISK_SIZE = "2G";
/**
 * Kernel settings that save an emulator much work. Without address randomization, the emulator
 * translates Node's code once instead of once per process.
 */
const QUICKER =
  "norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests systemd.condition-needs-update=no";

export interface BootOptions {
  /** The folder from `buildImage()`. */
  readonly image: string;
  readonly kitDisk: string;
  /** Time limit of the run. */
  readonly minutes: number;
}

/** Adds the tests to the kit, and writes all of it to the file `disk`. */
export function writeKitDisk(kit: string, disk: string): void {
  for (const name of ["matrix", "support"])
    cpSync(`${repositoryRoot()}/test/${name}`, `${kit}/tests/${name}`, { recursive: true });
  writeFileSync(`${kit}/tests/package.json`, '{ "type": "module" }\n');
  writeFileSync(`${kit}/run`, `exec ${KIT}/bin/node ${KIT}/tests/matrix/vm/guest.ts\n`);
  execFileSync("mke2fs", ["-q", "-t", "ext4", "-d", kit, disk, KIT_DISK_SIZE]);
}

/** Prints the machine's console. Returns whether the run has passed. */
export async function boot(
  name: RunName,
  { image, kitDisk, minutes }: BootOptions,
): Promise<boolean> {
  const kernelWords = `root=/dev/vda rw console=ttyS0 quiet panic=-1 ${QUICKER} systemd.setenv=MATRIX_RUN=${name}`;
  const system = { kernel: `${image}/kernel`, initrd: `${image}/initrd`, append: kernelWords };
  const words = [
    ...qemuCpuFlags(),
    ...`-m ${MEMORY_MIB} -nodefaults -nic none -display none -serial stdio -no-reboot`.split(" "),
    ...Object.entries(system).flatMap(([name, value]) => [`-${name}`, value]),
    ...[`${image}/disk`, kitDisk].flatMap((file) => [
      "-drive",
      `file=${file},format=raw,if=virtio,snapshot=on`,
    ]),
  ];
  const qemu = spawn("unshare", ["--net", "qemu-system-x86_64", ...words], {
    stdio: ["ignore", "pipe", "inherit"],
    timeout: Math.ceil(minutes * 60_000),
  });
  const ended = once(qemu, "close");
  let hasPassed = false;
  for await (const line of createInterface({ input: qemu.stdout })) {
    console.log(line);
    hasPassed ||= line.endsWith(PASSED);
  }
  await ended;
  if (qemu.killed)
    console.log(`The virtual machine did not end within ${minutes} minutes; raise --minutes.`);
  return hasPassed;
}

/**
 * Some virtual machines have /dev/kvm although their processor lacks virtualization support, and a
 * guest hangs there. Emulation is tens of times slower. With `-icount`, the guest's clock counts
 * instructions, so the timeouts of a cluster still fit.
 */
function qemuCpuFlags(): readonly string[] {
  const hasKvm =
    existsSync("/dev/kvm") && /\b(?:vmx|svm)\b/.test(readFileSync("/proc/cpuinfo", "utf8"));
  return (hasKvm ? "-accel kvm -cpu host" : "-accel tcg -cpu Nehalem -icount shift=0").split(" ");
}
