// @ts-check
/** Makes the images that kubeadm would pull, from programs on this machine. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, createWriteStream, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { pipeline } from "node:stream/promises";
import { realClock } from "@sagong/base/real";
import { buildImage, ImageStore, saveArchive } from "@sagong/node/images";
import { PAUSE_IMAGE } from "./kubeadm-machine.mjs";

export const REPOSITORY = "localhost/kubernetes";
const CONTROL_PLANE = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
/** Before an upgrade, kubeadm runs the pause image with `-v` as a Job. */
const PAUSE = '#!/usr/bin/busybox sh\n[ "$1" = -v ] || exec busybox sleep inf\n';

/**
 * Writes one archive with all images. Resolves with the name of etcd's.
 * @param {{ path: string, etcd: string, releases: readonly string[] }} options `etcd` and `releases` are folders of programs.
 */
export async function writeKubeadmImages({ path, etcd, releases }) {
  const store = await ImageStore.open(`${path}.store`, realClock());
  /** @param {string} name @param {readonly string[]} programs @param {string[]} [Entrypoint] */
  const build = (name, programs, Entrypoint = []) => {
    const folder = `${path}.files/${name}`;
    for (const program of programs) {
      cpSync(program, `${folder}/usr/bin/${basename(program)}`, { dereference: true });
      // ldd fails for a static program. Go's may still need the loader, which it lists for the shell.
      const linked = spawnSync("ldd", [program, "/bin/sh"], { encoding: "utf8" }).stdout;
      for (const library of linked.match(/\/\S+(?= \(0x)/g) ?? [])
        cpSync(library, `${folder}${library}`, { dereference: true });
    }
    return buildImage(store, name, { folder, config: { Entrypoint } });
  };
  writeFileSync(`${path}.pause`, PAUSE, { mode: 0o755 });
  const pausePrograms = ["/usr/bin/busybox", `${path}.pause`];
  const pause = await build(PAUSE_IMAGE, pausePrograms, [`${basename(path)}.pause`]);
  const etcdImage = await build(`${REPOSITORY}/etcd:${readVersion(`${etcd}/etcd`)}-0`, [
    `${etcd}/etcd`,
  ]);
  const images = new Map([pause, etcdImage].map((image) => [image.name, image]));
  for (const release of releases) {
    const version = `v${readVersion(`${release}/kubelet`)}`;
    const flags = [`--kubernetes-version=${version}`, `--image-repository=${REPOSITORY}`];
    const list = execFileSync(`${release}/kubeadm`, ["config", "images", "list", ...flags], {
      stdio: "pipe",
    });
    const pauseName = /\S+\/pause:\S+/.exec(String(list))?.[0] ?? PAUSE_IMAGE;
    images.set(pauseName, { ...pause, name: pauseName });
    const parts = CONTROL_PLANE.map((program) =>
      build(`${REPOSITORY}/${program}:${version}`, [`${release}/${program}`]),
    );
    for (const image of await Promise.all(parts)) images.set(image.name, image);
  }
  await pipeline(saveArchive(store, [...images.values()]), createWriteStream(path));
  return etcdImage.name;
}

/** @param {string} program */
export function readVersion(program) {
  return /\d+\.\d+\.\d+/.exec(execFileSync(program, ["--version"], { encoding: "utf8" }))?.[0];
}
