/** The input and output of a command. */
export { aborted } from "./aborted.ts";
export {
  alignTabs,
  DESCRIBE_STYLE,
  formatReport,
  formatTable,
  type Row,
  TABLE_STYLE,
} from "./align-tabs.ts";
export { askYesOrNo, canAsk } from "./ask-yes-or-no.ts";
export {
  CLUSTER_FOLDER,
  CREDENTIAL_FOLDERS,
  SERVERS_FOLDER,
  sourceCommand,
  stopCommandText,
} from "./cluster-folder.ts";
export { escapedOutput, type EscapeExemption, EXEMPT } from "./escaped-output.ts";
export {
  type Command,
  EXIT_FAILURE,
  EXIT_INTERRUPTED,
  EXIT_OK,
  EXIT_PROBLEM,
  EXIT_REMOVED,
  EXIT_USAGE,
  type Io,
} from "./io.ts";
export { isTerminalFree } from "./is-terminal-free.ts";
export { isInstalled, waitForExit } from "./other-programs.ts";
export { printBug, printError, printHint } from "./print-error.ts";
export { processOutput } from "./process-output.ts";
export { exitOnRestart, isRestart, RESTART_VARIABLE, RestartRequest } from "./restart-request.ts";
export { type Activity, StatusLine, withActivity, withTerminal } from "./status-line.ts";
export {
  COLOURED,
  errStyleOf,
  padVisible,
  PLAIN,
  type Style,
  type StyleName,
  styleOf,
  wantsColour,
  withoutStyles,
} from "./style.ts";
export { rewriteCommandHints } from "./typed-commands.ts";
