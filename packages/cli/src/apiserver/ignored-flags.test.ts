import { expect, it } from "vitest";
import { separateIgnoredFlags } from "./ignored-flags.ts";

it("separates flags without effect, with their values in both forms", () => {
  const args = ["--profiling", "--v=2", "--event-ttl", "1h", "--feature-gates=A=true", "--typo"];
  expect(separateIgnoredFlags(args)).toEqual({
    known: ["--v=2", "--typo"],
    ignored: ["--profiling", "--event-ttl=1h", "--feature-gates=A=true"],
    protective: [],
  });
});

it("leaves a flag without its value to the parser", () => {
  expect(separateIgnoredFlags(["--event-ttl"]).known).toEqual(["--event-ttl"]);
});

it("still accepts an emulated version that is too old to have an effect", () => {
  expect(
    separateIgnoredFlags(["--emulated-version", "1.33", "--emulated-version=1.34"]),
  ).toMatchObject({ known: ["--emulated-version=1.34"], ignored: ["--emulated-version=1.33"] });
});

it("marks only the values that ask for a protection", () => {
  const asking = ["--tls-cipher-suites=A", "--etcd-prefix=/other", "--disable-http2-serving"];
  const harmless = ["--etcd-prefix=/registry", "--disable-http2-serving=false"];
  expect(separateIgnoredFlags([...asking, ...harmless]).protective).toEqual(asking);
});
