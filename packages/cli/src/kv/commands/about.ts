/** `sagong kv version` and `completion`: information about the program itself. */
import { ETCD_API_VERSION } from "@sagong/base";
import type { Command as Program } from "commander";
import { SHELLS } from "../../shells.ts";
import { KvError, refuseArguments } from "../kv-error.ts";
import { runProgram } from "../run-program.ts";
import type { WithSession } from "../session.ts";
import { addCommand } from "./add-command.ts";

export function addAboutCommands(program: Program, withSession: WithSession): void {
  addCommand(program, withSession, {
    name: "version",
    summary: "show the compatible version of etcdctl",
    description: "Show the version of etcdctl with which these commands are compatible.",
    examples: ["version"],
    run: (session) => {
      const [major, minor] = ETCD_API_VERSION.split(".");
      session.write([`etcdctl version: ${ETCD_API_VERSION}\nAPI version: ${major}.${minor}\n`]);
      return Promise.resolve();
    },
  });
  addCommand(program, withSession, {
    name: "completion",
    summary: "print a script that completes commands and flags",
    description: "Print a script that completes commands and flags, like sagong completion.",
    usage: SHELLS.join("|"),
    examples: ["completion bash"],
    run: async (session, words) => {
      const [shell] = words;
      if (shell === undefined || words.length > 1 || !SHELLS.some((known) => known === shell)) {
        const given = JSON.stringify(words.join(" "));
        refuseArguments(`unknown shell ${given}, expected ${SHELLS.join(", ")}`);
      }
      // A shell can have only one completion script per program, so it must also contain the other commands.
      const failure = await runProgram(session, [...session.io.program, "completion", shell], {});
      if (failure) throw new KvError(failure.exitCode, failure.text);
    },
  });
}
