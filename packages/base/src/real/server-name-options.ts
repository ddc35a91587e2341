import { isIP } from "node:net";
import { checkServerIdentity, type ConnectionOptions } from "node:tls";

/**
 * The TLS options that expect the certificate of `name`, whatever host is dialled. An IP address is
 * checked but not sent, as in Go: RFC 6066 §3 forbids it in the handshake, and Node 26 throws.
 */
export function serverNameOptions(
  name: string | undefined,
): Pick<ConnectionOptions, "servername" | "checkServerIdentity"> {
  if (!name) return {};
  if (isIP(name) === 0) return { servername: name };
  return {
    servername: "",
    checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate),
  };
}
