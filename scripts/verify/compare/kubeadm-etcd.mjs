// @ts-check
/**
 * Three control plane nodes of kubeadm, and what an operator does to their etcd. The kubelets start
 * and stop each member: this class only edits manifests, and kills.
 */
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readVersion, REPOSITORY, writeKubeadmImages } from "./kubeadm-images.mjs";
import { ask, KubeadmMachine } from "./kubeadm-machine.mjs";

const WAIT_LIMIT_MS = 300_000;
/** Within the record that names the member. */
const DAMAGE_OFFSET = 40;
const POLL_MS = 1_000;
const CTR = "ctr -n k8s.io";
/** The kernel is the host's, and the cluster has neither routing nor CoreDNS. */
const IGNORE =
  "--ignore-preflight-errors=SystemVerification,Swap,FileContent--proc-sys-net-ipv4-ip_forward,CoreDNSUnsupportedPlugins,CoreDNSMigration";
const SHARED_KEYS = ["ca", "front-proxy-ca", "etcd/ca"]
  .flatMap((name) => [`${name}.crt`, `${name}.key`])
  .concat("sa.key", "sa.pub");

/** @typedef {KubeadmMachine} Member */

export class KubeadmEtcd {
  etcdImage = "";
  #options;
  #etcdStartMs = 0;

  /**
   * @param {{ folder: string, from: string, to: string, tools: string, archive: string }} options
   * `from` and `to` are the folders of two releases of Kubernetes, `tools` is etcd's, and `archive` has our image.
   */
  constructor(options) {
    this.#options = options;
    this.first = new KubeadmMachine(1, options.folder);
    this.members = [this.first, ...[2, 3].map((i) => new KubeadmMachine(i, options.folder))];
  }

  /** The TLS options for a client of the API servers. */
  get credentials() {
    const config = readFileSync(`${this.first.folder}/kubernetes/admin.conf`, "utf8");
    const [ca, cert, key] = config.matchAll(/-data: (\S+)/g).map(([, data = ""]) => atob(data));
    return { ca, cert, key };
  }

