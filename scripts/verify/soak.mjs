// @ts-check
/** `npm run verify -- soak`: three machines under everyday work and faults, for hours. */
import { readCommandLine } from "../lib/command-line.mjs";
import { launch, LAUNCH_FLAGS, LAUNCH_HELP } from "./soak/launch.mjs";

const HELP = `npm run verify -- soak [flags]

  Runs three machines with rollouts, jobs, watches, backups, certificate renewals and faults.
  Acknowledged writes must stay, and watches must miss nothing. In a run of an hour or more,
  memory, open files, disk, firewall rules and processes must level off.

  --minutes N      duration (default 120)
  --calm N         seconds between a recovery and the next fault (default 150)
  --seed N         chooses the faults and their machines (default 1)
${LAUNCH_HELP}`;

const { flags } = readCommandLine(HELP, {
  minutes: { type: "number", default: 120 },
  calm: { type: "number", default: 150 },
  seed: { type: "whole", default: 1 },
  ...LAUNCH_FLAGS,
});
await launch("soak", flags);
