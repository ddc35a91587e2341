/** The API's verbs, for programs that run the API in their own process. */
export { AuthorizedClient } from "./authorized-client.js";
export { InProcessClient } from "./in-process-client.js";
export { Registry } from "./registry.js";
