import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { trustOnlyClusterCa } from "./own-authority.ts";

/** Prints whether a new TLS context can be created. */
const PROGRAM = `require("node:tls").createSecureContext({ ca: [] }); console.log("works")`;

function run(nodeOptions: string): string {
  const { nodeFlags = [], env = {} } = trustOnlyClusterCa(nodeOptions);
  return execFileSync(process.execPath, [...nodeFlags, "-e", PROGRAM], {
    env: { ...env, NODE_OPTIONS: nodeOptions },
    encoding: "utf8",
  });
}

describe("trustOnlyClusterCa()", () => {
  it("returns settings that Node.js accepts when the user chooses other CAs", () => {
    expect(run("--use-bundled-ca")).toBe("works\n");
    expect(trustOnlyClusterCa("--use-bundled-ca")).toEqual({});
  });

  it("loads no CA certificates by default", () => {
    expect(run("--no-warnings")).toBe("works\n");
    expect(trustOnlyClusterCa("--no-warnings").env).toMatchObject({ NODE_EXTRA_CA_CERTS: "" });
  });
});
