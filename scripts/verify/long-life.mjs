// @ts-check
/** `npm run verify -- long-life`: a cluster outlives all its certificates and tokens. */
import { readCommandLine } from "../lib/command-line.mjs";
import { launch, LAUNCH_FLAGS, LAUNCH_HELP } from "./soak/launch.mjs";

const HELP = `npm run verify -- long-life [flags]

  Takes three machines and a worker node through 400 days of a fast clock, and then from one
  expiry to the next. Each certificate and token must be renewed without a restart.

  --days N         final age (default 3700: authorities and the store's certificates last ten years)
${LAUNCH_HELP}`;

const { flags } = readCommandLine(HELP, {
  days: { type: "whole", default: 3_700 },
  ...LAUNCH_FLAGS,
});
await launch("long-life", flags);
