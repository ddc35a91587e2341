// @ts-check
/**
 * The images that conformance tests run, under the names that their release expects. They are built
 * from programs of Kubernetes' `test/images` and programs of this machine, or pulled from their
 * registries.
 */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { realClock } from "@sagong/base/real";
import { buildImage, hostPlatform, ImageStore } from "@sagong/node/images";
import { writeShellRoot } from "@sagong/node/testing";
import { copyPrograms } from "../../../test/dist/support/debian-images.js";
import { writeSelfSignedCertificate } from "../../../test/dist/support/self-signed.js";
import { root } from "../../lib/prepare.mjs";
import { DEBIAN_PROGRAMS, findProgram } from "./requirements.mjs";

/** @typedef {import("@sagong/node/images").BuildOptions["config"]} Config */

const SITE = "/usr/local/apache2/htdocs";
const SERVE_SITE = { Cmd: ["httpd", "-f", "-p", "80", "-h", SITE] };

/**
 * Image → its configuration. All images have the same files, except for `OWN_FILES` and the shell of
 * busybox.
 * @type {Readonly<Record<string, Config>>}
 */
const IMAGES = {
  agnhost: { Entrypoint: ["/agnhost"], Cmd: ["pause"] },
  busybox: { Cmd: ["sh"] },
  etcd: { Cmd: ["etcd"] },
  // Newer releases use this instead of jessie-dnsutils.
  "glibc-dns-testing": { Cmd: ["sh"] },
  httpd: SERVE_SITE,
  "jessie-dnsutils": { Cmd: ["sh"] },
  kitten: { Entrypoint: ["/agnhost"], Cmd: ["test-webserver"] },
  nautilus: { Entrypoint: ["/agnhost"], Cmd: ["test-webserver"] },
  nginx: SERVE_SITE,
  nonewprivs: { Cmd: ["nnp"] },
  nonroot: { Cmd: ["sh"], User: "1234" },
  pause: { Entrypoint: ["/agnhost", "pause"] },
  "sample-apiserver": { Entrypoint: ["/sample-apiserver"] },
};

/**
 * Image → the files by which tests recognise it.
 * @type {Readonly<Record<string, Readonly<Record<string, string>>>>}
 */
const OWN_FILES = {
  kitten: {
    "data.json": '{"image": "kitten.jpg"}\n',
    "etc/os-release": 'NAME="Alpine Linux"\n',
  },
  nautilus: { "data.json": '{"image": "nautilus.jpg"}\n' },
};

/**
 * Program of Kubernetes → its path in the images and its source package.
 * @type {Readonly<Record<string, { readonly path: string, readonly source: string }>>}
 */
const PROGRAMS = {
  agnhost: { path: "agnhost", source: "test/images/agnhost" },
  nnp: { path: "usr/local/bin/nnp", source: "test/images/nonewprivs" },
  "sample-apiserver": { path: "sample-apiserver", source: "vendor/k8s.io/sample-apiserver" },
};

/**
 * Returns the programs that are missing in a folder, and how to build them; undefined if none is
 * missing.
 * @param {string} folder
 */
export function describeMissingPrograms(folder) {
  const missing = Object.entries(PROGRAMS).filter(([name]) => !existsSync(join(folder, name)));
  if (missing.length === 0) return undefined;
  const commands = missing.map(
    ([name, { source }]) => `  go build -o ${join(folder, name)} k8s.io/kubernetes/${source}`,
  );
  return [`${folder} lacks programs of the test images. In Kubernetes' source:`, ...commands].join(
    "\n",
  );
}

/**
 * Selects the images that conformance tests use from all test images.
 * @param {readonly string[]} names names from `e2e.test --list-images`
 */
export function conformanceImages(names) {
  return names.filter((name) => nameOf(name) in IMAGES && !/authenticated|invalid/.test(name));
}

/**
 * Pulls the images. Returns false if some could not be pulled, after printing their names.
 * @param {string} store folder of the images
 * @param {readonly string[]} names
 */
export function pullImages(store, names) {
  const words = [`${root}packages/cli/bin/sagong.mjs`, "image", "pull", ...names, "--store", store];
  return spawnSync(process.execPath, words, { stdio: "inherit" }).status === 0;
}

/**
 * @param {string} store
 * @param {readonly string[]} names
 * @param {string} programs folder that contains `PROGRAMS`
 */
export async function buildImages(store, names, programs) {
  const images = await ImageStore.open(store, realClock());
  const folder = mkdtempSync(join(tmpdir(), "sagong-conformance-image-"));
  try {
    const files = join(folder, "files");
    await writeFiles(files, programs);
    const { target, name } = await buildImage(images, "conformance/files:1", {
      folder: files,
      config: {},
    });
    const base = await images.openImage(target, hostPlatform(), name);
    for (const one of names) {
      const kind = nameOf(one);
      const own = join(folder, kind);
      mkdirSync(join(own, "bin"), { recursive: true });
      if (kind === "busybox") writeShell(own, programs);
      for (const [path, text] of Object.entries(OWN_FILES[kind] ?? {})) {
        mkdirSync(dirname(join(own, path)), { recursive: true });
        writeFileSync(join(own, path), text);
      }
      await buildImage(images, one, { folder: own, base, config: IMAGES[kind] ?? {} });
      rmSync(own, { recursive: true });
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Adds BusyBox's shell to the image, because a test reads that shell's messages. Debian's BusyBox
 * hides variables such as `data-1` from the programs that it starts, so a BusyBox from another
 * source can be used instead.
 * @param {string} folder @param {string} programs
 */
function writeShell(folder, programs) {
  symlinkSync("busybox", join(folder, "bin/sh"));
  const other = join(programs, "busybox");
  if (existsSync(other)) copyFileSync(other, join(folder, "bin/busybox"));
}

/** @param {string} folder @param {string} programs */
async function writeFiles(folder, programs) {
  writeShellRoot(folder);
  // The shell of BusyBox prefers its built-in nc, which lacks flags that the tests use.
  rmSync(join(folder, "bin/sh"));
  symlinkSync("/usr/bin/dash", join(folder, "bin/sh"));
  copyPrograms(
    folder,
    // BusyBox is already present as the shell and needs no libraries.
    Object.keys(DEBIAN_PROGRAMS).flatMap((name) =>
      name === "busybox" ? [] : (findProgram(name) ?? []),
    ),
  );
  for (const [name, { path }] of Object.entries(PROGRAMS)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    copyFileSync(join(programs, name), join(folder, path));
  }
  // Setuid: the program shows whether a container may gain privileges.
  chmodSync(join(folder, "usr/local/bin/nnp"), 0o4755);
  symlinkSync("agnhost", join(folder, "agnhost-2"));
  symlinkSync("/usr/bin/etcd", join(folder, "usr/local/bin/etcd"));
  await writeSelfSignedCertificate(folder, "localhost", "IP:127.0.0.1");
  mkdirSync(join(folder, SITE), { recursive: true });
  writeFileSync(join(folder, SITE, "index.html"), "<html><body><h1>It works!</h1></body></html>\n");
}

/** @param {string} name `registry.k8s.io/e2e-test-images/agnhost:2.47` → `agnhost` */
function nameOf(name) {
  return basename(name).replace(/:.*/, "");
}
