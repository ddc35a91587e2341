// @ts-check
/**
 * Three members with the certificates and arguments that kubeadm writes. Each has its own network,
 * because the ports are fixed. The caller must have a network and mounts of its own, too.
 */
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const WAIT_LIMIT_MS = 200_000;
/** Within the record that names the member. */
const DAMAGE_OFFSET = 40;
const POLL_MS = 400;
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

/**
 * @typedef {{ name: string, address: string, folder: string, args: string[], output: string,
 *   child?: import("node:child_process").ChildProcess }} Member
 */

export class KubeadmEtcd {
  /** @type {readonly Member[]} */
  members;
  #options;

  /** @param {{ folder: string, kubeadm: string, tools: string }} options `tools` is etcd's folder. */
  constructor(options) {
    this.#options = options;
    this.members = [1, 2, 3].map((i) => {
      return {
        name: `cp${i}`,
        address: `10.99.0.${i}`,
        folder: `${options.folder}/cp${i}`,
        args: [],
        output: "",
      };
    });
  }

  get apiServerOptions() {
    const pki = `${this.#options.folder}/cp1/pki`;
    return {
      endpoints: this.members.map(({ address }) => `https://${address}:2379`),
      flags: [
        `--etcd-cafile=${pki}/etcd/ca.crt`,
        `--etcd-certfile=${pki}/apiserver-etcd-client.crt`,
        `--etcd-keyfile=${pki}/apiserver-etcd-client.key`,
      ],
    };
  }

  /** Starts etcd as `kubeadm init` and `kubeadm join` do: one member, then each other as a learner. */
  async create() {
    run("sh", [
      "-ec",
      `mount -t tmpfs run /run; ip link set lo up; ip link add hub type bridge
      ip address add 10.99.0.254/24 dev hub; ip link set hub up`,
    ]);
    for (const [i, member] of this.members.entries()) {
      const { name, address } = member;
      run("sh", [
        "-ec",
        `ip netns add ${name}; ip link add ${name} type veth peer eth0 netns ${name}
        ip link set ${name} master hub up; ip -n ${name} address add ${address}/24 dev eth0
        ip -n ${name} link set eth0 up; ip -n ${name} link set lo up`,
      ]);
      this.#runKubeadm(member, this.members.slice(0, i + 1));
      const add = ["member", "add", name, "--learner", `--peer-urls=https://${address}:2380`];
      const added = i > 0 ? await this.retry(() => this.#etcdctl(add)) : "";
      this.start(member, `${this.#options.tools}/etcd`);
      const id = /Member +(\w+) added/.exec(added)?.[1];
      if (id) await this.retry(() => this.#etcdctl(["member", "promote", id]));
    }
  }

  /** @param {Member} member @param {string} program @param {readonly string[]} [more] */
  start(member, program, more = []) {
    const child = spawn("ip", ["netns", "exec", member.name, program, ...member.args, ...more]);
    Object.assign(member, { child, output: "" });
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk) => (member.output += chunk));
  }

  /** @param {Member} member @param {NodeJS.Signals} signal */
  async stop({ child }, signal) {
    if (child?.kill(signal)) await once(child, "close");
  }

  /** Waits for kubeadm's probes. Resolves with the last line of each member that has refused to start. */
  async waitUntilReady() {
    /** @type {string[]} */
    const refusals = [];
    for (const member of this.members) {
      await this.retry(async () => {
        const refusal = /Cannot take over .*/.exec(member.output)?.[0];
        if (refusal) return void refusals.push(refusal);
        for (const probe of ["livez", "readyz"]) {
          const curl = [
            "curl",
            "-fsS",
            "--noproxy",
            "*",
            "-m",
            "15",
            `http://127.0.0.1:2381/${probe}`,
          ];
          await ask("ip", ["netns", "exec", member.name, ...curl]);
        }
      });
    }
    return refusals;
  }

  /** Changes a byte near the start of a stopped member's log. @param {number} index */
  damageLog(index) {
    const folder = `${this.members[index]?.folder}/data/member/wal`;
    const path = `${folder}/${readdirSync(folder).findLast((name) => name.endsWith(".wal"))}`;
    const bytes = readFileSync(path);
    writeFileSync(
      path,
      bytes.fill(~bytes.readUInt8(DAMAGE_OFFSET), DAMAGE_OFFSET, DAMAGE_OFFSET + 1),
    );
  }

