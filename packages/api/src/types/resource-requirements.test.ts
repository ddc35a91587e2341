import { containerErrors, podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";

const STANDARD = "must be a standard resource type or fully qualified";

describe("resources are refused", () => {
  const half = { "example.com/x": "1500m" };

  it.each([
    [
      { limits: { mem: "1Gi" }, requests: { mem: "1Gi" } },
      [
        `limits[mem]: Invalid value: "mem": ${STANDARD}`,
        'limits[mem]: Invalid value: "mem": must be a standard resource for containers',
        `requests[mem]: Invalid value: "mem": ${STANDARD}`,
        'requests[mem]: Invalid value: "mem": must be a standard resource for containers',
      ],
    ],
    [
      { limits: { cpu: "-1" }, requests: { cpu: "-1" } },
      [
        'limits[cpu]: Invalid value: "-1": must be greater than or equal to 0',
        'requests[cpu]: Invalid value: "-1": must be greater than or equal to 0',
      ],
    ],
    [
      { limits: { cpu: "1" }, requests: { cpu: "2" } },
      ['requests: Invalid value: "2": must be less than or equal to cpu limit of 1'],
    ],
    [
      { limits: half, requests: half },
      [
        'limits[example.com/x]: Invalid value: "1500m": must be an integer',
        'requests[example.com/x]: Invalid value: "1500m": must be an integer',
      ],
    ],
    [
      { requests: { "example.com/x": "1" } },
      ["limits: Required value: Limit must be set for non overcommitable resources"],
    ],
    [
      { requests: { "example.com/x": "1" }, limits: { "example.com/x": "2" } },
      ['requests: Invalid value: "1": must be equal to example.com/x limit of 2'],
    ],
  ])("%j", (resources, why) => {
    expect(containerErrors({ resources })).toEqual(why.map((line) => `resources.${line}`));
  });

  it("if huge pages are requested without cpu or memory", () => {
    expect(containerErrors({ resources: { limits: { "hugepages-2Mi": "2Mi" } } })).toEqual([
      "resources: Forbidden: HugePages require cpu or memory",
    ]);
  });

  it("if a pod requests less than its containers", () => {
    const containers = [{ name: "c", image: "none", resources: { requests: { cpu: "2" } } }];
    expect(podErrors({ containers, resources: { requests: { cpu: "1" } } })).toEqual([
      'spec.resources.requests[cpu]: Invalid value: "1": must be greater than or equal to aggregate container requests of 2',
    ]);
  });
});
