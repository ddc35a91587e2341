import { environmentName, FLAG_GROUPS, STORE_FLAGS } from "./flag-table.ts";

/** The text of `sagong store --help`. */
export function storeHelp(): string {
  const lines = [
    "Usage: sagong store [flags]",
    "       sagong store setup HOST...",
    "       sagong store gateway start [flags]",
    "",
    "  Start one member of the store: an etcd v3 server with etcd's flags and variables.",
  ];
  for (const { title, flags } of FLAG_GROUPS) {
    if (Object.keys(flags).length === 0) continue;
    lines.push("", `${title}:`);
    for (const [name, row] of Object.entries(flags)) {
      lines.push(`  --${name} '${row.default}'`, `      ${row.help}`);
    }
  }
  lines.push(
    "",
    "  --version",
    "      Print the version and exit.",
    "",
    `Each flag also has a variable, such as ${environmentName("data-dir")}. The flag overrides it.`,
    "",
    "etcd's other flags have no effect, and the log says why. docs/reference/flags.md lists them all.",
    "",
    "Examples:",
    "  sagong store --data-dir /var/lib/sagong",
    "  sagong store --name a --listen-client-urls http://127.0.0.1:2379 \\",
    "    --advertise-client-urls http://127.0.0.1:2379 \\",
    "    --listen-peer-urls http://127.0.0.1:2380 \\",
    "    --initial-advertise-peer-urls http://127.0.0.1:2380 \\",
    "    --initial-cluster a=http://127.0.0.1:2380,b=http://127.0.0.1:2480,c=http://127.0.0.1:2580",
  );
  return `${lines.join("\n")}\n`;
}

/** Returns the flags that have an effect, as they are typed. */
export function storeFlagNames(): readonly string[] {
  return [...STORE_FLAGS.keys()].map((name) => `--${name}`);
}
