/** Creates `docs/reference/flags.md`. `npm run generate` formats and writes the file. */
import { addToGroup } from "@sagong/base";
import { FEATURE_GATES } from "./feature-gates.ts";
import { environmentName, FLAG_GROUPS } from "./flag-table.ts";

const HEAD = `# Flags of \`sagong store\`

<!-- Written by npm run generate from packages/kv/src/config. Do not edit. -->

\`\`\`sh
sagong store --name a --data-dir /var/lib/sagong
ETCD_NAME=a ETCD_DATA_DIR=/var/lib/sagong sagong store
sagong store --config-file store.yaml
\`\`\`

The flags, variables and configuration file are etcd's.

- A flag overrides its variable, and a variable overrides the default.
- \`--config-file\` replaces all flags and variables. Its keys are the flags' names. TLS settings are in
  \`client-transport-security\` and \`peer-transport-security\`, as in etcd.
- The \`--experimental-…\` names of etcd 3.5 still work.
- An unknown flag or key is refused.
- A systemd unit needs \`Type=exec\`, not etcd's \`Type=notify\`: Node cannot notify systemd.
`;

const ABSENT_HEAD = `
## Without effect

These flags of etcd have no meaning here. The log says why.

`;

const REFUSED = "not supported: any value except the default is refused";

export function storeFlagsPage(): string {
  let page = HEAD;
  for (const { title, flags } of FLAG_GROUPS) {
    const rows = Object.entries(flags).map(([name, { default: usual, help }]) => [
      inlineCode(`--${name}`),
      inlineCode(environmentName(name)),
      usual === "" ? "" : inlineCode(usual),
      help,
    ]);
    if (rows.length > 0) {
      page += `\n## ${title}\n\n${table(["flag", "variable", "default", "meaning"], rows)}`;
    }
  }
  const gates = Object.entries(FEATURE_GATES).map(
    ([name, { unused }]) =>
      `- ${inlineCode(name)}${unused === undefined ? "" : `: no effect, because ${unused}`}\n`,
  );
  page += `\n## Feature gates\n\n${gates.join("")}`;
  return `${page}${ABSENT_HEAD}${absentFlags()}`;
}

/** Lists flags that share a reason in a single entry. */
function absentFlags(): string {
  const byReason = new Map<string, string[]>();
  for (const { unused = {} } of FLAG_GROUPS) {
    for (const [name, { why = REFUSED }] of Object.entries(unused)) {
      addToGroup(byReason, why, inlineCode(`--${name}`));
    }
  }
  return [...byReason].map(([why, names]) => `- ${names.join(", ")}: ${why}\n`).join("");
}

function inlineCode(text: string): string {
  return `\`${text}\``;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |\n`)
    .join("");
}
