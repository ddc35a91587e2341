/** Reads the machine's DNS settings in a form that pods can use. */
import { existsSync, readFileSync } from "node:fs";
import type { DnsConfig } from "../../runtime/model/pod-sandbox.ts";
import { parseResolvConf } from "../../runtime/sandboxes/resolv-conf.ts";

const RESOLV_CONF = "/etc/resolv.conf";
/** Addresses of systemd-resolved. In a pod with its own network, nothing listens there. */
const STUBS: readonly string[] = ["127.0.0.53", "127.0.0.54"];
/**
 * File that lists the upstream servers of systemd-resolved. kubeadm gives this file to the kubelet.
 */
const BEHIND_STUB = "/run/systemd/resolve/resolv.conf";

/** `read` returns the text of a file, which is empty if the file does not exist. */
export function machineDns(read: (path: string) => string = readIfPresent): DnsConfig {
  const own = parseResolvConf(read(RESOLV_CONF));
  if (!own.servers.some((server) => STUBS.includes(server))) return own;
  const behind = parseResolvConf(read(BEHIND_STUB));
  return behind.servers.length > 0 ? behind : own;
}

function readIfPresent(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}
