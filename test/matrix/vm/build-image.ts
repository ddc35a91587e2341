/** Builds the disk of the virtual machine from Debian's packages, and keeps it for later runs. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { repositoryRoot } from "../../support/repository-root.ts";
import { KIT, USER } from "./guest-names.ts";

const SUITE = "bookworm";
const PACKAGES = [
  // A server as Debian installs it.
  "linux-image-amd64 initramfs-tools systemd systemd-sysv systemd-resolved udev kmod apparmor",
  "dbus dbus-user-session libpam-systemd ca-certificates procps",
  // The packages that the docs ask a user to install.
  "runc attr iproute2 iptables nftables conntrack containernetworking-plugins uidmap passt",
  "slirp4netns wireguard-tools",
  // Tools of the tests.
  "busybox-static curl e2fsprogs openssl vde-switch vde-wirefilter",
].flatMap((names) => names.split(" "));

/** Files that must exist before the packages are installed. */
const FILES = {
  // The initramfs has only the disk drivers. All other modules load on demand.
  "etc/initramfs-tools/conf.d/small": "MODULES=list\nCOMPRESS=gzip\n",
  "usr/share/initramfs-tools/modules.d/disk": "virtio_pci\nvirtio_blk\next4\ncrc32c\n",
  "etc/fstab": `/dev/vda / ext4 defaults 0 0\n/dev/vdb ${KIT} ext4 defaults 0 0\n`,
  "etc/systemd/system/matrix.service": `[Unit]
After=multi-user.target
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate

[Service]
ExecStart=/bin/sh ${KIT}/run
StandardOutput=tty
TTYPath=/dev/ttyS0

[Install]
WantedBy=multi-user.target
`,
};

/** Runs in the new system. Timers and terminals would start processes that look like leftovers. */
const CUSTOMIZE = `
  useradd --create-home ${USER}
  echo debian >/etc/hostname
  printf '127.0.0.1 localhost\\n127.0.1.1 debian\\n' >/etc/hosts
  ln -sf ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
  systemctl enable matrix.service
  systemctl mask timers.target getty.target serial-getty@.service e2scrub_reap.service`;

const DISK_SIZE = "4G";

/** Returns the folder with the files `disk`, `kernel` and `initrd`. Only this step uses the network. */
export function buildImage(): string {
  const recipe = JSON.stringify([SUITE, PACKAGES, FILES, CUSTOMIZE, DISK_SIZE]);
  const hash = createHash("sha256").update(recipe).digest("hex").slice(0, 12);
  const image = `${repositoryRoot()}/.tools/vm/${hash}`;
  if (existsSync(image)) return image;
  console.log(`Building the virtual machine in ${image} …`);
  mkdirSync(dirname(image), { recursive: true });
  const folder = mkdtempSync(`${dirname(image)}/building-`);
  try {
    for (const [path, text] of Object.entries(FILES)) {
      mkdirSync(dirname(`${folder}/files/${path}`), { recursive: true });
      writeFileSync(`${folder}/files/${path}`, text);
    }
    // An interrupted build's mounts disappear with their namespace, before the folder is removed.
    execFileSync("unshare", ["--mount", "sh", "-ec", BUILD], {
      cwd: folder,
      env: { ...process.env, CUSTOMIZE },
      stdio: ["ignore", "ignore", "inherit"],
    });
    renameSync(`${folder}/image`, image);
    return image;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const BUILD = `
  mmdebstrap --quiet --variant=apt --include=${PACKAGES.join(",")} \\
    --essential-hook='sync-in files /' --customize-hook='chroot "$1" sh -ec "$CUSTOMIZE"' ${SUITE} root
  mkdir image
  cp root/boot/vmlinuz-* image/kernel
  cp root/boot/initrd.img-* image/initrd
  mke2fs -q -t ext4 -d root image/disk ${DISK_SIZE}`;
