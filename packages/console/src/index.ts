export type { CallName, ConsoleCalls } from "./protocol/calls.ts";
export type { Requests } from "./protocol/stream.ts";
export { INTENT_KINDS } from "./server/actions/previews.ts";
export { CALL_NAMES } from "./server/calls.ts";
export { type ConsoleOptions, startConsole } from "./server/start-console.ts";
export type { StoreChoice } from "./server/store/store-access.ts";
export { CONSOLE_PATHS } from "./server/answer-request.ts";