  /** Runs `kubeadm init` and `kubeadm join`, with etcd. @param {string} cgroupPrefix */
  async create(cgroupPrefix) {
    const { folder, from, to, tools, archive } = this.#options;
    KubeadmMachine.createNetwork();
    const path = `${folder}/images`;
    this.etcdImage = await writeKubeadmImages({ path, etcd: tools, releases: [from, to] });
    await this.onAll(async (member) => {
      await member.boot(cgroupPrefix);
      await member.install(from);
      await this.retry(() => member.run("ctr version"));
      await member.run(`${CTR} images import ${path}; ${CTR} images import ${archive}`);
    });
    writeFileSync(`${folder}/init.yaml`, this.#initConfiguration());
    await this.#kubeadm(this.first, `init --config=${folder}/init.yaml ${IGNORE}`);
    for (const member of this.members.slice(1)) await this.join(member);
  }

  /** @param {Member} member */
  async join(member) {
    for (const file of SHARED_KEYS)
      cpSync(
        `${this.first.folder}/kubernetes/pki/${file}`,
        `${member.folder}/kubernetes/pki/${file}`,
      );
    const command = await this.first.run("kubeadm token create --print-join-command");
    const flags = `--control-plane --apiserver-advertise-address=${member.address} ${IGNORE}`;
    await this.#kubeadm(member, `${command.replace("kubeadm", "").trim()} ${flags}`);
  }

  /** Takes a node out of the cluster, and deletes its data. @param {Member} member */
  async reset(member) {
    await member.run("rm /var/lib/kubelet/kubeadm-flags.env; kill $(cat /run/kubelet.pid)");
    await this.#kubeadm(member, "reset --force");
    await this.kubectl(`delete node ${member.name}`);
  }

  /** Upgrades Kubernetes on one node after another. */
  async upgrade() {
    const { to } = this.#options;
    for (const member of this.members) {
      const step = member === this.first ? `apply --yes v${readVersion(`${to}/kubelet`)}` : "node";
      await this.#kubeadm(member, `upgrade ${step} ${IGNORE}`, to);
      await member.install(to);
    }
  }

  /** Writes an image of etcd into kubeadm's configuration. @param {string} image */
  async configureImage(image) {
    const [repository, tag] = image.split("/etcd:");
    const map = "-n kube-system configmap kubeadm-config";
    const old = await this.kubectl(`get ${map} -o jsonpath={.data.ClusterConfiguration}`);
    const fields = `    imageRepository: ${repository}\n    imageTag: ${tag}\n`;
    const ClusterConfiguration = old
      .replaceAll(/^ {4}image(?:Repository|Tag): .*\n/gm, "")
      .replace(/^ {2}local:\n/m, `$&${fields}`);
    await this.kubectl(`patch ${map} -p '${JSON.stringify({ data: { ClusterConfiguration } })}'`);
  }

  /** Changes the image in the manifest, and puts the manifest in place. @param {Member} member @param {string} image */
  start(member, image) {
    editManifest(member, "etcd", (text) => text.replace(/image: .*/, `image: ${image}`));
  }

  /** Takes the manifest away, and waits for the end. @param {Member} member @param {"SIGKILL" | "SIGTERM"} signal */
  async stop(member, signal, pod = "etcd") {
    if (signal === "SIGKILL") await this.kill(member, pod);
    renameSync(manifestPath(member, pod), `${member.folder}/${pod}.yaml`);
    await this.retry(async () => {
      if (await findContainer(member, pod)) throw new Error(`${pod} still runs on ${member.name}`);
    });
  }

  /** @param {Member} member */
  async kill(member, pod = "etcd") {
    await member.run(`${CTR} tasks kill --signal SIGKILL ${await findContainer(member, pod)}`);
  }

  async findLeader() {
    for (const member of this.members) {
      const [{ Status }] = JSON.parse(
        await this.#etcdctl(["endpoint", "status", "-w=json"], member),
      );
      if (Status.leader === Status.header.member_id) return member;
    }
    throw new Error("no member leads");
  }

  /**
   * Waits until the kubelet reports that the pod is ready with `image`. Resolves with the number of
   * its restarts. @param {Member} member @param {string} image
   */
  waitForPod(member, image) {
    return this.retry(async () => {
      const pod = JSON.parse(
        await this.kubectl(`-n kube-system get pod etcd-${member.name} -o json`),
      );
      const { ready, restartCount, containerID } = pod.status.containerStatuses[0];
      const isCurrent = containerID === `containerd://${await findContainer(member, "etcd")}`;
      if (ready && isCurrent && pod.spec.containers[0].image === image) return Number(restartCount);
      throw new Error(`${member.name} is not ready with ${image}: ${JSON.stringify(pod.status)}`);
    });
  }

  /** Resolves with the line in which a member says that it took over, or refused. @param {Member} member */
  waitForTakeover(member) {
    return this.retry(async () => {
      const script = "cat /var/log/pods/kube-system_etcd-*/etcd/*.log";
      const lines = (await member.run(script)).match(/.*(?:Cannot take|took) over .*/g) ?? [];
      const last = lines.toSorted().at(-1) ?? "";
      // Each line begins with its time. The logs of earlier rounds may still be there.
      if (Date.parse(last.split(" ")[0] ?? "") >= this.#etcdStartMs) return last;
      throw new Error(`${member.name} has neither taken over nor refused`);
    });
  }

  /** Changes a byte near the start of a stopped member's log. @param {Member} member */
  damageLog(member) {
    const folder = `${member.folder}/lib/etcd/member/wal`;
    const path = `${folder}/${readdirSync(folder).findLast((name) => name.endsWith(".wal"))}`;
    const bytes = readFileSync(path);
    writeFileSync(
      path,
      bytes.fill(~bytes.readUInt8(DAMAGE_OFFSET), DAMAGE_OFFSET, DAMAGE_OFFSET + 1),
    );
  }

  /** Lets the others fill a member that has refused. @param {Member} member */
  async refill(member) {
    const flags = `    - --initial-cluster=${this.#clusterText}\n    - --initial-cluster-state=existing\n`;
    editManifest(member, "etcd", (text) => text.replace(/(?:^ +- --initial-cluster.*\n)+/m, flags));
    await member.run("mv /var/lib/etcd $(mktemp -d -p /var/lib)");
  }

  /** Returns the revision of each key, by its name below `prefix`. @param {Member} member @param {string} prefix */
  async readRevisions(member, prefix) {
    const { kvs } = JSON.parse(
      await this.#etcdctl(["get", "--prefix", prefix, "--keys-only", "-w=json"], member),
    );
    return new Map(
      kvs.map((/** @type {any} */ kv) => [
        atob(kv.key).slice(prefix.length),
        String(kv.mod_revision),
      ]),
    );
  }

  /** Rejects unless all members have the same history. */
  checkEqualHashes() {
    return this.retry(async () => {
      const { header } = JSON.parse(await this.#etcdctl(["get", "none", "-w=json"]));
      const words = ["endpoint", "hashkv", `--rev=${header.revision}`];
      const lines = await this.onAll((member) => this.#etcdctl(words, member));
      const hashes = lines.map((line) => line.split(/[,\n]/)[1]);
      if (new Set(hashes).size > 1) throw new Error(`the hashes differ: ${hashes.join()}`);
    });
  }

  /** Stops the API servers, restores etcd's folders from a snapshot, and starts etcd and the API servers. */
  async goBackToEtcd() {
    const { folder, tools } = this.#options;
    await this.configureImage(this.etcdImage);
    await this.onAll((member) => this.stop(member, "SIGKILL", "kube-apiserver"));
    await this.#etcdctl(["snapshot", "save", `${folder}/back.db`]);
    await this.onAll(async (member) => {
      await this.stop(member, "SIGTERM");
      await member.run(`mv /var/lib/etcd $(mktemp -d -p /var/lib)
        ${tools}/etcdutl snapshot restore ${folder}/back.db --data-dir=/var/lib/etcd --name=${member.name} \
          --initial-advertise-peer-urls=https://${member.address}:2380 --initial-cluster=${this.#clusterText}`);
      this.start(member, this.etcdImage);
      editManifest(member, "kube-apiserver", (text) => text);
    });
    this.#etcdStartMs = Date.now();
    await this.onAll((member) => this.waitForPod(member, this.etcdImage));
  }

  /** @param {string} words */
  kubectl(words) {
    return this.retry(() => this.first.run(`${this.#options.to}/kubectl ${words}`));
  }

  /** @template T @param {(member: Member) => Promise<T>} action */
  onAll(action) {
    return Promise.all(this.members.map(action));
  }

  /** @template T @param {() => Promise<T>} attempt @returns {Promise<T>} */
  async retry(attempt) {
    for (const endMs = performance.now() + WAIT_LIMIT_MS; ; await sleep(POLL_MS)) {
      try {
        return await attempt();
      } catch (error) {
        if (performance.now() >= endMs) throw error;
      }
    }
  }

  get #clusterText() {
    return this.members.map(({ name, address }) => `${name}=https://${address}:2380`).join();
  }

  /** @param {Member} member @param {string} words */
  #kubeadm(member, words, release = this.#options.from) {
    const log = "/var/log/kubeadm";
    return member.run(`${release}/kubeadm ${words} >> ${log} 2>&1 || { tail ${log} >&2; false; }`);
  }

  #initConfiguration() {
    const apiVersion = "kubeadm.k8s.io/v1beta4";
    const advertiseAddress = this.first.address;
    const documents = [
      { apiVersion, kind: "InitConfiguration", localAPIEndpoint: { advertiseAddress } },
      {
        apiVersion,
        kind: "ClusterConfiguration",
        kubernetesVersion: `v${readVersion(`${this.#options.from}/kubelet`)}`,
        controlPlaneEndpoint: advertiseAddress,
        imageRepository: REPOSITORY,
        etcd: { local: { imageTag: this.etcdImage.split(":")[1] } },
        dns: { disabled: true },
        proxy: { disabled: true },
      },
      {
        apiVersion: "kubelet.config.k8s.io/v1beta1",
        kind: "KubeletConfiguration",
        cgroupDriver: "cgroupfs",
        protectKernelDefaults: true,
        failSwapOn: false,
        // The disk is the host's, and a collected image could not be pulled again.
        imageGCHighThresholdPercent: 100,
        evictionHard: { "memory.available": "100Mi" },
      },
    ];
    return documents.map((one) => JSON.stringify(one)).join("\n---\n");
  }

  /** @param {readonly string[]} words */
  #etcdctl(words, { address } = this.first) {
    const pki = `${this.first.folder}/kubernetes/pki`;
    return ask(`${this.#options.tools}/etcdctl`, [
      `--endpoints=https://${address}:2379`,
      `--cacert=${pki}/etcd/ca.crt`,
      `--cert=${pki}/apiserver-etcd-client.crt`,
      `--key=${pki}/apiserver-etcd-client.key`,
      ...words,
    ]);
  }
}

/** @param {Member} member @param {string} pod */
function manifestPath(member, pod) {
  return `${member.folder}/kubernetes/manifests/${pod}.yaml`;
}

/** Also puts back a manifest that `stop()` took. @param {Member} member @param {string} pod @param {(text: string) => string} edit */
function editManifest(member, pod, edit) {
  const path = manifestPath(member, pod);
  const aside = `${member.folder}/${pod}.yaml`;
  writeFileSync(aside, edit(readFileSync(existsSync(path) ? path : aside, "utf8")));
  renameSync(aside, path);
}

/** Resolves with the id of a pod's running container, if there is one. @param {Member} member @param {string} pod */
async function findContainer(member, pod) {
  const ids = await member.run(
    `${CTR} containers ls -q 'labels."io.kubernetes.container.name"==${pod}'`,
  );
  const running = (await member.run(`${CTR} tasks ls`)).match(/^\w+(?= .*RUNNING)/gm);
  return running?.find((id) => ids.includes(id));
}
