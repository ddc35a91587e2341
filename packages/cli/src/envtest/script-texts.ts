/**
 * The scripts that envtest starts. They answer `--help` themselves, because envtest asks both
 * programs for it before every start. Pure.
 */
import { shellQuoted } from "@sagong/base";
import type { EnvtestSettings } from "./envtest-settings.ts";

/**
 * The default `etcd`. envtest only waits for its /health, and the store runs in the API server's
 * process. This program loads nothing of Sagong, so it answers before envtest's second attempt.
 */
const HEALTH_ONLY_ETCD = `const [parent, ...args] = process.argv.slice(1);
const [, listen = "http://localhost:2379"] = /.*--listen-client-urls[= ]([^ ,]+)/.exec(args.join(" ")) ?? [];
const { hostname, port } = new URL(listen);
const advice = "This etcd holds no data and answers only /health. Use: sagong envtest --real-etcd";
require("node:http")
  .createServer(({ url }, response) => {
    if (url.split("?")[0] === "/health") response.end(JSON.stringify({ health: "true", reason: "" }));
    else response.writeHead(501).end(advice);
  })
  .on("clientError", (error, socket) => {
    if (error.code !== "ECONNRESET") console.error(advice);
    socket.destroy();
  })
  .listen(Number(port), hostname.replace(/[[\\]]/g, ""));
process.on("SIGTERM", () => process.exit());
setInterval(() => process.ppid === Number(parent) || process.exit(), 250);`;

/** Returns the scripts by file name. `program` is the command that starts `sagong`. */
export function scriptTexts(
  { controllers, nodes, realEtcd, emulatedVersion }: EnvtestSettings,
  program: readonly [string, ...string[]],
): Readonly<Record<"etcd" | "kube-apiserver", string>> {
  const flags = [
    `--controllers=${controllers}`,
    ...(controllers === "all" ? [`--nodes=${nodes}`] : []),
    ...(realEtcd ? ["--real-etcd"] : []),
    ...(emulatedVersion ? [`--emulated-version=${emulatedVersion}`] : []),
  ].join(" ");
  const words = program.map(shellQuoted);
  const start = (name: string): string =>
    `exec ${words.join(" ")} envtest --program=${name} --parent="$PPID" ${flags} -- "$@"`;
  // Node reads these certificates and options at its start, which would cost time.
  const healthOnly = `unset NODE_EXTRA_CA_CERTS NODE_OPTIONS
exec ${words[0]} -e ${shellQuoted(HEALTH_ONLY_ETCD)} -- "$PPID" "$@"`;
  return {
    etcd: script("store", words, realEtcd ? start("etcd") : healthOnly),
    "kube-apiserver": script("apiserver", words, start("kube-apiserver")),
  };
}

function script(command: string, files: readonly string[], start: string): string {
  return `#!/bin/sh
# Written by "sagong envtest". You can delete this folder at any time.
case "$1" in -h | --help)
  echo "A program of sagong envtest. For its flags, see: sagong ${command} --help"
  exit
esac
for file in ${files.join(" ")}; do
  [ -e "$file" ] && continue
  printf '%s is gone. Run sagong envtest again.\\n' "$file" >&2
  exit 1
done
unset npm_command SAGONG_SUPERVISED
${start}
`;
}
