// @ts-check
/** `npm run verify -- compare-podman`: runs the projects of test/compose under Podman. */
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { runTests } from "../test/run-tests.mjs";

const HELP = `npm run verify -- compare-podman [PROJECT …]

  Runs the Compose projects of test/compose with docker-compose and Podman, as root and without root.
  They must print the lines that the long suites expect from sagong dev. PROJECT is a part of a
  project's name (default: all).

  Needs Linux, root, docker-compose (npm run tools), and Debian's podman, netavark and aardvark-dns.`;

const { words: projects } = readCommandLine(HELP, {}, { mayHaveWords: true });
prepare();
process.env["COMPOSE_ENGINE"] = "podman";
const filter = projects.length > 0 ? [`--testNamePattern=${projects.join("|")}`] : [];
const words = ["test/compose/compose.test.ts", ...filter];
process.exitCode = (await runTests({ words })).hasPassed ? 0 : 1;
