// @ts-check
/** Writes the benchmark's project: five web servers, each with its own image and published port. */
import { mkdirSync, writeFileSync } from "node:fs";
import { writeShellRoot } from "@sagong/node/testing";

/**
 * @typedef {object} Project
 * @property {string} folder
 * @property {readonly number[]} ports
 * @property {NodeJS.ProcessEnv} env
 */

const SERVICES = ["db", "cache", "api", "worker", "web"];
const FIRST_PORT = 18_080;

/** The shell ends at SIGTERM, so that the time between the starts stays short. */
const DOCKERFILE = `FROM scratch
COPY root /
COPY site /site
ENV PATH=/bin
CMD ["sh", "-c", "trap exit TERM; httpd -f -p 80 -h /site & wait"]
`;

const STORAGE =
  '[storage]\ndriver = "overlay"\ngraphroot = "/var/lib/graph"\nrunroot = "/run/graph"\n';
/** Podman's default limits are above those that some machines allow. */
const CONTAINERS = `[containers]
log_driver = "k8s-file"
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[network]
network_config_dir = "/var/lib/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
`;

/** @param {string} base @returns {Project} */
export function writeProject(base) {
  const folder = `${base}/shop`;
  const lines = SERVICES.map((name, at) => {
    writeShellRoot(`${folder}/${name}/root`);
    mkdirSync(`${folder}/${name}/site`);
    writeFileSync(`${folder}/${name}/site/index.html`, name);
    writeFileSync(`${folder}/${name}/Dockerfile`, DOCKERFILE);
    const order = name === "api" || name === "worker" ? ", depends_on: [db, cache]" : "";
    return `  ${name}: { build: ${name}, ports: ["${FIRST_PORT + at}:80"]${order} }\n`;
  });
  writeFileSync(`${folder}/compose.yaml`, `services:\n${lines.join("")}`);
  writeFileSync(`${base}/storage.conf`, STORAGE);
  writeFileSync(`${base}/containers.conf`, CONTAINERS);
  mkdirSync("/var/lib/networks");
  // If this npm variable were set, a background cluster would stop when its command exits.
  const { npm_command: _npm, ...shell } = process.env;
  const env = {
    ...shell,
    HOME: base,
    NO_COLOR: "1",
    CONTAINERS_STORAGE_CONF: `${base}/storage.conf`,
    CONTAINERS_CONF: `${base}/containers.conf`,
  };
  return { folder, ports: SERVICES.map((_name, at) => FIRST_PORT + at), env };
}
