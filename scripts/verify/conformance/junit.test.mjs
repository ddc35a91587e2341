// @ts-check
import { describe, expect, it } from "vitest";
import { readJUnit } from "./junit.mjs";

describe("readJUnit()", () => {
  it("reads the report of Ginkgo 1", () => {
    const report = `<?xml version="1.0" encoding="UTF-8"?>
  <testsuite name="Kubernetes e2e suite" tests="3" failures="1" errors="0" time="61.5">
      <testcase name="a &#34;b&#34; &lt;c&gt;" classname="Kubernetes e2e suite" time="10.25"></testcase>
      <testcase name="d" classname="Kubernetes e2e suite" time="50">
          <failure type="Failure">/go/test/e2e/d.go:12&#xA;Dec 22 02:00:00.000: the pod &lt;x&gt; is not there&#xA;/go/test/e2e/d.go:30</failure>
          <system-out>much</system-out>
      </testcase>
      <testcase name="e" classname="Kubernetes e2e suite" time="0">
          <skipped></skipped>
      </testcase>
  </testsuite>`;
    expect([...readJUnit(report)]).toEqual([
      ['a "b" <c>', { state: "passed", seconds: 10.25, reason: "" }],
      ["d", { state: "failed", seconds: 50, reason: "the pod <x> is not there" }],
      ["e", { state: "skipped", seconds: 0, reason: "" }],
    ]);
  });

  it("reads the report of Ginkgo 2", () => {
    const report = `<testsuites tests="4"><testsuite name="Kubernetes e2e suite" tests="4">
      <testcase name="[It] a" classname="Kubernetes e2e suite" status="passed" time="1"></testcase>
      <testcase name="[It] b" classname="Kubernetes e2e suite" status="failed" time="2">
          <failure message="" type="failed">[FAILED] it is not there&#xA;In [It] at: /go/b.go:3</failure>
      </testcase>
      <testcase name="[It] c" classname="Kubernetes e2e suite" status="panicked" time="3">
          <error message="index out of range" type="panicked">stack</error>
      </testcase>
      <testcase name="[It] d" classname="Kubernetes e2e suite" status="skipped" time="0">
          <skipped message="skipped - needs two zones"></skipped>
      </testcase>
      <testcase name="[It] after an interrupt" classname="Kubernetes e2e suite" status="skipped" time="0">
          <skipped message="skipped"></skipped>
      </testcase>
    </testsuite></testsuites>`;
    expect([...readJUnit(report)]).toEqual([
      ["a", { state: "passed", seconds: 1, reason: "" }],
      ["b", { state: "failed", seconds: 2, reason: "[FAILED] it is not there" }],
      ["c", { state: "failed", seconds: 3, reason: "index out of range" }],
      ["d", { state: "skipped", seconds: 0, reason: "needs two zones" }],
    ]);
  });

  it("returns the message of an unexpected error, not its Go value", () => {
    const text = `/go/d.go:1
Dec  2 03:44:57.016: Unexpected error:
    <*errors.errorString | 0xc0033aefb0>: {
        s: "2 pods are not available",
    }
    2 pods are not available
occurred`;
    const report = `<testcase name="a" time="1"><failure type="Failure">${text}</failure></testcase>`;
    expect(readJUnit(report).get("a")?.reason).toBe("2 pods are not available");
  });
});
