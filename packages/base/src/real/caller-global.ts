/** The package's CommonJS entries set this key: see scripts/build/bundle/host-entries.mjs. */
const CALLER = Symbol.for("sagong.caller");

/**
 * The global object of the code that uses the library. A CommonJS test under Jest has its own, with
 * its own `process.env`, while Sagong runs outside Jest's sandbox.
 */
export function callerGlobal(): typeof globalThis {
  return Reflect.get(globalThis, CALLER) ?? globalThis;
}
