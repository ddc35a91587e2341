/**
 * The platform of an image: `linux/amd64`, `linux/arm/v7`. Names are those of Go. Pure except for
 * `hostPlatform`.
 */
import { architectureName } from "@sagong/base/real";
import { ImageError } from "../image-error.ts";
import type { Descriptor } from "./manifest.ts";

export interface Platform {
  readonly os: string;
  readonly architecture: string;
  readonly variant?: string | undefined;
}

/**
 * The platform for containers on this machine. The OS is always Linux, because other systems run
 * containers in a virtual machine with the same architecture.
 */
export function hostPlatform(): Platform {
  const architecture = architectureName();
  return {
    os: "linux",
    architecture,
    ...(architecture === "arm" ? { variant: "v7" } : {}),
  };
}

export function parsePlatform(text: string): Platform {
  const [os = "", architecture = "", variant, ...rest] = text.toLowerCase().split("/");
  if (/^[a-z\d]+$/.test(os) && /^[a-z\d]+$/.test(architecture) && rest.length === 0) {
    return {
      os,
      architecture: { x86_64: "amd64", aarch64: "arm64" }[architecture] ?? architecture,
      variant,
    };
  }
  throw new ImageError(
    "invalid",
    `Cannot use platform ${JSON.stringify(text)}: expected a form such as linux/amd64 or linux/arm/v7`,
  );
}

export function platformText({ os, architecture, variant }: Platform): string {
  return [os, architecture, ...(variant ? [variant] : [])].join("/");
}

/** Whether the two values name the same platform, such as `linux/arm64` and `linux/arm64/v8`. */
export function isSamePlatform(one: Platform, other: Platform): boolean {
  return rankOf(one, other) >= 0 && variantOf(one) === variantOf(other);
}

/**
 * Returns the best matching entry, or throws an error that lists the available platforms. Newer ARM
 * variants can run images for older ones.
 */
export function choosePlatform(
  manifests: readonly Descriptor[],
  wanted: Platform,
  name: string,
): Descriptor {
  const suiting = manifests
    .map((manifest) => ({ manifest, rank: rankOf(manifest.platform, wanted) }))
    .filter(({ rank }) => rank >= 0)
    .toSorted((one, other) => other.rank - one.rank);
  const [best] = suiting;
  if (best) return best.manifest;
  const known = manifests.flatMap(({ platform }) =>
    platform && platform.os !== "unknown" ? [platformText(platform)] : [],
  );
  throw new ImageError(
    "unsupported",
    `${name} is not made for ${platformText(wanted)}, only for ${known.join(", ") || "no platform that it names"}`,
  );
}

/**
 * Higher is better; below 0 means that the image cannot run there. An entry without a platform
 * matches everything with the lowest rank.
 */
function rankOf(offered: Platform | undefined, wanted: Platform): number {
  if (!offered) return 0;
  if (offered.os !== wanted.os || offered.architecture !== wanted.architecture) return -1;
  const [has, wants] = [variantOf(offered), variantOf(wanted)];
  return has > wants ? -1 : 1 + has;
}

/**
 * The variant's number. Defaults: v8 for arm64, v7 for 32-bit ARM (the usual target of such
 * images), v1 for amd64.
 */
function variantOf({ architecture, variant }: Platform): number {
  const number = Number(/^v(\d+)/.exec(variant ?? "")?.[1] ?? 0);
  return number || ({ arm64: 8, arm: 7, amd64: 1 }[architecture] ?? 0);
}
