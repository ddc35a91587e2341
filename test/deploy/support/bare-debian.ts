/**
 * The root of a rented server: the smallest Debian with systemd, sshd and sudo. Test servers have
 * no internet, so its apt reads a folder with the packages that Sagong installs. The first use downloads and
 * builds it, which takes a minute or two.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, renameSync } from "node:fs";
import { removeTreeSync } from "@sagong/base/real";
import { run } from "../../support/tools.ts";

const SUITES = { 11: "bullseye", 12: "bookworm", 13: "trixie" } as const;
export type DebianVersion = keyof typeof SUITES;

const CACHE = "/var/cache/sagong-tests";
const BUILD_MS = 900_000;
const OFFERED =
  "attr ca-certificates conntrack containernetworking-plugins iproute2 iptables kmod libatomic1 nftables restic runc ufw wireguard-tools";
/** These units would change the real machine's kernel, or start work at a random time. */
const MASKED =
  "apt-daily.timer apt-daily-upgrade.timer console-getty.service getty.target systemd-binfmt.service systemd-modules-load.service systemd-sysctl.service";

const CUSTOMIZE = `
  apt-get install --yes --quiet --download-only --no-install-recommends ${OFFERED} $(apt-cache pkgnames wireguard-go)
  systemctl --quiet mask ${MASKED}
  : >/etc/machine-id && rm -f /var/lib/dbus/machine-id
  mkdir /usr/share/packages && cd /usr/share/packages && mv /var/cache/apt/archives/*.deb .
  for file in *.deb; do
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' "$file" "$(wc -c <"$file")" "$(sha256sum "$file")"
  done >Packages
  echo 'deb [trusted=yes] file:/usr/share/packages ./' >/etc/apt/offline.list`;

/** Debian 11 relies on the kernel's WireGuard. This machine may lack it, so the root gets its wireguard-go. */
const LEND_WIREGUARD = `cp /usr/bin/wireguard-go root/usr/bin &&
  install -D -t root/usr/lib/lent $(ldd /usr/bin/wireguard-go | grep -o '/[^ ]*') &&
  patchelf --set-interpreter $(cd root && echo /$(ls usr/lib/lent/ld-*)) --set-rpath /usr/lib/lent root/usr/bin/wireguard-go`;

/** Resolves with the folder of the root. Needs root and mmdebstrap. */
export async function buildBareDebian(version: DebianVersion): Promise<string> {
  const sum = createHash("sha256").update(CUSTOMIZE).digest("hex");
  const root = `${CACHE}/debian-${version}-${sum.slice(0, 12)}`;
  if (existsSync(root)) return root;
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(`${CACHE}/building-`);
  // Debian's own images have a merged /usr since version 10, but mmdebstrap only since 12.
  const merge =
    version === 11
      ? `--setup-hook='cd "$1"; for d in bin lib lib64 sbin; do mkdir -p usr/$d; ln -s usr/$d; done'`
      : "";
  const build = `chmod 755 . && mmdebstrap --quiet --variant=apt ${merge} --include=dbus,libpam-systemd,mount,openssh-server,sudo,systemd-sysv \\
      --customize-hook='chroot "$1" sh -ec "$CUSTOMIZE"' ${SUITES[version]} root &&
    mv root/etc/apt/offline.list root/etc/apt/sources.list ${version === 11 ? `&& ${LEND_WIREGUARD}` : ""}`;
  // Mounts of a failed build end with its namespace.
  const command = ["unshare", "--mount", "sh", "-c", build];
  // A test worker has only a loopback interface, so the download uses the network of vitest itself.
  const network = `--net=/proc/${process.env["WORKER_PARENT"] ?? process.pid}/ns/net`;
  const { code, stdout, stderr } = await run("nsenter", [network, ...command], {
    cwd: folder,
    env: { CUSTOMIZE },
    timeoutMs: BUILD_MS,
  });
  if (code === 0 && !existsSync(root)) renameSync(`${folder}/root`, root);
  removeTreeSync(folder);
  if (code !== 0) throw new Error(`Cannot build a Debian root: ${stderr}${stdout}`);
  return root;
}
