// @ts-check
/** Writes the layers of the test images, from programs of Kubernetes and of this machine. */
import { execFileSync, spawnSync } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { writeShellRoot } from "@sagong/node/testing";
import { copyPrograms, writeNginxFiles } from "../../../test/support/debian-images.ts";
import { writeSelfSignedCertificate } from "../../../test/support/self-signed.ts";
import { findProgram } from "./requirements.mjs";

/**
 * Writes files into `folder`. `programs` is the folder of the programs that the user has built.
 * @typedef {(folder: string, programs: string) => void | Promise<void>} Layer
 */

export const HTTPD_SITE = "/usr/local/apache2/htdocs";

/** Like Kubernetes' `pause`, it ignores its arguments and ends as soon as it is asked to. */
const PAUSE = `#!/bin/sh
trap 'exit 0' TERM INT
while :; do
  sleep 1000000 &
  wait
done
`;

/**
 * BusyBox, which every image contains. The one in `programs` is preferred to Debian's: see README.md.
 * @type {Layer}
 */
export function shell(folder, programs) {
  writeShellRoot(folder);
  for (const name of ["root", "mnt", "run", "var", "usr/bin"]) {
    mkdirSync(join(folder, name), { recursive: true });
  }
  symlinkSync("../run", join(folder, "var/run"));
  symlinkSync("/bin/busybox", join(folder, "usr/bin/env"));
  appendFileSync(join(folder, "etc/passwd"), "nobody:x:65534:65534:nobody:/home:/bin/false\n");
  appendFileSync(join(folder, "etc/group"), "nobody:x:65534:\n");
  if (!hasOwnBusybox(programs)) return;
  const busybox = join(programs, "busybox");
  copyFileSync(busybox, join(folder, "bin/busybox"));
  copyLibraries(folder, busybox);
  for (const name of execFileSync(busybox, ["--list"], { encoding: "utf8" }).trim().split("\n")) {
    rmSync(join(folder, "bin", name), { force: true });
    symlinkSync("busybox", join(folder, "bin", name));
  }
}

/** @type {Layer} */
export function pause(folder) {
  writeFileSync(join(folder, "pause"), PAUSE, { mode: 0o755 });
}

/**
 * The programs that tests call in `agnhost` and in the images for DNS.
 * @type {Layer}
 */
export function tools(folder, programs) {
  const network = ["curl", "dig", "getent", "ip", "nc", "nslookup", "ss"];
  debian("bash", "dash", "findmnt", "nsenter", "unshare", ...network)(folder, programs);
  mkdirSync(join(folder, "bin"), { recursive: true });
  if (!existsSync(join(folder, "bin/bash"))) symlinkSync("/usr/bin/bash", join(folder, "bin/bash"));
  // The shell of Debian's BusyBox prefers its built-in nc, which lacks flags that the tests use.
  if (!hasOwnBusybox(programs)) symlinkSync("/usr/bin/dash", join(folder, "bin/sh"));
}

/** @type {Layer} */
export async function agnhost(folder, programs) {
  copyFileSync(join(programs, "agnhost"), join(folder, "agnhost"));
  symlinkSync("agnhost", join(folder, "agnhost-2"));
  mkdirSync(join(folder, "uploads"));
  await writeSelfSignedCertificate(folder, "localhost", "IP:127.0.0.1");
  // Tests run the servers as other users than root, too.
  chmodSync(join(folder, "localhost.key"), 0o644);
  const user = "user-defined-in-image";
  texts({
    "etc/passwd": `root:x:0:0:root:/root:/bin/sh
nobody:x:65534:65534:nobody:/:/bin/false
${user}:x:1000:1000::/home/${user}:/bin/sh
`,
    "etc/group": `root:x:0:
nobody:x:65534:
${user}:x:1000:
group-defined-in-image:x:50000:${user}
`,
    // The real image is based on Alpine, and tests recognise it by that.
    "etc/os-release": 'NAME="Alpine Linux"\n',
  })(folder, programs);
}

/** @type {Layer} */
export function nginx(folder, programs) {
  writeNginxFiles(folder);
  texts({ "usr/share/nginx/html/index.html": "<h1>Welcome to nginx!</h1>\n" })(folder, programs);
}

/** @type {Layer} */
export function etcd(folder, programs) {
  debian("etcd")(folder, programs);
  mkdirSync(join(folder, "usr/local/bin"), { recursive: true });
  const path = join(folder, "usr/local/bin/etcd");
  if (!existsSync(path)) symlinkSync(findProgram("etcd") ?? "", path);
}

/**
 * A layer with programs of this machine and their libraries.
 * @param {...string} names
 * @returns {(folder: string, programs: string) => void}
 */
export function debian(...names) {
  return (folder) => {
    copyPrograms(
      folder,
      names.flatMap((name) => findProgram(name) ?? []),
    );
  };
}

/**
 * A layer with one program of Kubernetes.
 * @param {string} name @param {string} path @param {number} mode
 * @returns {Layer}
 */
export function built(name, path = name, mode = 0o755) {
  return (folder, programs) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    copyFileSync(join(programs, name), join(folder, path));
    chmodSync(join(folder, path), mode);
  };
}

/**
 * A layer with text files.
 * @param {Readonly<Record<string, string>>} files path → content
 * @returns {(folder: string, programs: string) => void}
 */
export function texts(files) {
  return (folder) => {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
  };
}

/** @param {string} programs */
function hasOwnBusybox(programs) {
  return existsSync(join(programs, "busybox"));
}

/** @param {string} folder @param {string} program may be static, and then has no libraries */
function copyLibraries(folder, program) {
  const { stdout } = spawnSync("ldd", [program], { encoding: "utf8" });
  for (const path of stdout.match(/\/\S+(?= \(0x)/g) ?? []) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    copyFileSync(path, join(folder, path));
  }
}

/**
 * Only one test runs CoreDNS, so the program is optional.
 * @type {Layer}
 */
export async function coreDns(folder, programs) {
  if (existsSync(join(programs, "coredns"))) await built("coredns")(folder, programs);
}
