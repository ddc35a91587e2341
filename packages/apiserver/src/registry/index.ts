/** The API's verbs, for programs that run the API in their own process. */
export { AuthorizedClient } from "./authorized-client.ts";
export { InProcessClient } from "./in-process-client.ts";
export { Registry } from "./registry.ts";
