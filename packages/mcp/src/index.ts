/** A server of the Model Context Protocol, for AI agents. */
export { serveMcp } from "./serve-mcp.ts";
