/**
 * Credentials for registries, from the usual places: Docker's `config.json` with its credential
 * helpers, and Kubernetes' pull secrets, which have the same format.
 */
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { errorText, hasCode, limitJsonDepth, recordOrEmpty, tryParseJson } from "@sagong/base";
import { decodeText } from "@sagong/base/text-file";
import { DOCKER_HUB, type ImageReference } from "../format/image-reference.ts";
import { ImageError } from "../image-error.ts";

export interface Credentials {
  readonly username: string;
  readonly password: string;
  /** OAuth 2 refresh token that is exchanged for an access token. Replaces user name and password. */
  readonly identityToken?: string | undefined;
}

export interface AuthEntry {
  readonly auth?: string;
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
}

/** Docker's config.json, and the content of a secret of type kubernetes.io/dockerconfigjson. */
export interface DockerConfig {
  readonly auths?: Readonly<Record<string, AuthEntry>>;
  readonly credHelpers?: Readonly<Record<string, string>>;
  readonly credsStore?: string;
}

/** Docker's key for the credentials of Docker Hub. */
const HUB_KEY = "https://index.docker.io/v1/";
const HELPER_MS_MAX = 30_000;

export function parseDockerConfig(text: string, from: string): DockerConfig {
  let config: unknown;
  try {
    config = JSON.parse(limitJsonDepth(text));
  } catch (error) {
    throw new ImageError("invalid", `Cannot read ${from}: ${errorText(error)}`);
  }
  if (typeof config === "object" && config !== null && !Array.isArray(config)) return config;
  throw new ImageError("invalid", `Cannot read ${from}: expected an object with "auths"`);
}

/**
 * Reads the current user's config: `$DOCKER_CONFIG/config.json` or `~/.docker/config.json`. Returns
 * an empty config if the file does not exist.
 */
export async function readDockerConfig(
  env: Readonly<Record<string, string | undefined>>,
): Promise<DockerConfig> {
  const folder = env["DOCKER_CONFIG"] ?? (env["HOME"] ? join(env["HOME"], ".docker") : undefined);
  if (!folder) return {};
  const path = join(folder, "config.json");
  try {
    return parseDockerConfig(decodeText(await readFile(path), path), path);
  } catch (error) {
    if (hasCode(error, "ENOENT", "ENOTDIR")) return {};
    throw error;
  }
}

/** Returns the first match from the first config that has matching credentials. */
export async function findCredentials(
  configs: readonly DockerConfig[],
  image: Pick<ImageReference, "registry" | "repository">,
): Promise<Credentials | undefined> {
  for (const config of configs) {
    const [first] = await allCredentials(config, image);
    if (first) return first;
  }
  return undefined;
}

/**
 * Returns all credentials in a config that match the image. The credential helper comes first, as
 * in Docker. The entries follow, longest path first, as in the kubelet.
 */
export async function allCredentials(
  { auths = {}, credHelpers = {}, credsStore }: DockerConfig,
  { registry, repository }: Pick<ImageReference, "registry" | "repository">,
): Promise<readonly Credentials[]> {
  const isHub = registry === DOCKER_HUB;
  const names = isHub ? [HUB_KEY, "index.docker.io", DOCKER_HUB] : [registry];
  const helper = names.map((name) => credHelpers[name]).find((one) => one !== undefined);
  const program = helper ?? credsStore;
  const helped = program
    ? await runCredentialHelper(program, isHub ? HUB_KEY : registry)
    : undefined;
  const entries = Object.entries(auths)
    .filter(([key]) => keyMatchesImage(key, registry, repository))
    .toSorted(([one], [other]) => other.length - one.length)
    .flatMap(([key, entry]) => credentialsOf(entry, key) ?? []);
  return helped ? [helped, ...entries] : entries;
}

/**
 * Whether a key matches the image. Keys are hosts, optionally with patterns (`*.example.com`), a
 * scheme and a path.
 */
function keyMatchesImage(key: string, registry: string, repository: string): boolean {
  const [host = "", ...path] = key
    .replace(/^https?:\/\//, "")
    .replace(/\/+$/, "")
    .split("/");
  const isHub = ["docker.io", "index.docker.io", "registry-1.docker.io"].includes(host);
  if (isHub ? registry !== DOCKER_HUB : !hostPattern(host).test(registry)) return false;
  const prefix = path.join("/");
  // Docker appends the API version to some hosts.
  return prefix === "" || /^v[12]$/.test(prefix) || `${repository}/`.startsWith(`${prefix}/`);
}

function hostPattern(host: string): RegExp {
  const parts = host.split("*").map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join("[^.:]*")}$`, "i");
}

function credentialsOf(entry: AuthEntry, key: string): Credentials | undefined {
  const { auth, username = "", password = "", identitytoken: identityToken } = entry;
  if (identityToken) return { username, password, identityToken };
  if (username !== "" || !auth) return username === "" ? undefined : { username, password };
  const pair = Buffer.from(auth, "base64").toString("utf8");
  const colon = pair.indexOf(":");
  if (colon > 0) return { username: pair.slice(0, colon), password: pair.slice(colon + 1) };
  throw new ImageError(
    "invalid",
    `Cannot use the credentials for ${key}: expected auth to be USER:PASSWORD in base64`,
  );
}

/** Runs a Docker credential helper: the registry on standard input, JSON on standard output. */
function runCredentialHelper(name: string, registry: string): Promise<Credentials | undefined> {
  const program = `docker-credential-${name}`;
  const deniedError = (why: string): ImageError =>
    new ImageError("denied", `Cannot get credentials for ${registry}: ${why}`);
  return new Promise((resolve, reject) => {
    const child = execFile(program, ["get"], { timeout: HELPER_MS_MAX }, (error, output) => {
      const found = error ? undefined : parseHelperOutput(output);
      // Helpers report missing credentials with an empty secret, or with a sentence and exit code 1.
      if (found) return resolve(found.password === "" ? undefined : found);
      if (/credentials not found/i.test(output)) return resolve(undefined);
      if (error) return reject(deniedError(`${program}: ${error.message.trim()}`));
      reject(deniedError(`${program} does not print "Username" and "Secret" as JSON`));
    });
    // If the program does not exist, the callback gets the error.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(registry);
  });
}

/** The caller reports invalid output without showing it, because it may contain a password. */
function parseHelperOutput(output: string): Credentials | undefined {
  const { Username: username, Secret: secret } = recordOrEmpty(tryParseJson(output));
  if (typeof username !== "string" || typeof secret !== "string") return undefined;
  return { username, password: secret, identityToken: username === "<token>" ? secret : undefined };
}
