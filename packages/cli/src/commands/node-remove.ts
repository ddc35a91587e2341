/** `sagong node remove`: permanently removes a machine from the cluster, whether it is running or lost. */
import { askYesOrNo, canAsk, type Io } from "@sagong/base/terminal";
import { removeMachine } from "@sagong/orchestrator/parts";
import { runAdminCommand } from "../cluster/run-admin-command.ts";
import { createProgram, parseDurationFlag, parseArguments } from "../command-line.ts";

interface Flags {
  readonly dataDir: string;
  readonly timeout: number;
  readonly yes: boolean;
}

const TIMEOUT_MS = 300_000;
export const MOVE_ADVICE: readonly string[] = [
  "For servers of `sagong deploy`, `sagong deploy --remove` moves the volumes first.",
  "To move a volume that has backups, stop the clients that write to it. Then run `sagong backup now` and `sagong backup restore-volumes VOLUME --server OTHER`.",
];

export async function nodeRemoveCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong node remove", io)
    .description(
      "Remove a machine from the cluster. Its pods move to other nodes, and its store member is removed. If it has volumes, the command names them and asks first.",
    )
    .argument("<name>", "name of the machine's node")
    .option("--data-dir <folder>", "data folder of this machine's control plane", "./.sagong")
    .option(
      "--timeout <duration>",
      "maximum time for its pods to end",
      parseDurationFlag,
      TIMEOUT_MS,
    )
    .option("-y, --yes", "remove a machine with volumes without a question", false)
    .addHelpText(
      "after",
      "\nExamples:\n  sagong node remove b\n  sagong node remove b --timeout 1m",
    );
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { dataDir, timeout: timeoutMs, yes } = program.opts<Flags>();
  const [name = ""] = program.args; // The argument is required by its declaration.
  return runAdminCommand(
    {
      command: "node remove",
      dataDir,
      run: async (operator, dependencies) => {
        const confirm = async (warning: string): Promise<boolean> => {
          dependencies.say([warning, ...MOVE_ADVICE].join("\n"));
          return yes || (canAsk(io) && (await askYesOrNo(`Remove ${name}?`, io)));
        };
        await removeMachine({ name, timeoutMs, confirm }, operator, dependencies);
        io.out(`${name} was removed\n`);
      },
    },
    io,
  );
}
