/** Parses image names, in short and in full form: `nginx` is docker.io/library/nginx:latest. Pure. */
import { ImageError } from "../image-error.ts";
import { type Digest, isDigest } from "./digest.ts";

export interface ImageReference {
  /** Host with optional port: `docker.io`, `localhost:5000`, `[::1]:5000`. */
  readonly registry: string;
  readonly repository: string;
  /** Undefined if the name has only a digest. */
  readonly tag?: string | undefined;
  /** Takes precedence over the tag. */
  readonly digest?: Digest | undefined;
}

export const DOCKER_HUB = "docker.io";
const DEFAULT_TAG = "latest";
const REPOSITORY_LENGTH_MAX = 255;

/** Grammar of references from the distribution project. */
const HOST =
  /^(?:(?:[a-z\d]|[a-z\d][-a-z\d]*[a-z\d])(?:\.(?:[a-z\d]|[a-z\d][-a-z\d]*[a-z\d]))*|\[[a-f\d:]+\])(?::\d{1,5})?$/i;
const REPOSITORY =
  /^[a-z\d]+(?:(?:\.|_|__|-+)[a-z\d]+)*(?:\/[a-z\d]+(?:(?:\.|_|__|-+)[a-z\d]+)*)*$/;
const TAG = /^\w[\w.-]{0,127}$/;

export function parseImageReference(text: string): ImageReference {
  const fail = (why: string): never => {
    throw new ImageError(
      "invalid",
      `Cannot use ${JSON.stringify(text)} as an image's name: ${why}`,
    );
  };
  const typed = text.trim().replace(/^(?:docker|oci):\/\//, "");
  if (typed === "") fail("it is empty, expected a name such as nginx:1.27");
  if (/^https?:\/\//.test(typed)) fail("leave out http:// and https://");
  const at = typed.indexOf("@");
  const digest = at < 0 ? undefined : typed.slice(at + 1);
  if (digest !== undefined && !isDigest(digest)) {
    fail("behind the @ is no digest, expected sha256: and 64 hexadecimal digits");
  }
  const named = at < 0 ? typed : typed.slice(0, at);
  const colon = named.indexOf(":", named.lastIndexOf("/") + 1);
  const tag = colon < 0 ? undefined : named.slice(colon + 1);
  if (tag !== undefined && !isTag(tag)) {
    fail(`the tag ${JSON.stringify(tag)} is not one: letters, digits, _ . and -, at most 128`);
  }
  const { registry, path } = splitHost(colon < 0 ? named : named.slice(0, colon));
  if (!HOST.test(registry)) fail(`${JSON.stringify(registry)} is no registry's address`);
  const repository = registry === DOCKER_HUB && !path.includes("/") ? `library/${path}` : path;
  if (!isRepository(repository)) {
    fail(
      path === path.toLowerCase()
        ? "expected lower-case letters and digits, joined by . _ - and /"
        : "a repository name has only lower-case letters",
    );
  }
  return { registry, repository, tag: tag ?? (digest ? undefined : DEFAULT_TAG), digest };
}

export function isRepository(text: string): boolean {
  return text.length <= REPOSITORY_LENGTH_MAX && REPOSITORY.test(text);
}

export function isTag(text: string): boolean {
  return TAG.test(text);
}

/** The full name under which images are stored: docker.io/library/nginx:1.27. */
export function referenceText({ registry, repository, tag, digest }: ImageReference): string {
  return `${registry}/${repository}${tag ? `:${tag}` : ""}${digest ? `@${digest}` : ""}`;
}

/** The name to look up in a store: with the digest if there is one, otherwise with the tag. */
export function storedName({ tag, digest, ...place }: ImageReference): string {
  return referenceText(digest ? { ...place, digest } : { ...place, tag });
}

/** The short name that people type: nginx:1.27. */
export function familiarName(name: string): string {
  return name.replace(/^docker\.io\/(?:library\/)?/, "");
}

/**
 * Splits off the registry. The first path component is a registry only if it cannot be a namespace
 * on Docker Hub.
 */
function splitHost(text: string): { readonly registry: string; readonly path: string } {
  const slash = text.indexOf("/");
  const first = text.slice(0, Math.max(slash, 0));
  const isHost = first === "localhost" || /[.:[A-Z]/.test(first);
  if (!isHost) return { registry: DOCKER_HUB, path: text };
  const registry = ["index.docker.io", "registry-1.docker.io"].includes(first) ? DOCKER_HUB : first;
  return { registry, path: text.slice(slash + 1) };
}
