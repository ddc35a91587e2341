/** The input and output of a command. */
export { aborted } from "./aborted.js";
export {
  alignTabs,
  DESCRIBE_STYLE,
  formatReport,
  formatTable,
  type Row,
  TABLE_STYLE,
} from "./align-tabs.js";
export { askYesOrNo, canAsk } from "./ask-yes-or-no.js";
export {
  CLUSTER_FOLDER,
  CREDENTIAL_FOLDERS,
  DEPLOY_FOLDER,
  sourceCommand,
  stopCommandText,
} from "./cluster-folder.js";
export { escapedOutput, type EscapeExemption, EXEMPT } from "./escaped-output.js";
export {
  type Command,
  EXIT_FAILURE,
  EXIT_INTERRUPTED,
  EXIT_OK,
  EXIT_PROBLEM,
  EXIT_REMOVED,
  EXIT_USAGE,
  type Io,
} from "./io.js";
export { isTerminalFree } from "./is-terminal-free.js";
export { isInstalled, waitForExit } from "./other-programs.js";
export { printBug, printError, printHint } from "./print-error.js";
export { processOutput } from "./process-output.js";
export { exitOnRestart, isRestart, RESTART_VARIABLE, RestartRequest } from "./restart-request.js";
export { type Activity, StatusLine, withActivity, withTerminal } from "./status-line.js";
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
} from "./style.js";
export { rewriteCommandHints } from "./typed-commands.js";
export { waitingTitle } from "./waiting-title.js";
