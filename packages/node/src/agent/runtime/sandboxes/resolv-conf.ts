/** Reads and writes the format of resolv.conf(5). */
import type { DnsConfig } from "../model/pod-sandbox.ts";

/** Only the last `search` and `options` lines count, as in resolvers. */
export function parseResolvConf(text: string): DnsConfig {
  const servers: string[] = [];
  let [searches, options]: readonly string[][] = [[], []];
  for (const line of text.split(/\r\n?|\n/)) {
    const [word, ...values] = line
      .replace(/[#;].*/, "")
      .trim()
      .split(/\s+/);
    if (word === "nameserver" && values[0]) servers.push(values[0]);
    if (word === "search" || word === "domain") {
      // systemd-resolved writes "search ." for no domains. The kubelet omits it, too.
      searches = values.map((domain) => domain.replace(/\.$/, "")).filter((one) => one !== "");
    }
    if (word === "options") options = values;
  }
  return { servers, searches: searches ?? [], options: options ?? [] };
}

export function resolvConfText({ servers, searches, options }: DnsConfig): string {
  const lines = [
    ...(searches.length === 0 ? [] : [`search ${searches.join(" ")}`]),
    ...servers.map((server) => `nameserver ${server}`),
    ...(options.length === 0 ? [] : [`options ${options.join(" ")}`]),
  ];
  return lines.map((line) => `${line}\n`).join("");
}
