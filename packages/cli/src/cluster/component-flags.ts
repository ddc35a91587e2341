/** The checks of `sagong start` that need the code of the API server and the scheduler. */
export { checkComponentOptions } from "@sagong/orchestrator/parts";
export { parseApiServerArgs } from "../apiserver/api-server-args.ts";
