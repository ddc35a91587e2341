import { completeAdvice, type DeployedProjectFlags } from "@sagong/apps/deploy";
import type { Io } from "@sagong/base/terminal";
import { parseAndRun } from "../dev/verbs/project-flags.ts";

/** Like `parseAndRun()`. Each command that `work` prints with its own `io` gets the flags that choose the project. */
export const runWithAdvice: typeof parseAndRun = ({ program, args, io }, work) => {
  const completing =
    (print: Io["out"]): Io["out"] =>
    (text, exemption) => {
      const flags = program.opts<DeployedProjectFlags & { readonly output?: string }>();
      const isData =
        flags.output !== undefined && !["table", "text", "wide"].includes(flags.output);
      print(isData ? text : completeAdvice(text, flags), exemption);
    };
  const own = { ...io, out: completing(io.out), err: completing(io.err) };
  return parseAndRun({ program, args, io: own }, work);
};
