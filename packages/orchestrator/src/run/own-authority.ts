/**
 * Settings for processes that trust only the cluster's own CA. When a process creates its first TLS
 * context, Node.js loads all CAs that browsers trust, plus `NODE_EXTRA_CA_CERTS`. This happens even
 * if the context specifies its own CA, and takes 30 to 50 ms of CPU time.
 */
import { devNull } from "node:os";
import type { ComponentProcess } from "../layout/component-commands.ts";

type NodeSettings = Pick<ComponentProcess, "nodeFlags" | "env">;

const OWN_AUTHORITY: NodeSettings = {
  // Makes Node.js read its CAs from a file. That file is empty.
  nodeFlags: ["--use-openssl-ca"],
  env: { SSL_CERT_FILE: devNull, NODE_EXTRA_CA_CERTS: "" },
};

/**
 * `nodeOptions` is the user's `NODE_OPTIONS`. Node.js refuses to start if two flags each select a
 * CA store.
 */
export function trustOnlyClusterCa(nodeOptions = ""): NodeSettings {
  return /--use-[a-z]+-ca\b/.test(nodeOptions) ? {} : OWN_AUTHORITY;
}
