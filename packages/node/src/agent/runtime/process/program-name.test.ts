import { expect, it } from "vitest";
import { programName } from "./program-name.ts";

it.each([
  ["nginx", "nginx: master process", "nginx"],
  ["node", "node server.js --token=1", "node"],
  ["MainThread", "/usr/bin/node server.js", "node"],
  ["node-MainThread", "node server.js", "node"],
  ["MainThread", "", "MainThread"],
  ["MainThread", "/opt/node --use-openssl-ca /app/bin/sagong.mjs proxy --v=2", "sagong proxy"],
  ["node", "node /usr/local/bin/sagong start --single", "sagong start"],
  ["less", "less sagong notes", "less"],
])(
  "programName() for the process %s with the command line `%s` returns %s",
  (name, line, expected) => {
    expect(programName(name, line.split(" "))).toBe(expected);
  },
);
