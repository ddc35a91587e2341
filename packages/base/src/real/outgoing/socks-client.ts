/**
 * Gives the CommonJS library a named export. A direct `import("socks")` would become a chunk with
 * `export default`, which the bundled program cannot load.
 */
export { SocksClient } from "socks";
