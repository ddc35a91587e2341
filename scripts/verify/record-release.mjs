// @ts-check
/** `npm run verify -- record-release`: records the interface of a release. See CONTRIBUTING.md. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { unpackCommit } from "../lib/install-release.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run verify -- record-release COMMIT

  Records the exports, types, ports, routes, MCP tools and exit codes of a release in
  test/package/compatibility/released. It starts that release at the default ports. Needs Linux.
  First add the commit to scripts/lib/install-release.mjs and test/support/tools.ts, and run
  \`npm run tools\`.`;

const { words } = readCommandLine(HELP, {}, { mayHaveWords: true });
prepare();
// Imported after the installation, which links the packages.
const { RELEASES } = await import("../../test/support/tools.ts");
const { clusterFacts } = await import("../../test/package/compatibility/cluster-facts.ts");
const { readTypes } = await import("../../test/package/compatibility/read-types.ts");
const { writeRecord } = await import("../../test/package/compatibility/records.ts");
const { versionAt } = await import("../../test/package/compatibility/versions.ts");

const commit =
  RELEASES.find((one) => one === words.join(" ")) ??
  exitWithUsageError(`"${words.join(" ")}": expected one of ${RELEASES.join(", ")}`);
const program = `${root}.tools/released/${commit}/bin/sagong.mjs`;
if (!existsSync(program)) exitWithUsageError(`${commit} is not built: run npm run tools`);
const version = versionAt(program);
const sources = mkdtempSync(`${root}node_modules/.release-`);
try {
  unpackCommit(commit, sources);
  const types = readTypes(sources);
  const cluster = await clusterFacts(version);
  writeRecord(commit, { types, cluster: new Map(cluster) });
} finally {
  rmSync(sources, { recursive: true });
}
