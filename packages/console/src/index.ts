export type { CallName, ConsoleCalls } from "./protocol/calls.js";
export type { OpeningRequest } from "./protocol/stream.js";
export { CALL_NAMES } from "./server/calls.js";
export { type ConsoleOptions, type ConsoleServer, startConsole } from "./server/start-console.js";
export type { StoreChoice, StoreConnection } from "./server/store/store-access.js";
export { CONSOLE_PATHS } from "./server/answer-request.js";
