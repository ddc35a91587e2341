/** Stand-ins for buildah, restic and a registry. Each knows the arguments that Sagong gives it. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Clock } from "@sagong/base";
import { digestOf, TAR_END, tarHeader, tarPadding } from "@sagong/node/images";
import { NO_DUMP } from "../promises.ts";
import { type Backup, ROW } from "../world.ts";
import type { Program } from "./platform.ts";

interface Snapshot {
  readonly id: string;
  readonly original?: string;
  readonly repository: string;
  readonly time: string;
  readonly hostname: string;
  readonly paths: readonly string[];
  readonly tags: readonly string[];
  readonly files: ReadonlyMap<string, Buffer>;
}

/** The first line of each dump. */
export const DUMP_HEADING = "-- dump";

/** The documents of the registry's images, by digest. */
export const REGISTRY: Map<string, Buffer> = new Map();

/** Puts an image into the registry, and returns its name. */
export function publishImage(volume?: string): string {
  const publish = (document: object) => {
    const bytes = Buffer.from(JSON.stringify(document));
    REGISTRY.set(digestOf(bytes), bytes);
    return { mediaType: "application/json", digest: digestOf(bytes), size: bytes.length };
  };
  const manifest = { schemaVersion: 2, config: publish(imageConfig("", volume)), layers: [] };
  return `registry.test/database@${publish(manifest).digest}`;
}

/** An image has no layers, and the version of its source as a label. */
function imageConfig(version: string, volume: string | undefined): object {
  const config = { Labels: { version }, Volumes: volume ? { [volume]: {} } : {} };
  return { os: "linux", architecture: "amd64", config, rootfs: { diff_ids: [] } };
}

/** The id of an image has its version and its `VOLUME`. */
export const buildah: Program = (args) => {
  const last = args.at(-1) ?? "";
  if (args[0] === "build") {
    const [, volume = ""] = /^VOLUME (.*)/m.exec(readFileSync(`${last}/Dockerfile`, "utf8")) ?? [];
    const id = `${readFileSync(`${last}/version`, "utf8")}+${volume}`;
    writeFileSync(args[args.indexOf("--iidfile") + 1] ?? "", id);
  }
  if (args[0] !== "push") return "";
  const [version = "", volume] = args.at(-2)?.split("+") ?? [];
  const files = {
    "config.json": imageConfig(version, volume),
    "manifest.json": [{ Config: "config.json", Layers: [] }],
  };
  const parts = Object.entries(files).flatMap(([name, value]) => {
    const bytes = Buffer.from(JSON.stringify(value));
    return [tarHeader({ name, type: "file", size: bytes.length }), bytes, tarPadding(bytes.length)];
  });
  writeFileSync(last.replace("docker-archive:", ""), Buffer.concat([...parts, TAR_END]));
  return "";
};

export class Restic {
  readonly #clock: Clock;
  /** The passwords of each repository. Its first use creates it. */
  readonly #keys = new Map<string, Set<string>>();
  #snapshots: readonly Snapshot[] = [];
  #count = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get backups(): readonly Backup[] {
    return this.#snapshots.map(({ id, repository, files }) => {
      const dump = [...files].find(([name]) => name.endsWith(".dump"))?.[1];
      // A volume without a pod has no dump.
      const stored = dump ? "" : DUMP_HEADING + Buffer.concat([...files.values()]).toString();
      const text = dump ? gunzipSync(dump).toString() : stored;
      const rows = text.startsWith(DUMP_HEADING) ? (text.match(ROW) ?? []) : [NO_DUMP];
      return { id, volume: basename(repository), rows };
    });
  }

  readonly run: Program = (args, cwd, { RESTIC_PASSWORD: password = "" }) => {
    const flag = (name: string): readonly string[] =>
      args.filter((arg) => arg.startsWith(`--${name}=`)).map((arg) => arg.slice(name.length + 3));
    const [verb, ...words] = args.filter((arg) => !arg.startsWith("--"));
    const [repository = ""] = flag("repo");
    const own = this.#snapshots.filter((one) => one.repository === repository);
    const keys = this.#keys.get(repository) ?? new Set([password]);
    this.#keys.set(repository, keys);
    if (!keys.has(password)) throw new Error("wrong password or no key found");
    switch (verb) {
      case "cat":
        return "{}";
      case "key":
        keys.add(readFileSync(join(cwd, ...flag("new-password-file")), "utf8").trim());
        return "";
      case "snapshots":
        return JSON.stringify(own);
      case "backup": {
        const id = (++this.#count).toString(16).padStart(8, "0");
        const [folder = "", ...others] = words;
        const names = readdirSync(join(cwd, folder)).map((name) => join(folder, name));
        const files = new Map(
          [...names, ...others].map((one) => [one, readFileSync(join(cwd, one))]),
        );
        const time = new Date(this.#clock.wallMs()).toISOString();
        const labels = { hostname: flag("host").join(), tags: flag("tag") };
        this.#snapshots = [
          ...this.#snapshots,
          { ...labels, id, repository, time, paths: words, files },
        ];
        return `snapshot ${id} saved\n`;
      }
      case "tag":
        this.#snapshots = this.#snapshots.map((one) => {
          const tags = one.tags.filter((tag) => !flag("remove").includes(tag));
          return one.id === words[0] ? { ...one, tags, original: one.id } : one;
        });
        return "";
      case "restore":
        for (const [name, bytes] of own.find(({ id }) => id === words[0])?.files ?? []) {
          const path = join(cwd, ...flag("target"), name);
          mkdirSync(dirname(path), { recursive: true });
          writeFileSync(path, bytes);
        }
        return "";
      case "forget": {
        const gone = findExpired(own, flag);
        this.#snapshots = this.#snapshots.filter((one) => !gone.includes(one));
        return "";
      }
      default:
        throw new Error(`restic ${verb} is not simulated`);
    }
  };
}

/** `--keep-daily` keeps the last snapshot of each of the last days, in each group. */
function findExpired(
  snapshots: readonly Snapshot[],
  flag: (name: string) => readonly string[],
): readonly Snapshot[] {
  const days = new Map<string, Set<string>>();
  return snapshots.toReversed().filter(({ tags, time }) => {
    if (!flag("tag").every((tag) => tags.includes(tag))) return false;
    const group = flag("group-by").includes("tags") ? tags.join() : "";
    const kept = days.get(group) ?? new Set();
    const day = time.slice(0, "2040-01-01".length);
    const isKept = !kept.has(day) && kept.size < Number(flag("keep-daily")[0]);
    if (isKept) days.set(group, kept.add(day));
    return !isKept && !flag("keep-tag").some((tag) => tags.includes(tag));
  });
}
