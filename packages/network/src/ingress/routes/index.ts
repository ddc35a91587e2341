/** The routing rules of ingresses and gateways. Pure. */
export { routesOfIngresses } from "./annotated-routes.ts";
export { planGateways } from "./gateway-routes.ts";
export { intersectHostnames } from "./listeners.ts";
export { loadPatternCompiler, type PatternCompiler } from "./regular-expression.ts";
export { normalizePath } from "./request-path.ts";
export type { Entry, Route, ServicePortKey } from "./route.ts";
export { RouteTable } from "./route-table.ts";
