// @ts-check
/**
 * A registry on each node's machine, from which the node can pull the test images. The nodes have
 * these images already, but a test with the pull policy `Always` needs a registry that answers.
 * Kubernetes' test programs read the place of their images from `KUBE_TEST_REPO_LIST`.
 */
import { execFile, spawn } from "node:child_process";
import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { realClock } from "@sagong/base/real";
import { ImageStore } from "@sagong/node/images";

const HOST = "localhost:5000";
const FOLDER = "e2e-test-images";
const START_MS = 120_000;

/** Content of the file for `KUBE_TEST_REPO_LIST`. */
export const REPO_LIST = `promoterE2eRegistry: ${HOST}/${FOLDER}\n`;

/**
 * Tags the store's images with their names in this registry, and returns those names.
 * @param {string} store folder of the images
 * @param {readonly string[]} names
 * @returns {Promise<readonly string[]>}
 */
export async function tagForRegistry(store, names) {
  const images = await ImageStore.open(store, realClock());
  const known = new Map((await images.list()).map((image) => [image.name, image.target]));
  const own = [];
  for (const name of names) {
    const [, path] = name.split(`/${FOLDER}/`);
    const target = known.get(name);
    if (path === undefined || target === undefined) continue;
    own.push(`${HOST}/${FOLDER}/${path}`);
    await images.name(own.slice(-1), target);
  }
  return own;
}

/**
 * Starts the registry and uploads the images. The registry ends with its machine.
 * @param {readonly string[]} sagong command of the program on that machine
 * @param {readonly string[]} names
 * @param {string} log file for the registry's messages
 */
export async function startRegistry([program = "", ...words], names, log) {
  const registry = spawn(program, [...words, "registry", `--listen=127.0.0.1:5000`], {
    stdio: ["ignore", "inherit", "pipe"],
  });
  await new Promise((resolve, reject) => {
    const fail = (/** @type {string} */ what) =>
      reject(new Error(`the registry ${what}; see ${log}`));
    setTimeout(fail, START_MS, `did not listen within ${START_MS} ms`).unref();
    registry.once("error", reject);
    registry.once("close", (code, signal) => fail(`ended with ${code ?? signal}`));
    createInterface(registry.stderr).on("line", (line) => {
      appendFileSync(log, `${line}\n`);
      // On a busy machine, the report of a stall may come first.
      if (line.includes("registry is listening")) resolve(undefined);
    });
  });
  // The error of a failed command includes its messages.
  await promisify(execFile)(program, [...words, "image", "push", ...names]);
}
