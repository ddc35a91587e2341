/** Converts the short forms of ports and volumes to the long forms. Pure. */
import { ImportError } from "../source/import-error.ts";
import type { SourceMap } from "../source/source-tree.ts";

/** An address is only allowed in front of a published port, which may be empty. */
const PORT =
  /^(?:(?:(?<host>\[[^\]]+\]|[^:[\]]*|[\da-f.]*:[\da-f.]*:[\da-f:.]*):)?(?<published>(?:\d+(?:-\d+)?)?):)?(?<target>\d+(?:-\d+)?)(?:\/(?<protocol>\w*))?$/i;

/** Parses `8080:80` or `127.0.0.1:5000-5001:5000-5001/udp`. A range results in one entry per port. */
export function expandPortShorthand(text: string, path: string): readonly SourceMap[] {
  const { host, published = "", target = "", protocol } = PORT.exec(text.trim())?.groups ?? {};
  const targets = rangeOf(target);
  const isAnyPort = Number(published) === 0;
  const outer = isAnyPort ? [] : rangeOf(published);
  // A range of published ports for a single target means any free port of that range.
  const isChoice = targets.length === 1 && outer.length > 1;
  if (targets.length === 0 || !(isAnyPort || isChoice || outer.length === targets.length)) {
    throw new ImportError(
      `${path} is ${JSON.stringify(text)}, expected ports such as "80", "8080:80" or "127.0.0.1:53:53/udp"`,
    );
  }
  return targets.map((port, index) => ({
    target: String(port),
    ...(isAnyPort ? {} : { published: isChoice ? published : String(outer[index]) }),
    ...(host ? { host_ip: host.replaceAll(/[[\]]/g, "") } : {}),
    ...(protocol ? { protocol: protocol.toLowerCase() } : {}),
  }));
}

const MAX_PORT = 65_535;

function rangeOf(text: string): readonly number[] {
  const [first = Number.NaN, last = first] = text.split("-").map(Number);
  const count = last - first + 1;
  if (!(first > 0 && last <= MAX_PORT && count > 0)) return [];
  return Array.from({ length: count }, (_, index) => first + index);
}

/**
 * Parses `./data:/data:ro`, `cache:/cache` or `/only/target`. A Windows drive letter may precede
 * the first colon.
 */
export function expandVolumeShorthand(text: string, path: string): SourceMap {
  const parts = text.split(":");
  if (/^[A-Za-z]$/.test(parts[0] ?? "") && /^[\\/]/.test(parts[1] ?? "")) {
    parts.splice(0, 2, `${parts[0]}:${parts[1]}`);
  }
  const [first = "", second, options = ""] = parts;
  if (parts.length > 3 || first === "" || second === "") {
    throw new ImportError(
      `${path} is ${JSON.stringify(text)}, expected a volume such as "data:/data" or "./conf:/etc/conf:ro"`,
    );
  }
  if (second === undefined) return { type: "volume", target: first };
  const isBind = /^(?:[./~\\]|[A-Za-z]:)/.test(first);
  const words = options.split(",");
  const isReadOnly = words.findLast((word) => word === "ro" || word === "rw") === "ro";
  const selinux = words.findLast((word) => word === "z" || word === "Z");
  const propagation = words.findLast((word) => /^r?(?:private|shared|slave)$/.test(word));
  const bind = { ...(selinux ? { selinux } : {}), ...(propagation ? { propagation } : {}) };
  return {
    type: isBind ? "bind" : "volume",
    source: first,
    target: second,
    ...(isReadOnly ? { read_only: "true" } : {}),
    ...(selinux || propagation ? { bind } : {}),
    ...(words.includes("nocopy") ? { volume: { nocopy: "true" } } : {}),
  };
}
