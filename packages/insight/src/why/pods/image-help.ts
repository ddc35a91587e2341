/**
 * Solutions if an image cannot be pulled because its registry is unreachable or refuses the
 * request. Pure.
 */
import { quoteIfNeeded } from "@sagong/base";

/**
 * Messages about unreachable registries from Node.js, and from container runtimes (written in Go).
 */
const UNANSWERED = new RegExp(
  [
    String.raw`\b(?:ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|EAI_AGAIN|ENOTFOUND)\b`,
    "connection refused|connection reset by peer|socket hang up",
    "no such host|failure in name resolution|server misbehaving",
    "network is unreachable|no route to host",
    "i/o timeout|TLS handshake timeout|deadline exceeded",
  ].join("|"),
  "i",
);
const ON_THIS_MACHINE = /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?(?=\/)/;

export function isRegistryUnreachable(message: string): boolean {
  return UNANSWERED.test(message);
}

export function imageHelp(image: string, message: string, isForeign: boolean): readonly string[] {
  if (!isRegistryUnreachable(message)) {
    return [
      "correct the image's name and tag; for a private registry, name a secret in spec.imagePullSecrets",
    ];
  }
  const [address] = ON_THIS_MACHINE.exec(image) ?? [];
  const listen =
    address && /:\d+$/.test(address)
      ? ` --listen ${quoteIfNeeded(address.replace("localhost", "127.0.0.1"))}`
      : "";
  const reach =
    !isForeign && address
      ? `start the registry on this machine (sagong registry${listen}), or correct its address in the image's name`
      : "check the registry's address in the image's name, and the machine's DNS and network";
  return isForeign ? [reach] : [reach, "or load the image from a file: sagong image load"];
}
