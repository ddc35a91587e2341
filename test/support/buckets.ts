/** Real S3 services on loopback, and `sagong kv backup` as a process. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { freePorts } from "@sagong/base/testing";
import { SAGONG } from "./sagong-program.ts";
import { spawnDaemon } from "./spawn-daemon.ts";
import { findTool, run } from "./tools.ts";
import { retryUntil } from "./until.ts";

const LIMIT_MS = 240_000;
const KEYS = { AWS_ACCESS_KEY_ID: "test-key", AWS_SECRET_ACCESS_KEY: "test-secret" };

export type Variables = Readonly<Record<string, string>>;

export interface Bucket extends AsyncDisposable {
  readonly port: number;
  /** The variables for `s3://backups`. They replace those of the user who runs the test. */
  readonly env: Variables;
}

export function hasBuckets(): boolean {
  return (["minio", "weed", "age"] as const).every((tool) => findTool(tool) !== undefined);
}

export function bucketVariables(port: number, host = "127.0.0.1"): Variables {
  const url = `http://${host}:${port}`;
  const address = { AWS_ENDPOINT_URL: url, AWS_ENDPOINT_URL_S3: url, AWS_REGION: "us-east-1" };
  return { ...KEYS, ...address, AWS_SESSION_TOKEN: "", AWS_EC2_METADATA_DISABLED: "true" };
}

/**
 * Starts a service with the bucket `backups`. Its update check and telemetry are off. `prefix` and
 * `host` put MinIO on a machine of the test.
 */
export async function startBucket(
  service: "minio" | "weed",
  dir: string,
  {
    prefix = [],
    host = "127.0.0.1",
  }: { readonly prefix?: readonly string[]; readonly host?: string } = {},
): Promise<Bucket> {
  mkdirSync(dir);
  const ports = await freePorts(8);
  const [port = 0] = ports;
  const portFlags = ["s3", "master", "volume", "filer"]
    .flatMap((part) => [`${part}.port`, `${part}.port.grpc`])
    .map((flag, i) => `-${flag}=${ports[i]}`);
  const weed = `server -s3 -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3.ip.bind=127.0.0.1 -s3.port.iceberg=0 -master.telemetry=false
    -master.volumeSizeLimitMB=1000 -volume.max=30 -volume.minFreeSpace=0 -filer.localSocket=filer.sock -s3.localSocket=s3.sock -dir=.`;
  const words =
    service === "minio"
      ? ["server", `--address=${host}:${port}`, dir]
      : [...weed.split(/\s+/), ...portFlags];
  const minio = {
    MINIO_ROOT_USER: KEYS.AWS_ACCESS_KEY_ID,
    MINIO_ROOT_PASSWORD: KEYS.AWS_SECRET_ACCESS_KEY,
    MINIO_UPDATE: "off",
    MINIO_BROWSER: "off",
  };
  const env = bucketVariables(port, host);
  const [program = "", ...args] = [...prefix, findTool(service) ?? service, ...words];
  const variables = { ...env, ...minio, HOME: dir, PATH: process.env["PATH"] };
  const child = spawnDaemon(program, args, { cwd: dir, env: variables });
  const request = `curl -fsS --noproxy * -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u ${Object.values(KEYS).join(":")}
    -H x-amz-content-sha256:UNSIGNED-PAYLOAD http://${host}:${port}/backups`;
  const [curl = "", ...rest] = [...prefix, ...request.split(/\s+/)];
  await retryUntil(`${service} has a bucket`, LIMIT_MS, async () => {
    const { code, stderr } = await run(curl, rest);
    if (code !== 0 && !stderr.includes("409")) throw new Error(stderr);
  });
  return { port, env, [Symbol.asyncDispose]: () => end(child, "SIGKILL") };
}

/** Makes a key with Debian's age. */
export async function makeAgeKey(path: string): Promise<{ identity: string; recipient: string }> {
  await run("age-keygen", ["-o", path]);
  return { identity: path, recipient: (await run("age-keygen", ["-y", path])).stdout.trim() };
}

interface BackupLaunch {
  readonly env?: Variables;
  readonly prefix?: readonly string[];
  readonly program?: string;
}

export class BackupProcess implements AsyncDisposable {
  output = "";
  readonly child: ChildProcess;

  constructor(words: readonly string[], { env, prefix = [], program = SAGONG }: BackupLaunch = {}) {
    const [first = "", ...args] = [...prefix, process.execPath, program, "kv", "backup", ...words];
    this.child = spawn(first, args, { env: { ...process.env, ...env }, stdio: "pipe" });
    this.child.stderr?.on("data", (text: Buffer) => (this.output += text.toString()));
  }

  async waitFor(text: string): Promise<void> {
    await retryUntil(`the backup says "${text}" or ends`, LIMIT_MS, async () => {
      if (!this.output.includes(text) && this.child.exitCode === null) throw new Error(this.output);
    });
    if (!this.output.includes(text)) throw new Error(`the backup has ended:\n${this.output}`);
  }

  end(signal: NodeJS.Signals): Promise<void> {
    return end(this.child, signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end("SIGKILL");
  }
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, "exit");
}
