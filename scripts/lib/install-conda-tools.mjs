// @ts-check
/**
 * Installs the tests' programs from conda-forge in the folder of the first argument. See
 * install-tools.mjs.
 *
 * The folder `installed/` has a file for each finished package. Therefore an interrupted
 * installation is repeated, and a new version in this list is installed.
 */
import { execFileSync, spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";

/**
 * Package → its static programs → their names in the folder of tools.
 * @type {Readonly<Record<string, Readonly<Record<string, string>>>>}
 */
const PROGRAMS = {
  "docker-compose=5.5.1": { "docker-compose": "docker-compose" },
  "kubernetes-client=1.31.4": { kubectl: "kubectl-1.31" },
  "kubernetes-client=1.32.3": { kubectl: "kubectl-1.32" },
  "kubernetes-client=1.33.4": { kubectl: "kubectl-1.33" },
  "kubernetes-client=1.34.3": { kubectl: "kubectl-1.34" },
  "kubernetes-helm=3.19.0": { helm: "helm-3" },
  "kubernetes-helm=4.2.0": { helm: "helm" },
  "kubernetes-server=1.34.3": {
    "kube-apiserver": "kube-apiserver",
    "kube-controller-manager": "kube-controller-manager",
    "kube-scheduler": "kube-scheduler",
  },
  "minio-server=2025.01.20.14.49.07": { minio: "minio" },
  "seaweedfs=4.18": { weed: "weed" },
};

/**
 * Package → the folder of its conda environment, which has the libraries that the program needs.
 * These programs are not on the PATH, so the machine's runc and Node stay the default. Their tests
 * need Linux.
 */
const ENVIRONMENTS = {
  "runc=1.4.1": "recent-runc",
  // Only its licence is used: all tests run on the machine's Node.
  "nodejs=26.10.0": "node-26",
};

const [tools] = process.argv.slice(2);
if (tools === undefined) throw new Error("Expected the folder of tools as argument");
const missing = [
  ...Object.entries(PROGRAMS).map(([name, programs]) => ({
    name,
    files: Object.values(programs),
    install: () => installPrograms(name, programs),
  })),
  ...Object.entries(process.platform === "linux" ? ENVIRONMENTS : {}).map(([name, folder]) => ({
    name,
    files: [folder],
    // runc remembers the absolute path of its libraries.
    install: () => createEnvironment(name, `${realpathSync(tools)}/${folder}`),
  })),
].filter(({ name, files }) =>
  [`installed/${name}`, ...files].some((file) => !existsSync(`${tools}/${file}`)),
);
const names = missing.map(({ name }) => name).join(", ");
if (missing.length > 0 && spawnSync("micromamba", ["--version"]).status !== 0) {
  console.error(
    `Cannot install ${names}: needs micromamba (https://mamba.readthedocs.io); tests that want them are skipped`,
  );
} else if (missing.length > 0) {
  console.log(`Installing ${names} …`);
  mkdirSync(`${tools}/installed`, { recursive: true });
  for (const { name, install } of missing) {
    install();
    writeFileSync(`${tools}/installed/${name}`, "");
  }
}
copyNodeWithLicence();

/**
 * Tests of archives need a Node with its licence, which some installations lack. So they get a copy
 * of this Node, with the licence from conda-forge's package.
 */
function copyNodeWithLicence() {
  const folder = `${tools}/node-with-licence`;
  const [record] = globSync("node-26/conda-meta/nodejs-*.json", { cwd: tools });
  if (record === undefined || existsSync(`${folder}/LICENSE`)) return;
  const unpacked = JSON.parse(readFileSync(`${tools}/${record}`, "utf8")).extracted_package_dir;
  mkdirSync(`${folder}/bin`, { recursive: true });
  copyFileSync(process.execPath, `${folder}/bin/node`);
  copyFileSync(`${unpacked}/info/licenses/LICENSE`, `${folder}/LICENSE`);
}

/**
 * Installs each program with one rename, so that a running test never sees an incomplete file.
 * @param {string} name
 * @param {Readonly<Record<string, string>>} programs
 */
function installPrograms(name, programs) {
  const folder = mkdtempSync(`${tools}/conda-`);
  try {
    createEnvironment(name, folder);
    for (const [program, own] of Object.entries(programs))
      renameSync(`${folder}/bin/${program}`, `${tools}/${own}`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {string} name @param {string} folder */
function createEnvironment(name, folder) {
  rmSync(folder, { recursive: true, force: true });
  const channel = ["--override-channels", "--channel", "conda-forge"];
  const words = ["create", "--yes", "--quiet", "--prefix", folder, ...channel, name];
  execFileSync("micromamba", words, {
    stdio: ["ignore", "ignore", "inherit"],
  });
}
