import { containerErrors, podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";
import { LABEL } from "../testing/name-forms.ts";

const exec = { command: ["true"] };

describe("a container is refused", () => {
  it.each([
    [{ name: "" }, ["name: Required value"]],
    [{ name: "A_b" }, [`name: Invalid value: "A_b": ${LABEL}`]],
    [{ image: "" }, ["image: Required value"]],
    [
      { image: " busybox" },
      ['image: Invalid value: " busybox": must not have leading or trailing whitespace'],
    ],
    [
      { imagePullPolicy: "Sometimes" },
      [
        'imagePullPolicy: Unsupported value: "Sometimes": supported values: "Always", "IfNotPresent", "Never"',
      ],
    ],
    [
      { terminationMessagePolicy: "Foo" },
      [
        'terminationMessagePolicy: Unsupported value: "Foo": supported values: "File", "FallbackToLogsOnError"',
      ],
    ],
    [
      { resizePolicy: [{ resourceName: "foo", restartPolicy: "Foo" }] },
      [
        'resizePolicy: Unsupported value: "foo": supported values: "cpu", "memory"',
        'resizePolicy: Unsupported value: "Foo": supported values: "NotRequired", "RestartContainer"',
      ],
    ],
    [
      { restartPolicyRules: [{ action: "Restart" }] },
      [
        "restartPolicy: Required value: must specify restartPolicy when restart rules are used",
        "restartPolicyRules[0].exitCodes: Required value: must be specified",
      ],
    ],
  ])("%j", (container, why) => {
    expect(containerErrors(container)).toEqual(why);
  });

  it("for a duplicate name in any container list", () => {
    const init = { name: "main", image: "none" };
    expect(podErrors({ initContainers: [init] })).toEqual([
      'spec.initContainers[0].name: Duplicate value: "main"',
    ]);
  });
});

describe("an init container is refused", () => {
  const WHY = "Forbidden: may not be set for init containers without restartPolicy=Always";

  it.each([
    [{ livenessProbe: { exec } }, `livenessProbe: ${WHY}`],
    [{ readinessProbe: { exec } }, `readinessProbe: ${WHY}`],
    [{ startupProbe: { exec } }, `startupProbe: ${WHY}`],
    [{ lifecycle: { preStop: { exec } } }, `lifecycle: ${WHY}`],
    [
      { restartPolicy: "Foo" },
      'restartPolicy: Unsupported value: "Foo": supported values: "Always", "Never", "OnFailure"',
    ],
    [
      { resizePolicy: [{ resourceName: "cpu", restartPolicy: "RestartContainer" }] },
      `resizePolicy[0].restartPolicy: Invalid value: "RestartContainer": must not be set to 'RestartContainer' for non-sidecar initContainers`,
    ],
  ])("%j", (more, why) => {
    const init = { name: "init", image: "none", ...more };
    expect(podErrors({ initContainers: [init] })).toEqual([`spec.initContainers[0].${why}`]);
  });

  it("but a sidecar may have probes", () => {
    const init = { name: "init", image: "none", restartPolicy: "Always", livenessProbe: { exec } };
    expect(podErrors({ initContainers: [init] })).toEqual([]);
  });
});
