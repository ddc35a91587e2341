// @ts-check
/** `npm run verify -- in-container`: tests `--in podman` with the real engine. */
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { runTests } from "../test/run-tests.mjs";

const HELP = `npm run verify -- in-container

  Runs sagong start and sagong dev with --in podman. It builds two large images first.
  Needs Linux, root and podman.`;

readCommandLine(HELP, {});
prepare();
process.env["IN_CONTAINER"] = "true";
const words = ["--project=system", "test/machines/in-container.test.ts"];
process.exitCode = (await runTests({ words })).hasPassed ? 0 : 1;
