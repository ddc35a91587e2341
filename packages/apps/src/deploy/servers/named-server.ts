/** A server as the user names it: a destination of ssh, and optionally `=ADDRESS`. Pure. */
import { isIP, isIPv6 } from "node:net";
import { CommandError } from "@sagong/client/session";

export interface NamedServer {
  /** `user@host`, an alias, or `ssh://user@host:port`. */
  readonly destination: string;
  /** Address at which the other servers reach this one. */
  readonly address?: string | undefined;
  /** Name of the dead node whose place it takes. */
  readonly replaces?: string | undefined;
}

/** ssh reads a leading dash as a flag, and may pass names to the shell of a ProxyCommand. */
const NAME = String.raw`\w[\w.+-]*`;
const SHORT = new RegExp(String.raw`^(?:${NAME}@)*(${NAME}|[\da-f:]+)$`, "i");
const URL_FORM = new RegExp(
  String.raw`^ssh://(?:${NAME}@)?(?:(${NAME})|\[([\da-f:]+)\])(?::(\d+))?$`,
  "i",
);
const PORT_MAX = 65_535;

/** Throws `CommandError`. */
export function parseNamedServer(word: string): NamedServer {
  const [destination = "", ...rest] = word.split("=");
  if (hostOf(destination) === undefined) {
    throw new CommandError(
      `server "${word}": expected user@host, an alias of ssh, or ssh://user@host:port`,
    );
  }
  if (rest.length === 0) return { destination };
  const address = rest.join("=");
  if (isIP(address) !== 0) return { destination, address };
  throw new CommandError(`server "${word}": expected an IP address after "=", found "${address}"`);
}

/** The host or alias in a destination. Undefined if the destination is invalid. */
export function hostOf(destination: string): string | undefined {
  const [, name, numbers, port = "22"] =
    SHORT.exec(destination) ?? URL_FORM.exec(destination) ?? [];
  const host = name ?? numbers;
  if (host === undefined || Number(port) < 1 || Number(port) > PORT_MAX) return undefined;
  return host.includes(":") && !isIPv6(host) ? undefined : host;
}
