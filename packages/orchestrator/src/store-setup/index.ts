/** `sagong store setup`: the folders of a store on several servers. */
export { parseClientName, parseHost } from "./setup-record.ts";
export { type SetupRequest, setUpStore } from "./set-up-store.ts";
