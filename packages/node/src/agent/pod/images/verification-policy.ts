/**
 * Decides which images on the node require pods to prove their access. Implements the kubelet's
 * `imagePullCredentialsVerificationPolicy` (pkg/kubelet/images/pullmanager/image_pull_policies.go).
 * Pure.
 */
import { parseImageReference, referenceText } from "../../../images/format/image-reference.ts";

export const VERIFICATION_POLICIES = [
  "NeverVerify",
  "NeverVerifyPreloadedImages",
  "NeverVerifyAllowlistedImages",
  "AlwaysVerify",
] as const;

export interface ImageVerification {
  readonly policy: (typeof VERIFICATION_POLICIES)[number];
  /** Repositories that all pods may use. Only for `NeverVerifyAllowlistedImages`. */
  readonly allowlist: readonly string[];
}

/** The kubelet's default. */
export const VERIFICATION_DEFAULT: ImageVerification = {
  policy: "NeverVerifyPreloadedImages",
  allowlist: [],
};

/**
 * Validates the allowlist, with entries such as `docker.io/library/nginx` or
 * `registry.example.com/team/*`. Throws an error that describes an invalid entry.
 */
export function checkVerification({ policy, allowlist }: ImageVerification): ImageVerification {
  if (allowlist.length > 0 && policy !== "NeverVerifyAllowlistedImages") {
    throw new Error(
      `Cannot use a list of allowed images with the policy ${policy}, expected NeverVerifyAllowlistedImages`,
    );
  }
  for (const pattern of allowlist) {
    const isName = pattern.endsWith("/*")
      ? /^[^*\s]+$/.test(pattern.slice(0, -"/*".length))
      : isFullRepository(pattern);
    if (isName) continue;
    throw new Error(
      `Cannot allow the images ${JSON.stringify(pattern)}: expected a name in full without tag, as docker.io/library/nginx, or its beginning with /* behind it`,
    );
  }
  return { policy, allowlist };
}

export interface LocalImage {
  /** Repository including its registry. */
  readonly repository: string;
  /** Whether an agent has pulled the image. Otherwise an administrator has put it on the machine. */
  readonly isPulled: boolean;
}

export function mustVerify(
  { policy, allowlist }: ImageVerification,
  { repository, isPulled }: LocalImage,
): boolean {
  switch (policy) {
    case "NeverVerify":
      return false;
    case "NeverVerifyPreloadedImages":
      return isPulled;
    case "NeverVerifyAllowlistedImages":
      return !allowlist.some((one) =>
        one.endsWith("/*") ? repository.startsWith(one.slice(0, -1)) : one === repository,
      );
    case "AlwaysVerify":
      return true;
  }
}

function isFullRepository(text: string): boolean {
  try {
    const { registry, repository } = parseImageReference(text);
    return text === referenceText({ registry, repository });
  } catch {
    return false; // The caller reports the expected format.
  }
}
