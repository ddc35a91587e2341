/**
 * The folder of `sagong store setup`. The keys of the authorities never leave `authorities`, and
 * are never replaced. The record and the authorities are enough to write the rest again.
 *
 *   store.json                   members and clients
 *   authorities/{clients,peers}  ca.crt, ca.key, ca.crl, and in issued/ every certificate, to revoke it
 *   members/<host>/              certificates, store.env, the unit and install.sh
 *   admin/, clients/<name>/      a certificate, and the variables in env
 *   retired/                     the folders of removed members and revoked clients
 */
import { randomUUID, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { dirname, join } from "node:path";
import { ignoreCodes } from "@sagong/base";
import {
  makeFolders,
  renamePathSync,
  replaceFile,
  replaceFileDurably,
  syncFile,
  takeLockFile,
} from "@sagong/base/real";
import { decodeText } from "@sagong/base/text-file";
import {
  type Authority,
  certificateSerials,
  type LeafSpec,
  openAuthority,
  openLeaf,
  readPair,
  REVOCATIONS,
  revokeCertificates,
} from "@sagong/client/pki";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { ClusterError } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import {
  formatClientVariables,
  formatInstaller,
  formatSettings,
  UNIT,
  UNIT_FILE,
} from "./setup-files.ts";
import { clientUrlOf, hostsOf, parseSetupRecord, ROOT, type SetupRecord } from "./setup-record.ts";

const SIDES = ["clients", "peers"] as const;
type Side = (typeof SIDES)[number];

const RECORD = "store.json";
const LOCK = "setup.lock";
/** The entries that an interrupted first run may leave. */
const EARLY_ENTRY = /^(?:authorities$|setup\.lock|store\.json\.part$)/;
/** A member's server certificate cannot act as a client, and a client's cannot act as a member. */
const SERVER_ONLY = { bits: [0], purposes: ["1.3.6.1.5.5.7.3.1"] };
const CLIENT_ONLY = { bits: [0], purposes: ["1.3.6.1.5.5.7.3.2"] };
const PATIENCE = { connectMs: 2_000, silenceMs: 2_000, answerMs: 2_000 };

export function memberFolder(host: string): string {
  return join("members", host);
}

export function clientFolder(name: string): string {
  return name === ROOT ? "admin" : join("clients", name);
}

export class SetupFolder implements Disposable {
  /** The folders that got a new certificate in this run. */
  readonly issued: Set<string> = new Set();
  readonly #dir: string;
  readonly #dependencies: StepDependencies;
  readonly #unlock: () => void;

  private constructor(dir: string, dependencies: StepDependencies) {
    this.#dir = dir;
    this.#dependencies = dependencies;
    this.#unlock = takeLockFile(
      join(dir, LOCK),
      ({ pid }) => new ClusterError(`Cannot use ${dir}: process ${pid} is changing it. Try again`),
    );
  }

  static exists(dir: string): boolean {
    return existsSync(join(dir, RECORD));
  }

  /** Locks the folder. `dir` is absolute. */
  static async open(dir: string, dependencies: StepDependencies): Promise<SetupFolder> {
    await makeFolders(dir);
    return new SetupFolder(dir, dependencies);
  }

  [Symbol.dispose](): void {
    this.#unlock();
  }

  async create(members: readonly string[]): Promise<void> {
    const others = readdirSync(this.#dir).filter((name) => !EARLY_ENTRY.test(name));
    if (others.length > 0) {
      throw new ClusterError(
        `Cannot use ${this.#dir}: it contains ${others.slice(0, 3).join(", ")} but no ${RECORD}. Choose an empty folder with --dir`,
      );
    }
    for (const side of SIDES) this.#openAuthority(side);
    await this.#sync();
    await this.#save({ format: 1, id: randomUUID(), members, learners: [], clients: [] });
  }

  /** Throws `ClusterError` if the record or an authority is lost. A new authority would split the store. */
  read(): SetupRecord {
    for (const dir of SIDES.map((side) => this.#authorityDir(side))) {
      if (readPair(dir, "ca")) continue;
      throw new ClusterError(
        `Cannot use ${dir}: ca.crt or ca.key is missing. Restore it from a copy`,
      );
    }
    const path = join(this.#dir, RECORD);
    return parseSetupRecord(decodeText(readFileSync(path), path), path);
  }

  /** Writes the record and all folders. Certificates stay, unless they are about to expire or `isRenewed`. */
  async write(record: SetupRecord, isRenewed = false): Promise<void> {
    await this.#save(record);
    replaceFile(join(this.#dir, ".gitignore"), "*\n");
    for (const host of hostsOf(record)) this.#writeMember(host, record, isRenewed);
    for (const name of [ROOT, ...record.clients]) this.#writeClient(name, record, isRenewed);
    await this.#sync();
  }

  /** Revokes every certificate that the folder ever had, and moves the folder aside. */
  retire(folder: string): void {
    for (const side of SIDES) {
      const issued = join(this.#authorityDir(side), "issued", folder);
      if (!existsSync(issued)) continue;
      revokeCertificates(
        this.#authorityDir(side),
        certificateSerials([issued]),
        this.#dependencies,
      );
    }
    const target = join(this.#dir, "retired", `${folder}-${this.#dependencies.clock.wallMs()}`);
    mkdirSync(dirname(target), { recursive: true, mode: 0o700 });
    ignoreCodes(["ENOENT"], () => renamePathSync(join(this.#dir, folder), target));
  }

  /** Connects to the voting members as the administrator. */
  connect(record: SetupRecord): EtcdClient {
    const { pem: ca } = this.#openAuthority("clients");
    this.#writeClient(ROOT, record, false);
    const tls = { ca, ...readPair(join(this.#dir, clientFolder(ROOT)), ROOT) };
    const endpoints = record.members.map(clientUrlOf);
    return createEtcdClient({ endpoints, tls, patience: PATIENCE }, this.#dependencies);
  }

  #writeMember(host: string, record: SetupRecord, isRenewed: boolean): void {
    const folder = memberFolder(host);
    const path = (file: string): string => join(this.#dir, folder, file);
    // The loopback names serve tunnels, and programs on the server.
    const server = { ...specOf("server", [host, "localhost", "127.0.0.1"]), usages: SERVER_ONLY };
    this.#issue("clients", { folder, name: "server", spec: server, isRenewed });
    this.#issue("peers", { folder, name: "peer", spec: specOf("peer", [host]), isRenewed });
    for (const file of ["ca.crt", REVOCATIONS]) {
      this.#copy("clients", file, path(file));
      this.#copy("peers", file, path(`peer-${file}`));
    }
    const settings = path("store.env");
    const before = existsSync(settings) ? decodeText(readFileSync(settings), settings) : undefined;
    replaceFile(settings, formatSettings(host, record, before), 0o600);
    if (!existsSync(path(UNIT_FILE))) replaceFile(path(UNIT_FILE), UNIT);
    replaceFile(path("install.sh"), formatInstaller(host, record), 0o755);
  }

  #writeClient(name: string, record: SetupRecord, isRenewed: boolean): void {
    const folder = clientFolder(name);
    const dir = join(this.#dir, folder);
    const spec = { ...specOf(name, []), usages: CLIENT_ONLY };
    this.#issue("clients", { folder, name, spec, isRenewed });
    this.#copy("clients", "ca.crt", join(dir, "ca.crt"));
    replaceFile(join(dir, "env"), formatClientVariables(name, dir, record));
  }

  #issue(
    side: Side,
    { folder, ...leaf }: Record<"folder" | "name", string> & { spec: LeafSpec; isRenewed: boolean },
  ): void {
    const dir = join(this.#dir, folder);
    const issued = join(this.#authorityDir(side), "issued", folder);
    for (const one of [dir, issued]) mkdirSync(one, { recursive: true, mode: 0o700 });
    const { clock } = this.#dependencies;
    const { cert } = openLeaf(dir, { ...leaf, authority: this.#openAuthority(side), clock });
    const copy = join(issued, `${new X509Certificate(cert).serialNumber}.crt`);
    if (existsSync(copy)) return;
    replaceFile(copy, cert);
    this.issued.add(folder);
  }

  #copy(side: Side, file: string, target: string): void {
    replaceFile(target, readFileSync(join(this.#authorityDir(side), file), "utf8"));
  }

  #openAuthority(side: Side): Authority {
    const dir = this.#authorityDir(side);
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    const subject = { commonName: `sagong-store-${side}`, organization: "" };
    const authority = openAuthority(dir, { ...this.#dependencies, subject });
    revokeCertificates(dir, [], this.#dependencies);
    return authority;
  }

  #authorityDir(side: Side): string {
    return join(this.#dir, "authorities", side);
  }

  async #save(record: SetupRecord): Promise<void> {
    const text = `${JSON.stringify(record, undefined, 2)}\n`;
    await replaceFileDurably(join(this.#dir, RECORD), (file) => file.writeFile(text));
  }

  /** Nobody can create the authorities and their lists again, so they must survive a power loss. */
  async #sync(): Promise<void> {
    const dir = join(this.#dir, "authorities");
    for (const name of [...readdirSync(dir, { recursive: true, encoding: "utf8" }), "."])
      await syncFile(join(dir, name));
  }
}

function specOf(commonName: string, hosts: readonly string[]): LeafSpec {
  return {
    subject: { commonName, organization: "" },
    names: hosts.filter((host) => !isIP(host)),
    addresses: hosts.filter((host) => isIP(host)),
  };
}
