/**
 * Settings for processes that trust only the cluster's own certificate authority. When a process
 * creates its first TLS context, Node.js reads all authorities that browsers trust, and those of
 * `NODE_EXTRA_CA_CERTS`, even if the context names its own. That takes 30 to 50 ms of a processor.
 */
import { devNull } from "node:os";
import type { Part } from "../layout/component-commands.js";

type NodeSettings = Pick<Part, "nodeFlags" | "env">;

const OWN_AUTHORITY: NodeSettings = {
  // Reads the authorities from a file, which is empty.
  nodeFlags: ["--use-openssl-ca"],
  env: { SSL_CERT_FILE: devNull, NODE_EXTRA_CA_CERTS: "" },
};

/** `nodeOptions`: the user's `NODE_OPTIONS`. Node.js refuses two choices of authorities. */
export function ownAuthorityOnly(nodeOptions = ""): NodeSettings {
  return /--use-[a-z]+-ca\b/.test(nodeOptions) ? {} : OWN_AUTHORITY;
}
