import { containerErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";

const BETWEEN = "must be between 1 and 65535, inclusive";
const LETTER = "must contain at least one letter (a-z)";

describe("a container's ports are refused", () => {
  it.each([
    [[{ name: "http" }], ["ports[0].containerPort: Required value"]],
    [[{ containerPort: 70000 }], [`ports[0].containerPort: Invalid value: 70000: ${BETWEEN}`]],
    [
      [{ containerPort: 80, hostPort: 70000 }],
      [`ports[0].hostPort: Invalid value: 70000: ${BETWEEN}`],
    ],
    [
      [{ containerPort: 80, protocol: "tcp" }],
      ['ports[0].protocol: Unsupported value: "tcp": supported values: "SCTP", "TCP", "UDP"'],
    ],
    [
      [
        { containerPort: 80, hostPort: 80 },
        { containerPort: 81, hostPort: 80 },
      ],
      ['ports[1].hostPort: Duplicate value: "TCP//80"'],
    ],
    [
      [
        { containerPort: 80, name: "a" },
        { containerPort: 81, name: "a" },
      ],
      ['ports[1].name: Duplicate value: "a"'],
    ],
    [
      [{ containerPort: 80, name: "HTTP" }],
      [
        'ports[0].name: Invalid value: "HTTP": must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)',
        `ports[0].name: Invalid value: "HTTP": ${LETTER}`,
      ],
    ],
    [[{ containerPort: 80, name: "123" }], [`ports[0].name: Invalid value: "123": ${LETTER}`]],
    [
      [{ containerPort: 80, name: "sixteen-letters1" }],
      ['ports[0].name: Invalid value: "sixteen-letters1": must be no more than 15 characters'],
    ],
  ])("%j", (ports, why) => {
    expect(containerErrors({ ports })).toEqual(why);
  });
});
