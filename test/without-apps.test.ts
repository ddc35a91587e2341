/** The quick half of kubernetes/without-apps.test.ts, which runs the main job on such a program. */
import { expect, it } from "vitest";
import { run } from "./support/tools.ts";

const HOOK = new URL("support/without-apps.mjs", import.meta.url);
const COMMANDS = new URL("../packages/cli/src/commands.ts", import.meta.url);
const DAEMONS =
  "start init join store apiserver controller-manager scheduler dns ingress proxy node";

it(
  "the daemons of a cluster load without apps, compose and addons",
  { timeout: 120_000 },
  async () => {
    const script = `const { DAEMONS } = await import("${COMMANDS.href}");
    for (const name of process.argv.slice(1)) await DAEMONS.get(name)();`;
    const words = [
      `--import=${HOOK.href}`,
      "--input-type=module",
      "-e",
      script,
      ...DAEMONS.split(" "),
    ];
    expect(await run(process.execPath, words)).toMatchObject({ code: 0, stderr: "" });
  },
);
