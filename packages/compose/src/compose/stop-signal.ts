/** Converts `stop_signal`. Pure. */
import { type Fields, unexpectedValueError } from "../source/fields.ts";

/** Linux's signals in the order of their numbers, from 1. */
const SIGNALS =
  "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS".split(
    " ",
  );

/** Returns a name such as `SIGINT` for `SIGINT`, `int` or `2`. */
export function stopSignalOf(service: Fields): string | undefined {
  const text = service.text("stop_signal") ?? "";
  if (text === "") return undefined;
  const at = service.at("stop_signal");
  const name = text.toUpperCase().replace(/^SIG/, "");
  const known = SIGNALS.find((one, index) => one === name || String(index + 1) === name);
  if (known !== undefined) {
    service.remarks.addPortabilityNote(
      at,
      "other clusters need the feature gate ContainerStopSignals for it",
    );
    return `SIG${known}`;
  }
  if (!/^(?:RTM(?:IN|AX)(?:[-+]\d+)?|\d+)$/.test(name))
    throw unexpectedValueError(at, text, "a signal such as SIGINT");
  service.remarks.addWarning(at, `${text} is ignored: nodes send no real-time signals`);
  return undefined;
}
