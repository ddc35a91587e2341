/** The tests of compatibility load this path from every release. */
export { typeCommand } from "@sagong/base/testing";
