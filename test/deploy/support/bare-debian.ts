/**
 * The root of a rented server: the smallest Debian with sshd and sudo. Test servers have no internet,
 * so its apt reads a folder with the packages that Sagong installs. The first use downloads and
 * builds it, which takes a minute or two.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { run } from "../../support/tools.js";

const CACHE = "/var/cache/sagong-tests";
const BUILD_MS = 900_000;
const OFFERED =
  "attr ca-certificates conntrack containernetworking-plugins iproute2 iptables kmod nftables restic runc";

const CUSTOMIZE = `
  apt-get install --yes --quiet --download-only --no-install-recommends ${OFFERED}
  mkdir /usr/share/packages && cd /usr/share/packages && mv /var/cache/apt/archives/*.deb .
  for file in *.deb; do
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' "$file" "$(wc -c <"$file")" "$(sha256sum "$file")"
  done >Packages
  echo 'deb [trusted=yes] file:/usr/share/packages ./' >/etc/apt/offline.list`;

/** Resolves with the folder of the root. Needs root and mmdebstrap. */
export async function buildBareDebian(): Promise<string> {
  const sum = createHash("sha256").update(CUSTOMIZE).digest("hex");
  const root = `${CACHE}/debian-${sum.slice(0, 12)}`;
  if (existsSync(root)) return root;
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(`${CACHE}/building-`);
  const build = `chmod 755 . && mmdebstrap --quiet --variant=apt --include=mount,openssh-server,sudo \\
      --customize-hook='chroot "$1" sh -ec "$CUSTOMIZE"' bookworm root &&
    mv root/etc/apt/offline.list root/etc/apt/sources.list`;
  // Mounts of a failed build end with its namespace.
  const { code, stdout, stderr } = await run("unshare", ["--mount", "sh", "-c", build], {
    cwd: folder,
    env: { CUSTOMIZE },
    timeoutMs: BUILD_MS,
  });
  if (code === 0 && !existsSync(root)) renameSync(`${folder}/root`, root);
  rmSync(folder, { recursive: true });
  if (code !== 0) throw new Error(`Cannot build a Debian root: ${stderr}${stdout}`);
  return root;
}