  /** Starts each member that has refused with an empty folder. @param {string} program */
  async refillRefused(program) {
    const all = [
      `--initial-cluster=${clusterText(this.members)}`,
      "--initial-cluster-state=existing",
    ];
    for (const member of this.members.filter(({ output }) => output.includes("Cannot take over"))) {
      rmSync(`${member.folder}/data`, { recursive: true });
      this.start(member, program, all);
    }
    await this.waitUntilReady();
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
      const lines = this.members.map((member) => this.#etcdctl(["endpoint", "hashkv"], member));
      const hashes = (await Promise.all(lines)).map((line) => line.split(/[,\n]/)[1]);
      if (new Set(hashes).size > 1) throw new Error(`the hashes differ: ${hashes.join()}`);
    });
  }

  /** Restores etcd's folders from a snapshot of the running members, and starts etcd. */
  async goBackToEtcd() {
    const { folder, tools } = this.#options;
    await this.#etcdctl(["snapshot", "save", `${folder}/back.db`]);
    await Promise.all(this.members.map((member) => this.stop(member, "SIGKILL")));
    const restorer = existsSync(`${tools}/etcdutl`) ? `${tools}/etcdutl` : `${tools}/etcdctl`;
    for (const member of this.members) {
      rmSync(`${member.folder}/data`, { recursive: true });
      const own = member.args.filter((arg) =>
        /^--(?:name|data-dir|initial-advertise-peer-urls)=/.test(arg),
      );
      run(restorer, [
        "snapshot",
        "restore",
        `${folder}/back.db`,
        ...own,
        `--initial-cluster=${clusterText(this.members)}`,
      ]);
      this.start(member, `${tools}/etcd`);
    }
    for (const member of this.members)
      await this.retry(() => this.#etcdctl(["endpoint", "health"], member));
  }

  /** @template T @param {() => Promise<T>} attempt @returns {Promise<T>} */
  async retry(attempt) {
    for (const endMs = performance.now() + WAIT_LIMIT_MS; ; await sleep(POLL_MS)) {
      try {
        return await attempt();
      } catch (error) {
        if (performance.now() < endMs) continue;
        for (const { name, output } of this.members)
          console.log(`${name}:\n${output.slice(-3_000)}`);
        throw error;
      }
    }
  }

  /** @param {Member} member @param {readonly Member[]} cluster the members at its first start */
  #runKubeadm(member, cluster) {
    const { kubeadm, tools, folder: top } = this.#options;
    const { name, address, folder } = member;
    const isFirst = cluster.length === 1;
    const apiVersion = "kubeadm.k8s.io/v1beta4";
    const extraArgs = [
      { name: "initial-cluster", value: clusterText(cluster) },
      { name: "initial-cluster-state", value: "existing" },
    ];
    // kubeadm chooses the flags by etcd's version.
    const imageTag = `${/Version: (\S+)/.exec(run(`${tools}/etcd`, ["--version"]))?.[1]}-0`;
    const documents = [
      {
        apiVersion,
        kind: "InitConfiguration",
        localAPIEndpoint: { advertiseAddress: address },
        nodeRegistration: { name, criSocket: "unix:///none" },
      },
      {
        apiVersion,
        kind: "ClusterConfiguration",
        kubernetesVersion: /v\d+\.\d+\.\d+/.exec(run(kubeadm, ["version", "-o", "short"]))?.[0],
        certificatesDir: `${folder}/pki`,
        etcd: {
          local: { dataDir: `${folder}/data`, imageTag, extraArgs: isFirst ? [] : extraArgs },
        },
      },
    ];
    mkdirSync(`${folder}/pki/etcd`, { recursive: true });
    writeFileSync(`${folder}/config`, documents.map((one) => JSON.stringify(one)).join("\n---\n"));
    for (const file of isFirst ? [] : ["ca.crt", "ca.key"])
      cpSync(`${top}/cp1/pki/etcd/${file}`, `${folder}/pki/etcd/${file}`);
    const config = `--config=${folder}/config`;
    const certificates = [
      ...(isFirst ? ["etcd-ca", "apiserver-etcd-client"] : []),
      "etcd-server",
      "etcd-peer",
    ];
    for (const certificate of certificates)
      run(kubeadm, ["init", "phase", "certs", certificate, config]);
    // The manifest's folder has no flag, so /etc is an overlay for this command.
    const overlay = `lowerdir=/etc,upperdir=/run/${name},workdir=/run/${name}-work`;
    const script = `mkdir /run/${name} /run/${name}-work; mount -t overlay -o ${overlay} etc /etc; "$@"`;
    run("unshare", [
      "--mount",
      "sh",
      "-ec",
      script,
      "sh",
      kubeadm,
      "init",
      "phase",
      "etcd",
      "local",
      config,
    ]);
    const manifest = readFileSync(`/run/${name}/kubernetes/manifests/etcd.yaml`, "utf8");
    member.args = manifest.match(/(?<=^ +- )--.*/gm) ?? [];
  }

  /** @param {readonly string[]} words @param {Pick<Member, "address">} [member] */
  #etcdctl(words, { address } = { address: "10.99.0.1" }) {
    const { folder, tools } = this.#options;
    const pki = `${folder}/cp1/pki`;
    const tls = [
      `--cacert=${pki}/etcd/ca.crt`,
      `--cert=${pki}/apiserver-etcd-client.crt`,
      `--key=${pki}/apiserver-etcd-client.key`,
    ];
    return ask(`${tools}/etcdctl`, [`--endpoints=https://${address}:2379`, ...tls, ...words]);
  }
}

/** @param {readonly Member[]} members */
function clusterText(members) {
  return members.map(({ name, address }) => `${name}=https://${address}:2380`).join();
}

/** @param {string} program @param {readonly string[]} args */
function run(program, args) {
  return execFileSync(program, args, {
    encoding: "utf8",
    stdio: "pipe",
  });
}

/** Does not block, because the members stall if nobody reads their output. @param {string} program @param {readonly string[]} args */
async function ask(program, args) {
  return (await promisify(execFile)(program, args, { maxBuffer: OUTPUT_BYTES_MAX })).stdout;
}
