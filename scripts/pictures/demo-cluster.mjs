// @ts-check
/** A cluster with real containers, three apps and two incidents, in a network of its own. */
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { writeShellRoot } from "../../packages/node/src/agent/runtime/oci/testing/shell-image.ts";
import { LocalCluster } from "../../test/support/local-cluster.ts";
import { Machine } from "../../test/support/machines.ts";
import { SAGONG } from "../../test/support/sagong-program.ts";
import { docs, DOMAINS, IMAGES, PROGRAMS, search, shop } from "./apps.mjs";

const ADDRESS = "10.10.0.1";
const OPTIONS = ["--nodes=3", "--network=pods", "--container-runtime=oci"];
const COMMAND_LIMIT_MS = 600_000;

export class DemoCluster {
  folder = mkdtempSync(`${tmpdir()}/sagong-pictures-`);
  #cluster;
  machine;

  /** @param {Machine} machine */
  constructor(machine) {
    this.machine = machine;
    const [prefix = "", ...words] = machine.prefix;
    this.#cluster = new LocalCluster(0, [...OPTIONS, `--advertise-address=${ADDRESS}`], {
      command: [prefix, ...words, process.execPath, SAGONG],
      cwd: process.cwd(),
      env: {},
      isGroup: false,
    });
  }

  static async open() {
    return new DemoCluster(await Machine.open("pictures"));
  }

  get kubeconfig() {
    return this.#cluster.kubeconfig;
  }

  /** Starts the cluster, and releases the apps. */
  async start() {
    await this.shell("ip link add eth0 type bridge && ip link set eth0 up");
    await this.shell(`ip address add ${ADDRESS}/24 dev eth0 && ip route add default dev eth0`);
    await this.shell("mount -t tmpfs tmpfs /var/lib");
    await this.#buildImages();
    await this.#cluster.start();
    const names = DOMAINS.map((domain) => `DNS:${domain}`).join(",");
    const subject = `-subj /CN=example.com -addext subjectAltName=${names}`;
    await this.shell(`openssl req -x509 -nodes -days 80 ${subject} -keyout tls.key -out tls.crt`);
    for (const project of ["shop", "docs", "search"]) {
      await this.shell(`sagong create namespace ${project}`);
      await this.shell(`sagong create secret tls tls -n ${project} --cert=tls.crt --key=tls.key`);
    }
    const settings = "--from-literal=DATABASE_HOST=db --from-literal=CURRENCY=EUR";
    await this.shell(`sagong create configmap settings -n shop ${settings}`);
    await Promise.all([
      this.#release("shop", shop("shop/api:2.4.0")),
      this.#release("docs", docs()),
      this.#release("search", search()),
    ]);
    await this.#release("shop", shop("shop/api:2.4.1"));
  }

  /** One mistake crashes pods. The other one leaves all pods ready. */
  async plantIncidents() {
    const settings = JSON.stringify({ data: { DATABASE_HOST: "db-primary" } });
    const selector = JSON.stringify({ spec: { selector: { app: "sight" } } });
    await this.#kubectl("ci-pipeline", `scale -n search deployment/query --replicas=2`);
    await this.#kubectl("ci-pipeline", `patch -n docs service/site -p '${selector}'`);
    await this.#kubectl("ci-pipeline", `patch -n shop configmap/settings -p '${settings}'`);
    await this.#kubectl("ci-pipeline", "delete -n shop pods -l app=api");
    const restarts = "jsonpath={.status.containerStatuses[0].restartCount}=2";
    await this.#kubectl(
      "ci-pipeline",
      `wait -n shop pods -l app=api --for='${restarts}' --timeout=5m`,
    );
  }

  /** Runs a command line in the cluster's network, where `sagong` is this clone's program. @param {string} line */
  shell(line) {
    const sagong = `sagong() { '${process.execPath}' '${SAGONG}' "$@"; }`;
    return this.machine.runOrThrow(`${sagong}; cd '${this.folder}' && ${line}`, {
      env: { KUBECONFIG: this.kubeconfig, USER: "ci-pipeline" },
      timeoutMs: COMMAND_LIMIT_MS,
    });
  }

  async stop() {
    await this.#cluster.stop();
    await this.machine.close();
    const { removeTreeSync } = await import("@sagong/base/real");
    removeTreeSync(this.folder);
  }

  async #buildImages() {
    const root = `${this.folder}/root`;
    writeShellRoot(root);
    for (const [name, text] of Object.entries(PROGRAMS)) {
      writeFileSync(`${root}/bin/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    }
    for (const image of IMAGES) {
      await this.shell(`sagong image build-from-folder root ${image} --label name=${image}`);
    }
  }

  /** @param {string} project @param {readonly object[]} objects */
  async #release(project, objects) {
    mkdirSync(`${this.folder}/${project}`, { recursive: true });
    const text = objects.map((one) => JSON.stringify(one)).join("\n---\n");
    writeFileSync(`${this.folder}/${project}/app.yaml`, text);
    await this.shell(`cd ${project} && sagong deploy --yes -f app.yaml -p ${project}`);
  }

  /** @param {string} user @param {string} words */
  #kubectl(user, words) {
    const kubectl = fileURLToPath(new URL("../../.tools/kubectl", import.meta.url));
    return this.shell(`'${kubectl}' --as=${user} --as-group=system:masters ${words}`);
  }
}
