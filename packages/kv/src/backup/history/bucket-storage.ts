/**
 * A backup in a bucket of any S3 service. It needs only the plainest requests: no conditional write
 * and no copy. The address and the keys come from the variables of AWS's tools, and from nowhere else.
 */
import { hash } from "node:crypto";
import { errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { S3mini, type UploadPart } from "s3mini";
import type { BackupStorage, Chunks, Environment } from "./backup-storage.ts";

export interface BucketAddress {
  /** The URL of the bucket. */
  readonly endpoint: string;
  /** Empty, or a path that ends in a slash. */
  readonly prefix: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** Leaves room for merges within one request a second, and for the upload within two seconds. */
const WRITE_EVERY_MS = 1_200;
/** Larger files are sent in parts of this size. A merged file of changes usually fits into one. */
const PART_BYTES = 32 * 1024 * 1024;
/** A request may take this long until its answer begins, and one more millisecond for each 50 bytes. */
const ANSWER_MS = 30_000;
const BYTES_PER_MS_MIN = 50;
const CHECK_KEY = "Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and the rights of that key";
const BUCKET_URL = /^s3:\/\/([\w.-]+)((?:\/[\w.=@+-]+)*)\/?$/;

/** Throws if the URL or a variable is invalid. */
export function bucketAddress(location: string, env: Environment): BucketAddress {
  const [, bucket, path = ""] = BUCKET_URL.exec(location) ?? [];
  if (bucket === undefined || /\/\.\.?(?:\/|$)/.test(location)) {
    throw new Error(
      `the backup's place is "${location}", expected a folder, or s3://BUCKET/PATH with letters, digits and ._-=@+`,
    );
  }
  const variable = (name: string): string | undefined => env[name]?.trim() || undefined;
  const required = (name: string): string => {
    const value = variable(name);
    if (value !== undefined) return value;
    throw new Error(`${name} is not set, expected the access key for ${location}`);
  };
  if (variable("AWS_SESSION_TOKEN") !== undefined) {
    throw new Error("AWS_SESSION_TOKEN is set, expected an access key that does not expire");
  }
  const region = variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ?? "us-east-1";
  const service =
    variable("AWS_ENDPOINT_URL_S3") ??
    variable("AWS_ENDPOINT_URL") ??
    `https://s3.${region}.amazonaws.com`;
  if (!/^https?:\/\/[^/@?#]+\/?$/.test(service) || !URL.canParse(service)) {
    throw new Error(
      `AWS_ENDPOINT_URL is "${service}", expected a URL without a path, such as https://s3.example.com`,
    );
  }
  return {
    endpoint: new URL(bucket, service).href,
    prefix: path === "" ? "" : `${path.slice(1)}/`,
    region,
    accessKeyId: required("AWS_ACCESS_KEY_ID"),
    secretAccessKey: required("AWS_SECRET_ACCESS_KEY"),
  };
}

export function bucketStorage(url: string, env: Environment): BackupStorage {
  const { prefix, ...address } = bucketAddress(url, env);
  const location = url.replace(/\/$/, "");
  const call = async <T>(signal: AbortSignal, use: (s3: S3mini) => Promise<T>): Promise<T> => {
    try {
      return await use(new S3mini({ ...address, fetch: fetchWithTimeout(signal) }));
    } catch (error) {
      const reason = errorText((error instanceof TypeError && error.cause) || error);
      const hint = reason.includes("403") ? `. ${CHECK_KEY}` : "";
      throw new Error(`${address.endpoint}: ${reason}${hint}`, { cause: error });
    }
  };
  return {
    location,
    folder: undefined,
    writeEveryMs: WRITE_EVERY_MS,
    list: (signal) =>
      call(signal, async (s3) => {
        const objects = await s3.listObjects("/", prefix, undefined, { delimiter: "/" });
        if (!objects) throw new Error("this bucket does not exist; create it first");
        // A file that is not encrypted is not ours.
        return objects.map(({ Key }) => Key.slice(prefix.length)).filter((n) => n.endsWith(".age"));
      }),
    async *read(name, signal) {
      const response = await call(signal, (s3) => s3.getObjectResponse(prefix + name));
      if (!response?.body) throw Object.assign(new Error("it is missing"), { code: "ENOENT" });
      yield* response.body;
    },
    write: (name, content, signal) => call(signal, (s3) => upload(s3, prefix + name, content)),
    remove: (names, signal) =>
      call(signal, async (s3) => {
        const removed = await s3.deleteObjects(names.map((name) => prefix + name));
        const kept = names.find((_, i) => !removed[i]);
        if (kept !== undefined) throw new Error(`the service does not delete ${kept}`);
      }),
  };
}

/**
 * The library's `putAnyObject` sends even a small stream in three requests. It also takes the error
 * that S3 may send with status 200 at the end of an upload for a success.
 */
async function upload(s3: S3mini, key: string, content: Chunks): Promise<void> {
  let uploadId: string | undefined;
  const parts: UploadPart[] = [];
  try {
    for await (const part of partsOf(content)) {
      // The service checks the MD5, and buckets with an object lock require it.
      const md5: Record<string, string> = { "content-md5": hash("md5", part, "base64") };
      if (uploadId === undefined && part.length < PART_BYTES) {
        await (await s3.putObject(key, part, undefined, undefined, md5)).bytes();
        return;
      }
      uploadId ??= await s3.getMultipartUploadId(key);
      parts.push(await s3.uploadPart(key, uploadId, part, parts.length + 1, {}, undefined, md5));
    }
    const result = await s3.completeMultipartUpload(key, uploadId ?? "", parts);
    if (!result.etag) throw new Error(`the upload ended with ${JSON.stringify(result)}`);
  } catch (error) {
    // The first error has the reason.
    if (uploadId !== undefined) await s3.abortMultipartUpload(key, uploadId).catch(() => {});
    throw error;
  }
}

/** All parts but the last have exactly `PART_BYTES`, as some services require. */
async function* partsOf(content: Chunks): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  let chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of content) {
    chunks.push(chunk);
    for (sizeBytes += chunk.length; sizeBytes >= PART_BYTES; sizeBytes -= PART_BYTES) {
      const bytes = Buffer.concat(chunks);
      chunks = [bytes.subarray(PART_BYTES)];
      yield bytes.subarray(0, PART_BYTES);
    }
  }
  if (sizeBytes > 0) yield Buffer.concat(chunks);
}

function fetchWithTimeout(signal: AbortSignal): typeof fetch {
  return async (url, init) => {
    const bytes = init?.body instanceof Uint8Array ? init.body.length : 0;
    const limitMs = Math.round(ANSWER_MS + bytes / BYTES_PER_MS_MIN);
    const late = new AbortController();
    const timer = realClock().schedule(limitMs, () =>
      late.abort(new Error(`no answer in ${limitMs} ms`)),
    );
    try {
      const either = AbortSignal.any([signal, late.signal]);
      return await fetch(url, { ...init, redirect: "manual", signal: either });
    } finally {
      timer.cancel();
    }
  };
}
