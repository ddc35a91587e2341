// @ts-check
/**
 * Connects all code of the package to `packages/base/src/real/unfaked`, so that the fake timers and
 * network mocks of a user's test do not reach it. The bundler does this, and not each source file,
 * because the bundled libraries use timers and sockets too.
 */
import { join } from "node:path";

/** Global → its name in `globals.ts`. */
const GLOBALS = {
  setTimeout: "setTimeout",
  clearTimeout: "clearTimeout",
  setInterval: "setInterval",
  clearInterval: "clearInterval",
  setImmediate: "setImmediate",
  clearImmediate: "clearImmediate",
  queueMicrotask: "queueMicrotask",
  "process.nextTick": "nextTick",
  "Date.now": "dateNow",
  Date: "Date",
  "performance.now": "performanceNow",
  performance: "performance",
  "AbortSignal.timeout": "timeoutSignal",
};

/**
 * Node's module → the file and the call that return its replacement. The replacements use `require`.
 * An `import` evaluates all lazy exports: Node's WebSocket client with HTTP/2, and the root certificates.
 * @type {Record<string, readonly [file: string, call: string]>}
 */
const MODULES = {
  net: ["network.ts", 'unmockSockets(require("node:net"))'],
  tls: ["network.ts", 'unmockSockets(require("node:tls"))'],
  http: ["network.ts", 'unmockRequests(require("node:http"), require("node:http"))'],
  https: ["network.ts", 'unmockRequests(require("node:https"), require("node:http"))'],
  "fs/promises": ["files.ts", 'withSyncingHandles(require("node:fs/promises"))'],
};

/** @param {string} root */
const folderIn = (root) => join(root, "packages/base/src/real/unfaked/");

/**
 * Returns the bundler's option `transform.inject`.
 * @param {string} root
 * @returns {Record<string, [string, string]>}
 */
export function unfakedGlobals(root) {
  const file = `${folderIn(root)}globals.ts`;
  return Object.fromEntries(Object.entries(GLOBALS).map(([name, own]) => [name, [file, own]]));
}

/** @param {string} root @returns {import("rolldown").Plugin} */
export function unfakedModulesPlugin(root) {
  const prefix = join(root, "packages/builtin-");
  const names = [...Object.keys(MODULES), "timers/promises"];
  return {
    name: "unfaked-modules",
    resolveId: {
      filter: { id: new RegExp(`^(?:node:)?(?:${names.join("|")})$`) },
      handler(source, importer) {
        if (importer?.startsWith(prefix)) return null;
        const name = source.replace("node:", "");
        if (name === "timers/promises") return `${folderIn(root)}timer-promises.ts`;
        return `${prefix}${name.replace("/", "_")}.cjs`;
      },
    },
    load: {
      filter: { id: /\/packages\/builtin-\w+\.cjs$/ },
      handler(id) {
        const [file, call] =
          MODULES[id.slice(prefix.length, -".cjs".length).replace("_", "/")] ?? [];
        return `module.exports = require(${JSON.stringify(`${folderIn(root)}${file}`)}).${call};`;
      },
    },
  };
}
